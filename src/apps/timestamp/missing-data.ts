import type { TrustStore } from '../x509/index.ts'
import { missingDataInToken } from './embed.ts'
import type { StampFolder, StoredStamp } from './folder.ts'
import { decoded, stampsOf } from './rounds.ts'

/**
 * Renewal stamps that are at most this much older than the newest one count as part of the last renewal. One renewal
 * may involve several authorities with different clocks.
 */
const RENEWAL_SPAN_MS = 3_600_000

/** The last stamp of a round, and the one that it renews. */
interface Renewed {
  readonly old: StoredStamp
  readonly stamp: StoredStamp
}

/**
 * Checks the stored tokens for missing certificate chains and revocation lists.
 * @returns a map from each authority's name to the problems with the stamp that began its last round. The key `renewal`
 * holds the problems with the last renewal
 */
export function findMissingData(
  folder: StampFolder,
  names: readonly string[],
  anchors: TrustStore['anchors'],
): Map<string, readonly string[]> {
  const lasts = new Map<string, StoredStamp>()
  const renewals = new Map<string, Renewed>()
  for (const [, round] of folder.rounds.all(() => undefined)) {
    const stamps = stampsOf(round)
    const first = stamps[0] as StoredStamp
    if (names.includes(first.authority)) lasts.set(first.authority, first)
    if (stamps.length === 1) continue
    const [old, stamp] = stamps.slice(-2) as [StoredStamp, StoredStamp]
    // A renewal embeds the same revocation lists in all tokens with the same certificate chain, so checking one of
    // those tokens is enough.
    renewals.set(`${old.authority} ${old.expiresMs} ${stamp.authority} ${stamp.timeMs}`, { old, stamp })
  }
  const problemsOf = (stamps: readonly StoredStamp[], atMs: number): string[] =>
    stamps.flatMap(({ token }) => missingDataInToken(decoded(token), anchors, atMs) ?? [])
  const missingData = new Map([...lasts].map(([name, stamp]) => [name, problemsOf([stamp], stamp.timeMs)]))
  const lastMs = Math.max(...[...renewals.values()].map(({ stamp }) => stamp.timeMs))
  const recent = [...renewals.values()].filter(({ stamp }) => lastMs - stamp.timeMs <= RENEWAL_SPAN_MS)
  return missingData.set(
    'renewal',
    recent.flatMap(({ old, stamp }) => problemsOf([old, stamp], stamp.timeMs)),
  )
}
