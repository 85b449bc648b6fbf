import type { CoreState } from './state/index.js'

/** Time in which a punctual leader proposes, ms, without any relaxation of pace or timeouts (rule L4). */
export const punctualMs = ({ options, peers }: CoreState): number =>
  Math.max(options.timings.paceTurnMs, 4 * peers.roundTripMs)
