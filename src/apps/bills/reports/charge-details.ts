import type { ChargeDetail } from '../../../metrology/formats/containers/charge-detail.ts'
import {
  compareDecimals,
  type Decimal,
  decimalOf,
  formatDecimal,
  multiplyDecimals,
  parseDecimal,
} from '../../../metrology/formats/frozen/decimal.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { isOfUser, outletOf } from '../../../metrology/formats/user.ts'
import type { Checked } from '../../records/index.ts'
import type { BillVerdict } from '../series/bill.ts'
import { chargeKey } from '../series/energy.ts'
import { cleanAmount, withPlaces } from '../series/precision.ts'
import type { BillLine } from '../series/sources.ts'
import { exactDecimal } from '../series/values.ts'
import { comparePeriods, type PeriodsFinding } from './charge-periods.ts'
import { compareTimes, type StatedTime } from './charge-times.ts'
import { billOf, energiesIn, type RecordsBill, withUnconfirmedKey } from './records-bill.ts'

/** Compares OCPI and OICP charge detail records with their signed values. Each record is one line of a bill. */

/** The result of comparing a charge detail record with its own signed values. */
export interface ChargeDetailVerdict {
  readonly id: string | null
  /**
   * The overall verdict. It is `differs` if the energy, a time or the charging periods differ, `undecided` if the times
   * or periods have a `problem`, and otherwise the same as the verdict on the energy.
   */
  readonly verdict: BillVerdict['verdict']
  readonly energy: RecordsBill
  readonly times: readonly StatedTime[]
  /** Present if the charging periods may bill more energy or time than the meter signed. */
  readonly periods?: PeriodsFinding
  /** Whether the signatures prove that the compared values are the start and end of the same transactions. */
  readonly wholeTransactions: boolean
  /** Why the times leave the verdict undecided even though the energy matches. */
  readonly problem?: string
  /** Set on a credit record and on the record it cancels, if the file contains both. Neither then bills anything. */
  readonly cancelled?: true
}

const unread = (billedKWh: string, problem: string): RecordsBill => ({
  ...billOf(decimalOf(0), { problem }),
  billedKWh,
})

/** @param unconfirmed the keys that come only from the file. A record that they signed never matches */
export function compareChargeDetails(
  details: ReadonlySet<ChargeDetail>,
  checked: readonly Checked[],
  unconfirmed: ReadonlySet<string>,
): readonly ChargeDetailVerdict[] {
  /**
   * Maps each signed charge to the record that bills it, or to `null` if different records do. An identical repeat, as
   * logs often contain, is not a conflict.
   */
  const claims = new Map<string, string | null>()
  const cancelled = cancelledIn([...details])
  const places = new Map<string, number>()
  for (const it of details) places.set(it.party, Math.max(places.get(it.party) ?? 0, amountOf(it)?.places ?? 0))
  const lines = [...details].map((detail, index) => {
    const own = checked.filter(({ chargeDetail }) => chargeDetail === detail)
    const energy = compareEnergy(detail, own, places.get(detail.party) ?? 0)
    const name = JSON.stringify({ ...detail, id: detail.id ?? index })
    const billed = detail.credits !== undefined || cancelled.has(detail) ? [] : energy.charges
    const keys = billed.map((it) => `${own[0]?.record?.signer} ${chargeKey(it)}`)
    for (const key of keys) claims.set(key, claims.has(key) && claims.get(key) !== name ? null : name)
    const isConfirmed = !own.some(({ record }) => unconfirmed.has(record?.signer ?? ''))
    return { detail, energy, keys, isConfirmed, ...compareTimes(detail, own, energy.charges) }
  })
  return lines.map(({ detail, energy: own, keys, isConfirmed, times, doubt, hours }) => {
    const isSpoiled = own.verdict === 'matches' && keys.some((key) => claims.get(key) === null)
    const single = isSpoiled ? undecided(own, 'Another charge detail record bills the same signed charge.') : own
    const energy = isConfirmed ? single : withUnconfirmedKey(single)
    const findings = [comparePeriods(detail, own), hours]
    const periods = findings.find((it) => it?.verdict === 'differs') ?? findings.find((it) => it !== undefined)
    const differs = [energy, ...times].some((it) => it.verdict === 'differs')
    const plain = differs ? 'differs' : (periods?.verdict ?? energy.verdict)
    const outcome =
      plain === 'matches' && doubt !== undefined
        ? ({ verdict: 'undecided', problem: doubt } as const)
        : { verdict: plain }
    const wholeTransactions = own.charges.length > 0 && own.charges.every(({ whole }) => whole)
    return {
      id: detail.id ?? null,
      ...outcome,
      energy,
      times: isConfirmed ? times : times.map(unconfirmedTime),
      ...(periods && { periods }),
      wholeTransactions,
      ...(cancelled.has(detail) && { cancelled: true as const }),
    }
  })
}

const unconfirmedTime = ({ withinSession: _, ...time }: StatedTime): StatedTime =>
  time.verdict === 'matches' ? { ...time, verdict: 'undecided' } : time

/** Returns the credit records and the records that they cancel. Ids are unique only per operator. */
function cancelledIn(details: readonly ChargeDetail[]): Set<ChargeDetail> {
  const groups = Map.groupBy(details, ({ party, id, credits }) => `${party} ${(credits ?? id)?.toLowerCase()}`)
  const cancelled = [...groups.values()].filter((group) => {
    const originals = group.filter(({ credits }) => credits === undefined)
    const [original] = originals
    if (original === undefined || new Set(originals.map((it) => JSON.stringify(it))).size > 1) return false
    const credits = group.filter((it) => it.credits !== undefined)
    return credits.length > 0 && credits.every((credit) => refunds(credit, original))
  })
  return new Set(cancelled.flat())
}

/**
 * In OCPI, a credit has its own id, repeats the original record, and negates every amount of its cost. Some operators
 * negate the energy too.
 */
function refunds(credit: ChargeDetail, original: ChargeDetail): boolean {
  const repeated = ({ energy, currency, users }: ChargeDetail): string =>
    JSON.stringify([Math.abs(Number(energy)), currency, users]).toLowerCase()
  const amounts = ({ costs }: ChargeDetail, sign: number): string =>
    costs.map((it) => (it === undefined ? '' : sign * Number(it))).join()
  return (
    credit.id?.toLowerCase() !== original.id?.toLowerCase() &&
    repeated(credit) === repeated(original) &&
    amounts(credit, -1) === amounts(original, 1)
  )
}

function amountOf({ energy, credits }: ChargeDetail): Decimal | undefined {
  const stated = parseDecimal(credits === undefined ? energy : energy.replace(/^-/, ''))
  return stated && cleanAmount(stated)
}

const undecided = (bill: RecordsBill, problem: string): RecordsBill => ({
  ...bill,
  verdict: 'undecided',
  differenceKWh: null,
  problem,
})

/**
 * The billed amount may exceed the signed energy by at most 1 % due to rounding. Charge detail records are processed
 * automatically, so an amount that is rounded more coarsely must not be accepted silently.
 */
const ROUNDED_FACTOR_MAX = decimalOf(101, 2)

/** @param places the largest number of decimal places among this operator's records */
function compareEnergy(detail: ChargeDetail, checked: readonly Checked[], places: number): RecordsBill {
  if (detail.isUnread) return unread('', 'It is not valid JSON, or has no signed values.')
  const stated = amountOf(detail)
  if (stated === undefined) return unread(detail.energy, `The member ${detail.names.energy} is not a number.`)
  const padded = withPlaces(stated, places)
  const bill = compareAmount(detail, checked, padded)
  if (bill.verdict === 'matches') {
    const most = multiplyDecimals(exactDecimal(bill.signedKWh ?? ''), ROUNDED_FACTOR_MAX)
    return compareDecimals(stated, most) > 0 ? undecided(bill, 'Its rounding adds more than 1 %.') : bill
  }
  const written = padded === stated ? bill : compareAmount(detail, checked, stated)
  if (written.verdict !== 'matches') return written
  const meaning = `At the precision of its operator's other records, it is ${formatDecimal(padded)} kWh.`
  return undecided(written, `The amount matches only as it is written. ${meaning}`)
}

function compareAmount(detail: ChargeDetail, checked: readonly Checked[], billed: Decimal): RecordsBill {
  const found = energiesIn(checked, lineOf(detail, checked), billed, 'detail')
  const hasOneKey = new Set(checked.map(({ record }) => record?.signer)).size === 1
  return billOf(billed, isProblem(found) || hasOneKey ? found : { problem: 'The signed values have different keys.' })
}

/**
 * Matches an EVSE id, the only form of outlet name that can be compared. A station may instead sign the outlet in its
 * own notation, which does not appear in charge detail records.
 */
const EVSE_ID = /^[A-Z]{2}\*?[A-Z\d]{3}\*?E/i

function lineOf({ users, outlet }: ChargeDetail, checked: readonly Checked[]): BillLine {
  const records = checked.flatMap(({ record }) => record?.bare ?? [])
  // A contract id may be written with or without hyphens.
  const spellings = users.flatMap((it) => [it, it.replaceAll('-', '')])
  return {
    user: spellings.find((user) => records.some((it) => isOfUser(it, user))) ?? users[0],
    outlet: records.some((it) => EVSE_ID.test(outletOf(it) ?? '')) ? outlet : undefined,
  }
}
