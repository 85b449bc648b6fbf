import type { Chain } from './chain.ts'
import type { Profile } from './profile.ts'
import type { TrustReport } from './report.ts'
import type { Entry, RevocationList } from './revocation-list.ts'
import { ALL_REASONS } from './x509.ts'

/**
 * Decides whether a chain is revoked (RFC 5280, section 6.3). An entry in any authentic list proves a revocation. The
 * absence of an entry proves something only if the lists cover the certificate, the time and all reasons.
 */

export interface Revocation {
  readonly state: TrustReport['revocation']
  readonly why: string
}

export interface Times {
  /** The time to check. A later revocation does not affect a signature that already existed then. */
  readonly atMs: number
  readonly nowMs: number
  /**
   * For time stamps only: the stated time plus its accuracy. The stamp stays valid if its certificate is retired after
   * this time. Retired means revoked for a reason that casts no doubt on the key.
   */
  readonly stampedMs?: number | undefined
}

const NOT_REVOKED: Revocation = { state: 'not-revoked', why: 'no certificate of the chain is revoked' }

/** Judges every certificate of a chain except the anchor. */
export function revocationOf(chain: Chain, lists: readonly RevocationList[], times: Times): Revocation {
  if (chain.length === 1) return { state: 'not-checked', why: 'the signer is itself a trust anchor' }
  const all = chain.slice(0, -1).map((it, index) => statusOf(it, chain.slice(index + 1), lists, times))
  return all.find(({ state }) => state === 'revoked') ?? all.find(({ state }) => state === 'not-checked') ?? NOT_REVOKED
}

export const isSignerRevoked = ([signer, ...above]: Chain, lists: readonly RevocationList[], times: Times): boolean =>
  signer !== undefined && statusOf(signer, above, lists, times).state === 'revoked'

function statusOf(certificate: Profile, above: Chain, lists: readonly RevocationList[], times: Times): Revocation {
  const named = lists.filter(({ issuer }) => issuer === certificate.issuer)
  // There may be several issuers with this name, because a CA that has changed its key appears more than once in the
  // chain.
  const issuers = above.filter(({ subject }) => subject === certificate.issuer)
  const authentic = named.filter((list) => listFlawOf(list, issuers) === undefined)
  const revoked = revokedOf(certificate, authentic, times)
  if (revoked !== undefined) return { state: 'revoked', why: `the certificate of ${certificate.name} ${revoked}` }
  const gaps = new Set<string>()
  let reasons = 0
  for (const list of named) {
    const gap =
      listFlawOf(list, issuers) ?? scopeGapOf(list, certificate) ?? timeGapOf(list, authentic, certificate, times)
    if (gap === undefined) reasons |= reasonsCovered(list, certificate)
    gaps.add(`the list ${gap ?? 'covers only some reasons for a revocation'}`)
  }
  if (reasons === ALL_REASONS) return NOT_REVOKED
  const cause = named.length === 0 ? `no list of ${above[0]?.name} was given (--crl)` : [...gaps].join('; ')
  return { state: 'not-checked', why: `no revocation list covers the certificate of ${certificate.name}: ${cause}` }
}

function listFlawOf(list: RevocationList, issuers: Chain): string | undefined {
  if (list.flaw !== undefined) return list.flaw
  const signers = issuers.filter((issuer) => list.isSignedBy(issuer))
  if (signers.length === 0) return 'is not signed with the key of the issuer'
  return signers.some(({ maySignLists }) => maySignLists) ? undefined : 'is signed with a key that may not sign lists'
}

/**
 * Returns a phrase stating since when the certificate has been revoked or on hold, or `undefined` if it is neither. A
 * revocation is permanent. A hold ends if a newer complete list omits the certificate, or if a newer list marks it as
 * `removeFromCRL` or as retired after the time stamp was made.
 */
function revokedOf(
  { serial }: Profile,
  lists: readonly RevocationList[],
  { atMs, stampedMs }: Times,
): string | undefined {
  const isHarmless = ({ kind, sinceMs }: Entry): boolean =>
    kind === 'removed' || (kind === 'retired' && stampedMs !== undefined && stampedMs < sinceMs)
  const isReleasedBy = (hold: RevocationList, later: RevocationList): boolean => {
    if (later.scope.id !== hold.scope.id || !isAfter(later, hold) || later.issuedMs > atMs) return false
    const entries = later.entries.get(serial)
    return entries === undefined ? later.baseNumber === undefined : entries.every(isHarmless)
  }
  for (const list of lists) {
    for (const entry of list.entries.get(serial) ?? []) {
      if (isHarmless(entry) || entry.sinceMs > atMs) continue
      const since = new Date(entry.sinceMs).toISOString()
      if (entry.kind !== 'on-hold') return `is revoked as of ${since}`
      if (!lists.some((later) => isReleasedBy(list, later))) return `is on hold as of ${since}`
    }
  }
  return undefined
}

const isAfter = (a: RevocationList, b: RevocationList): boolean =>
  a.number === undefined || b.number === undefined ? a.issuedMs > b.issuedMs : a.number > b.number

function scopeGapOf(list: RevocationList, certificate: Profile): string | undefined {
  if (list.scope.onlyCas && !certificate.isCa) return 'covers only CAs'
  if (list.scope.onlyUsers && certificate.isCa) return 'covers no CAs'
  if (reasonsCovered(list, certificate) === 0) return 'belongs to another distribution point'
  return list.baseNumber === undefined ? undefined : 'is a delta list, which counts only with its complete list'
}

function reasonsCovered({ scope: { names, reasons } }: RevocationList, { points, issuer }: Profile): number {
  // The issuer's name counts as a distribution point for every certificate.
  if (names === undefined || names.includes(issuer)) return reasons
  const matching = points.filter((point) => point.names.some((name) => names.includes(name)))
  return reasons & matching.reduce((sum, point) => sum | point.reasons, 0)
}

/** Returns why neither a complete list nor any of its delta lists covers `atMs`, or `undefined` if one does. */
function timeGapOf(
  list: RevocationList,
  lists: readonly RevocationList[],
  { toMs }: Profile,
  { atMs, nowMs }: Times,
): string | undefined {
  const gapOf = ({ issuedMs, dueMs, keepsExpiredFromMs }: RevocationList): string | undefined => {
    if (issuedMs > nowMs) return `is dated ${new Date(issuedMs).toISOString()}, which is in the future`
    if (dueMs < atMs) return `says nothing about the time after ${new Date(dueMs).toISOString()}`
    return toMs < keepsExpiredFromMs ? 'was issued after the certificate expired, and may omit it' : undefined
  }
  return lists.some((delta) => isDeltaOf(delta, list) && gapOf(delta) === undefined) ? undefined : gapOf(list)
}

/** Returns whether `delta` is a delta list that updates the given complete list (RFC 5280, section 5.2.4). */
function isDeltaOf(delta: RevocationList, { number, scope }: RevocationList): boolean {
  if (delta.baseNumber === undefined || delta.number === undefined || number === undefined) return false
  return delta.scope.id === scope.id && delta.baseNumber <= number && number < delta.number
}
