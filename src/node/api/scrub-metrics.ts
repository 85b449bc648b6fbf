import { Gauge, type Registry } from 'prom-client'
import { countHeights } from '../../protocol/types/index.ts'
import type { ReplicaStatus } from '../../replica/index.ts'
import type { ApiModules } from './modules.ts'

/** Adds the metrics that show how recently the disk was checked, and what is damaged on it. */
export function scrubGauges(registry: Registry, { replica }: ApiModules): void {
  const gauges: readonly (readonly [name: string, help: string, read: (status: ReplicaStatus) => number])[] = [
    [
      'age_seconds',
      'Time since the scrub last finished reading the whole ledger, or since its first pass began',
      ({ scrub }) => (scrub.ageMs ?? 0) / 1_000,
    ],
    [
      'damaged_blocks',
      'Blocks that are marked as damaged and not repaired yet',
      ({ history }) => countHeights(history?.damaged ?? []),
    ],
  ]
  for (const [name, help, read] of gauges) {
    const gauge: Gauge = new Gauge({
      name: `etalon_scrub_${name}`,
      help,
      registers: [registry],
      collect: () => gauge.set(read(replica.status())),
    })
  }
}
