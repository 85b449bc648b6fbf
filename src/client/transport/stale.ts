import { EtalonError } from '../../base/errors.js'
import type { FailedAttempt } from './attempts.js'

/**
 * Replicas report when they are behind or cut off, and clients pass that warning on. A faulty replica can conceal that
 * it is stale.
 */

/** The lag at which an observer running release 0.6.0 counts as unhealthy, in ms. */
const OLD_LAG_MS_MAX = 5_000

/** Returns why a replica may lack final blocks, according to its status, or `undefined` if it seems up to date. */
export function staleIn({ stale, observer }: Readonly<Record<string, unknown>>): string | undefined {
  if (typeof stale === 'string') return stale
  if (typeof observer !== 'object' || observer === null) return undefined
  // Release 0.6.0 reports only an observer's lag.
  const { lagMs } = observer as { readonly lagMs?: number }
  if (lagMs === undefined) return 'it hears too few voters'
  return lagMs > OLD_LAG_MS_MAX ? 'it is catching up' : undefined
}

/** What a replica up to release 0.8.0, which sends no `staleCode`, reports in place of `cut-off`. */
const OLD_CUT_OFF = /^it is cut off from \d+ of \d+ voters, or they are down$/

/** Returns whether a status comes from a voter whose only problem is that it is in contact with too few peers. */
export const isLoneVoter = ({ stale, staleCode, observer }: Readonly<Record<string, unknown>>): boolean =>
  !observer && typeof stale === 'string' && (staleCode ? staleCode === 'cut-off' : OLD_CUT_OFF.test(stale))

export function staleError(url: string, reason: string): EtalonError {
  const remedy = 'Add the address of another replica, or wait until this one has caught up. `etalon status` shows why.'
  return new EtalonError('read/behind', `${url} may be behind the network: ${reason}`, { remedy })
}

export const staleAttempt = (url: string, stale: string): FailedAttempt => ({
  url,
  error: staleError(url, stale),
  elsewhere: true,
  stale,
})
