import { fromHex, toHex } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { isSameUser, userOf } from '../../../metrology/formats/user.ts'
import {
  bareRecordOf,
  entryHash,
  parseSeries,
  type SeriesEntry,
  type SeriesFile,
  type SeriesVerdict,
} from '../../bills/index.ts'
import { fleetLeaf } from '../../records/index.ts'
import type { Bill } from '../readers/lists/bills.ts'

/**
 * Hides other people's records in the series that is handed out with a bill. The gateway can do that only if the row
 * names a card, and even then it shows another card's record that contradicts the customer's.
 */

const { sha256 } = nativeSuite

/** A disclosed record that names a user. */
interface Named {
  readonly entry: SeriesEntry
  readonly timeMs: number
  readonly user: string
}

/**
 * Returns a series without the records that name a user whom the bill does not cover, or the same text if it has none.
 * Its proofs still hold, because a hidden entry keeps its hash.
 * @param verdict the bill's verdict on this series
 */
export function withoutOtherUsers(text: string, bill: Bill, verdict: SeriesVerdict): string {
  const file = parseSeries(text)
  const named = namedRecords(file)
  const own = bill.user === undefined ? billedUsers(verdict, named) : [bill.user]
  const others = new Set(named.filter(({ user }) => !own.some((it) => isSameUser(user, it))).map(({ entry }) => entry))
  if (others.size === 0) return text
  // A period's bill needs the times, to prove that the hidden records lie outside it.
  const hidesTimes = verdict.ofSession || bill.user !== undefined
  const hidden = (entry: SeriesEntry): SeriesEntry => {
    if (typeof entry === 'string' || (entry.length === 3 && !others.has(entry))) return entry
    const [timeMs] = entry
    const leaf =
      entry.length === 2
        ? (fromHex(entry[1]) as Uint8Array)
        : fleetLeaf(sha256, { instrument: file.instrument, key: entry[1], record: bareRecordOf(entry[2]) })
    return hidesTimes ? toHex(entryHash(sha256, timeMs, leaf)) : [timeMs, toHex(leaf)]
  }
  const closings = file.closings.map((it) => ({ ...it, entries: it.entries.map(hidden) }))
  return `${JSON.stringify({ ...file, closings })}\n`
}

/** Returns how many different users a series shows, apart from one. */
export function countOtherUsers(file: SeriesFile, own: string | undefined): number {
  const users = new Set(namedRecords(file).map(({ user }) => user))
  return own === undefined ? Math.max(0, users.size - 1) : [...users].filter((it) => !isSameUser(it, own)).length
}

const namedRecords = ({ closings }: SeriesFile): readonly Named[] =>
  closings.flatMap((it) => it.entries).flatMap(namedIn)

function namedIn(entry: SeriesEntry): readonly Named[] {
  if (typeof entry === 'string' || entry.length === 2) return []
  const user = userOf(bareRecordOf(entry[2]))
  return user === undefined ? [] : [{ entry, timeMs: entry[0], user }]
}

/** Returns the users whose consumption a row without a card bills. */
function billedUsers({ energy, ofSession, fromMs, toMs }: SeriesVerdict, named: readonly Named[]): readonly string[] {
  const charges = energy?.charges ?? []
  // If several sessions fit the row, any of them may be a stranger's.
  if (ofSession) return charges.length === 1 ? charges.flatMap(({ user }) => user ?? []) : []
  const billed =
    energy?.basis === 'transactions'
      ? charges.filter(({ kWh }) => kWh !== null)
      : named.filter(({ timeMs }) => timeMs >= fromMs && timeMs < toMs)
  return [...new Set(billed.flatMap(({ user }) => user ?? []))]
}
