import type { MetricFamily } from '../../../node/monitoring/index.ts'
import type { Progress } from './feed.ts'

const lagOf = ({ finalized, position }: Progress): number => Math.max(0, finalized - position.height)

const failingOf = ({ failing, hasSignerFailed }: Progress): Record<string, boolean> => ({
  ...failing,
  signer: hasSignerFailed === true,
})

/** Returns the response body for `GET /health`. */
export function healthOf(progress: Progress): { readonly healthy: boolean; readonly failing: readonly string[] } {
  const failing = Object.entries(failingOf(progress)).flatMap(([side, fails]) => (fails ? side : []))
  return { healthy: failing.length === 0, failing }
}

/** All metrics of a feed. */
export const FEED_METRICS: readonly MetricFamily<Progress>[] = [
  { name: 'etalon_feed_height', help: 'Height of the last block in the database.', read: (it) => it.position.height },
  {
    name: 'etalon_feed_lag_blocks',
    help: 'Final blocks not yet in the database, as far as the feed knows.',
    read: lagOf,
  },
  {
    name: 'etalon_feed_lag_seconds',
    help: 'Age of the last block in the database while there are newer ones, otherwise 0.',
    read: (it) => (lagOf(it) === 0 ? 0 : Math.max(0, Date.now() - (it.position.timeMs ?? Date.now())) / 1_000),
  },
  {
    name: 'etalon_feed_unfilled_blocks',
    help: 'Blocks copied by an earlier release that may still need backfilling into newer tables.',
    read: (it) => it.unfilled,
  },
  { name: 'etalon_feed_rows_total', help: 'Rows committed.', label: 'table', read: ({ rows }) => rows },
  {
    name: 'etalon_feed_failing',
    help: '1 while the feed is waiting for the network or database, or after its signer has failed. The network also fails while all the replicas that answer are behind or cut off. The lag is then unknown.',
    label: 'side',
    read: (it) => Object.fromEntries(Object.entries(failingOf(it)).map(([side, fails]) => [side, Number(fails)])),
  },
]
