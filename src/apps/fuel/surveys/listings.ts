import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { CoreClient, VerifiedReceipt } from '../../../client/index.ts'
import type { StationListing, SurveyRules } from '../../../contracts/fuel/model.ts'
import { LISTED_STATIONS_MAX } from '../../../contracts/fuel/model.ts'
import { remedyOf } from '../../../contracts/remedies.ts'
import type { Say } from '../../reporting/index.ts'
import { plainNumber } from '../readers/places.ts'
import type { RegisterEntry } from '../readers/register.ts'
import { addressKey, hasNewOwner, isElsewhere, registerId } from './matching.ts'

/** Reads a region's station list from the ledger, and synchronizes it with a register. */

/** @throws EtalonError `runtime/unknown-method` if the network has not switched to a version with surveys */
export async function surveyRules(client: CoreClient): Promise<SurveyRules> {
  const { surveys } = (await client.query('fuel', 'parameters', {})) as { readonly surveys?: SurveyRules }
  if (surveys !== undefined) return surveys
  const remedy = 'Have its organizations switch to fuel 1.3.0, as docs/how-to/upgrade.md describes.'
  throw EtalonError.reported('runtime/unknown-method', 'the network runs fuel 1.0.0, which has no surveys', remedy)
}

/**
 * Returns what the network's version of `fuel` supports: dates, owners and partial periods since 1.2.0, and pumps since
 * 1.3.0.
 * @param station any listed station
 * @throws EtalonError `fuel/unlisted-station`
 */
export async function featuresOf(client: CoreClient, station: string) {
  const answer = await client.query('fuel', 'stationVerdict', { station, timeMs: 0 })
  return { hasDates: 'failedInspection' in answer, hasPumps: 'pumps' in answer }
}

/** Number of parts of a region's list that are read at the same time. */
const PARTS = 8

/**
 * Returns a region's list, in the ledger's order.
 * @param known stations that are probably listed. The list is split at some of them, and its parts are read together
 * @throws EtalonError `fuel/unknown-register`
 */
export async function readListings(
  client: CoreClient,
  region: string,
  known: readonly string[] = [],
): Promise<StationListing[]> {
  const sorted = [...new Set(known)].filter((it) => it.startsWith(`${region}/`)).sort()
  const step = Math.ceil(sorted.length / PARTS)
  const ends = sorted.filter((_, at) => at > 0 && at % step === 0)
  const parts = await Promise.all([undefined, ...ends].map((after, at) => readPart(client, region, after, ends[at])))
  // A part whose last station is not listed has continued to the end of the list.
  const last = parts.findIndex((part, at) => at === ends.length || part.at(-1)?.station !== ends[at])
  return parts.slice(0, last + 1).flat()
}

async function readPart(client: CoreClient, region: string, first?: string, end?: string): Promise<StationListing[]> {
  const listings: StationListing[] = []
  for (;;) {
    const after = listings.at(-1)?.station ?? first
    const { stations } = await client.query('fuel', 'listedStations', { region, ...defined({ after }) })
    const count = stations.findIndex(({ station }) => station === end) + 1
    if (count > 0 || stations.length === 0) return [...listings, ...stations.slice(0, count)]
    listings.push(...stations)
  }
}

type Change = RegisterEntry & { readonly closed: boolean; readonly newOwner?: boolean }

/** An id that a register gives to another address than the ledger does. */
interface Move {
  readonly from: StationListing
  readonly to: RegisterEntry
  /** Whether another station is listed at the new address, as happens when the ids are row numbers. */
  readonly isTaken: boolean
}

export interface ImportPlan {
  readonly added: readonly Change[]
  readonly updated: readonly Change[]
  /** The subset of `updated` that seems to have a new owner. */
  readonly sold: ReadonlySet<Change>
  readonly moves: readonly Move[]
  readonly unchanged: number
  /** Changes that would close the stations that are open on the ledger but missing from the register. */
  readonly missing: readonly Change[]
}

const FIELDS = ['name', 'address', 'city', 'area', 'taxId'] as const

/** Compares a register with the ledger's list. Station ids match even if one has lost its leading zeros. */
export function planImport(entries: readonly RegisterEntry[], listings: readonly StationListing[]): ImportPlan {
  const rest = new Map(listings.map((listing) => [plainNumber(registerId(listing)), listing]))
  const added: Change[] = []
  const updated: Change[] = []
  const sold = new Set<Change>()
  const moves: Move[] = []
  const addresses = new Set(listings.map(addressKey))
  for (const entry of entries) {
    const listed = rest.get(plainNumber(entry.id))
    rest.delete(plainNumber(entry.id))
    if (listed === undefined) added.push({ ...entry, closed: false })
    else if (listed.closed || FIELDS.some((field) => listed[field] !== entry[field])) {
      const change = { ...entry, id: registerId(listed), closed: false }
      updated.push(change)
      if (hasNewOwner(listed, entry)) sold.add(change)
      const isTaken = addressKey(entry) !== addressKey(listed) && addresses.has(addressKey(entry))
      if (isTaken || isElsewhere(listed, entry)) moves.push({ from: listed, to: entry, isTaken })
    }
  }
  const missing = [...rest.values()].flatMap((listing) => {
    const { station: _, closed, ...fields } = listing
    return closed ? [] : [{ ...fields, id: registerId(listing), closed: true }]
  })
  return { added, updated, sold, moves, unchanged: entries.length - added.length - updated.length, missing }
}

/** @throws EtalonError with the contract's code if it refused the call */
export function resultOf<Result>(receipt: VerifiedReceipt<Result>): Result {
  if (receipt.status === 'done') return receipt.result
  throw EtalonError.reported(receipt.code, receipt.detail, remedyOf(receipt.code) ?? 'See `etalon contracts fuel`.')
}

/** Maximum number of calls in flight. More would slow down blocks and delay other clients. */
const CALLS_AT_ONCE = 4

/** Submits changes to the list. After a failure, planning again yields only the changes that are still missing. */
export async function listStations(
  client: CoreClient,
  region: string,
  changes: readonly Change[],
  say: Say,
): Promise<void> {
  const step = CALLS_AT_ONCE * LISTED_STATIONS_MAX
  for (let done = 0; done < changes.length; done += step) {
    const calls = chunks(changes.slice(done, done + step), LISTED_STATIONS_MAX)
    const receipts = await Promise.all(
      calls.map((stations) => client.submit('fuel', 'listStations', { region, stations })),
    )
    for (const receipt of receipts) resultOf(receipt)
    say(`${Math.min(done + step, changes.length)} of ${changes.length} stations are on the ledger`)
  }
}

export const chunks = <T>(items: readonly T[], size: number): T[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size))
