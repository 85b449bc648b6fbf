import { Gauge, type Registry } from 'prom-client'
import { countHeights } from '../../protocol/types/index.ts'
import type { HistoryStatus } from '../../replica/index.ts'
import type { ApiModules } from './modules.ts'

/** Adds the metrics that show which replicas hold the full history, and which blocks this replica lacks. */
export function historyGauges(registry: Registry, { replica }: ApiModules): void {
  type Samples = readonly (readonly [labels: Readonly<Record<string, string | number>>, value: number])[]
  const gauge = (name: string, help: string, labelNames: readonly string[], read: (it: HistoryStatus) => Samples) => {
    new Gauge({
      name: `etalon_history_${name}`,
      help,
      labelNames,
      registers: [registry],
      collect() {
        this.reset()
        const { history } = replica.status()
        for (const [labels, value] of history === undefined ? [] : read(history)) this.set(labels, value)
      },
    })
  }
  const ofReplica = ['replica', 'organization']
  gauge('holder', '1 for each reachable replica that claims to hold every block', ofReplica, ({ holders }) =>
    holders.map((holder) => [{ ...holder }, 1]),
  )
  gauge('at_risk', '1 while too few copies of the whole history are reachable', [], ({ warning }) => [
    [{}, Number(warning !== undefined)],
  ])
  gauge('missing_blocks', "Blocks below this replica's tip that it lacks, including pruned ones", [], ({ gaps }) => [
    [{}, countHeights(gaps)],
  ])
  gauge('backfill', '1 while this replica wants missing blocks, by what its backfill is doing', ['state'], (it) =>
    it.backfill === undefined ? [] : [[{ state: it.backfill }, 1]],
  )
  gauge('awaited_height', 'First block that is due for pruning here, but that a full replica lacks', ofReplica, (it) =>
    (it.pruneWait?.replicas ?? []).map(({ needs, ...labels }) => [labels, needs]),
  )
}
