import { processUsage } from '../src/apps/benchmark/process-usage.ts'
import type { ClusterReplica } from '../src/node/cluster/local-cluster.ts'
import { WASTE_MS_PER_SECOND } from '../src/replica/peering/peer-time.ts'

export const NOTHING = {
  cpu: 0,
  main: 0,
  written: 0,
  fsyncs: 0,
  blocks: 0,
  frames: 0,
  bytes: 0,
  made: 0,
  checked: 0,
  logSyncs: 0,
  ledgerSyncs: 0,
  throttled: 0,
}

export type Totals = typeof NOTHING

type Measured = Pick<ClusterReplica, 'id' | 'pid' | 'url'>

/** The totals of some replicas, including what a replica had reached when it was killed. */
export class Tally {
  readonly #last = new Map<number, Totals>()

  /** Reads those that still run. Call it just before one is killed, too. `blocks` counts those of one replica. */
  async read(running: readonly Measured[]): Promise<Totals> {
    await Promise.all(running.map(async (replica) => this.#last.set(replica.id, await totalsOf(replica))))
    const all = [...this.#last.values()]
    const sum = { ...NOTHING }
    for (const one of all) for (const name of Object.keys(sum) as (keyof Totals)[]) sum[name] += one[name]
    return { ...sum, blocks: Math.max(...all.map(({ blocks }) => blocks)) }
  }
}

/** CPU time of the replicas so far, µs. */
export const cpuOf = (replicas: readonly Measured[]): number =>
  replicas.reduce((total, { pid }) => total + processUsage(pid).cpuMicros, 0)

/** Returns the usage that the operating system reports for a replica, and its own counters. */
async function totalsOf({ pid, url }: Measured): Promise<Totals> {
  const { cpuMicros, mainMicros, writtenBytes } = processUsage(pid)
  const counts = await counters(url)
  const sum = (name: string): number => counts.get(name) ?? 0
  const votes = ['envelope', 'certificate', 'installation', 'batch', 'fetch', 'reply']
  const logSyncs = sum('wal_syncs')
  const ledgerSyncs = sum('ledger_syncs')
  return {
    cpu: cpuMicros,
    main: mainMicros,
    written: writtenBytes,
    fsyncs: logSyncs + ledgerSyncs,
    blocks: sum('blocks'),
    frames: votes.reduce((total, kind) => total + sum(`frames.${kind}`), 0),
    bytes: sum('bytes.sent'),
    made: sum('signatures_made'),
    checked: sum('signatures_checked'),
    logSyncs,
    ledgerSyncs,
    throttled: Object.keys(WASTE_MS_PER_SECOND).reduce((total, of) => total + sum(`peers.throttled.${of}`), 0),
  }
}

async function counters(url: string): Promise<Map<string, number>> {
  const text = await (await fetch(`${url}/metrics`)).text()
  const counts = new Map<string, number>()
  for (const [, family, kind, count] of text.matchAll(/^etalon_([a-z_]+)_total(?:\{kind="([^"]+)"\})? (\S+)$/gm)) {
    if (family !== undefined) counts.set(kind === undefined ? family : `${family}.${kind}`, Number(count))
  }
  return counts
}
