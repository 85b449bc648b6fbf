import type { TrustStore } from '../verify/x509/trust.js'
import { storedLackOf } from './embed.js'
import type { StampFolder, StoredStamp } from './folder.js'
import { decoded, stampsOf } from './rounds.js'

/** One renewal may ask several authorities, each with its own clock. Their stamps lie this close together, ms. */
const RENEWAL_SPAN_MS = 3_600_000

/** The last stamp of a round, and the one that it renews. */
interface Renewed {
  readonly old: StoredStamp
  readonly stamp: StoredStamp
}

/**
 * Reads from the tokens in a folder why they lack a chain or a revocation list.
 * @returns the reasons for the last stamp of each named authority, and under `renewal` those for the last renewal
 */
export function storedLacks(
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
    // A renewal gives the same lists to all tokens of one chain, so one of them stands for the others.
    renewals.set(`${old.authority} ${old.expiresMs} ${stamp.authority} ${stamp.timeMs}`, { old, stamp })
  }
  const lacksOf = (stamps: readonly StoredStamp[], atMs: number): string[] =>
    stamps.flatMap(({ token }) => storedLackOf(decoded(token), anchors, atMs) ?? [])
  const lacks = new Map([...lasts].map(([name, stamp]) => [name, lacksOf([stamp], stamp.timeMs)]))
  const lastMs = Math.max(...[...renewals.values()].map(({ stamp }) => stamp.timeMs))
  const recent = [...renewals.values()].filter(({ stamp }) => lastMs - stamp.timeMs <= RENEWAL_SPAN_MS)
  return lacks.set(
    'renewal',
    recent.flatMap(({ old, stamp }) => lacksOf([old, stamp], stamp.timeMs)),
  )
}
