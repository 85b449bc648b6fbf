import type { CoreState } from './state/index.ts'

/** Returns how long a leader may take to propose without being late, before any backoff is applied, in ms (rule L4). */
export const punctualMs = ({ options, peers }: CoreState): number =>
  Math.max(options.timings.paceTurnMs, 4 * peers.roundTripMs)
