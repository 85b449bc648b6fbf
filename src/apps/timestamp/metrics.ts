import type { MetricFamily } from '../../node/monitoring/index.ts'
import type { Stamper } from './stamper.ts'

const namesOf = ({ options }: Stamper): string[] => options.authorities.map(({ name }) => name)
const each = (names: readonly string[], read: (name: string) => number): Record<string, number> =>
  Object.fromEntries(names.map((it) => [it, read(it)]))
const secondsSince = (ms: number): number => Math.max(0, Date.now() - ms) / 1_000

/** All metrics of `etalon timestamp`. */
export const TIMESTAMP_METRICS: readonly MetricFamily<Stamper>[] = [
  {
    name: 'etalon_timestamp_height',
    help: 'Height of the last block whose header is kept.',
    read: (it) => it.kept.height,
  },
  {
    name: 'etalon_timestamp_stamped_height',
    help: 'Height of the last block that an authority has stamped.',
    label: 'authority',
    read: (it) => each(namesOf(it), (name) => it.summary.stamped.get(name)?.height ?? 0),
  },
  {
    name: 'etalon_timestamp_overdue_seconds',
    help: "Time since an authority's next stamp was due, counted from startup at the earliest. 0 without new blocks.",
    label: 'authority',
    read: (it) => each(namesOf(it), (name) => secondsSince(it.dueMs(name))),
  },
  {
    name: 'etalon_timestamp_renewal_overdue_seconds',
    help: 'Time since a renewal was due, or 0.',
    read: (it) => secondsSince(it.summary.renewalDueMs),
  },
  {
    name: 'etalon_timestamp_expiry_timestamp_seconds',
    help: 'When the first time stamp expires unless renewed. 0 without stamps.',
    read: ({ summary: { expiresMs } }) => (Number.isFinite(expiresMs) ? expiresMs / 1_000 : 0),
  },
  {
    name: 'etalon_timestamp_skipped_blocks',
    help: 'Blocks without a time stamp, because the replicas had pruned them.',
    read: (it) => it.kept.skipped,
  },
  {
    name: 'etalon_timestamp_failing',
    help: "1 while a task is failing: `network`, `renewal`, `folder`, or an authority's stamp.",
    label: 'task',
    read: (it) => each(['network', 'renewal', 'folder', ...namesOf(it)], (task) => Number(it.failures.has(task))),
  },
  {
    name: 'etalon_timestamp_revocation_data_missing',
    help: "1 if an authority's last stamp, or the last renewal, lacks a chain or revocation list.",
    label: 'task',
    read: (it) => each(['renewal', ...namesOf(it)], (task) => Math.min(1, it.missingData.get(task)?.length ?? 0)),
  },
]

/** Returns the response body for `GET /health`. */
export function healthOf({ failures, missingData, kept }: Stamper): {
  readonly healthy: boolean
  readonly failures: readonly string[]
  readonly warnings: readonly string[]
} {
  const skipped =
    kept.skipped === 0 ? [] : [`${kept.skipped} blocks have no time stamp, because the replicas had pruned them`]
  return {
    healthy: failures.size === 0,
    failures: [...failures.values()].map((it) => it.message),
    warnings: [...skipped, ...new Set([...missingData.values()].flat())],
  }
}
