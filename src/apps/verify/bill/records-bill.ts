import { parseTime, timeText } from '../../../base/time-text.js'
import { type Billed, type BillVerdict, bestFitting, compareBill, total } from '../../../client/series/bill.js'
import type { SeriesEnergy } from '../../../client/series/energy.js'
import { HOUR_MS } from '../../../client/series/findings.js'
import { exactText } from '../../../client/series/values.js'
import type { ChargeDetail } from '../../../metrology/formats/containers/charge-detail.js'
import { decimalOf, parseDecimal } from '../../../metrology/formats/frozen/decimal.js'
import { isProblem, type Problem } from '../../../metrology/formats/frozen/problem.js'
import { sessionOf } from '../../../metrology/formats/user.js'
import type { Checked } from '../records.js'
import { undecidedText } from './sentence.js'
import { billableEnergies, type GoodRecord } from './transactions.js'
import { ENGLISH } from './wording.js'

/** Compares a billed amount, or a charge detail record of OCPI, with the signed records in a file. */

/** How a billed amount relates to the transactions in a file of signed records. */
export interface RecordsBill extends BillVerdict {
  /** `null`: the records do not decide it. */
  readonly signedKWh: string | null
  /** Why they do not, as a sentence. */
  readonly problem: string | null
}

/** A time that a charge detail record states, and the signed one. Times are in ISO 8601, and durations in hours. */
export interface StatedTime {
  readonly member: 'start_date_time' | 'end_date_time' | 'total_time'
  readonly stated: string
  /** `null`: the records sign no such time, or not its zone, or the clock of the meter was not set. */
  readonly signed: string | null
  readonly verdict: BillVerdict['verdict']
}

/** How a charge detail record of OCPI relates to its own signed values. */
export interface ChargeDetailVerdict {
  readonly id: string | null
  /** `differs` if the energy or a time does, and otherwise the verdict on the energy. */
  readonly verdict: BillVerdict['verdict']
  readonly energy: RecordsBill
  readonly times: readonly StatedTime[]
  /** Whether the signatures show that the compared values are the begin and the end of the same transactions. */
  readonly wholeTransactions: boolean
}

/**
 * Difference between a time in a charge detail record and the signed one. The station and its meter have a clock each.
 * @limit ms: The charge detail record differs.
 */
export const CHARGE_TIME_APART_MS_MAX = 300_000

/** Compares an amount with the sum of the transactions of all meters in a file. */
export function compareRecords(billed: Billed, checked: readonly Checked[]): RecordsBill {
  const meters = metersOf(checked)
  if (isProblem(meters)) return billOf(billed, meters)
  const energies: SeriesEnergy[] = []
  for (const records of meters) {
    const found = billableEnergies(
      records.map((it) => ({ ...it, session: sessionOf(it.format, it.signed) })),
      false,
    )
    if (isProblem(found)) return billOf(billed, found)
    energies.push(chosen(billed, found))
  }
  return billOf(billed, energies)
}

/** Compares each charge detail record in a file with the records that it contains. */
export function compareChargeDetails(checked: readonly Checked[], text: string): readonly ChargeDetailVerdict[] {
  const details = new Set(checked.flatMap(({ chargeDetail }) => chargeDetail ?? []))
  // Records are also found in a message that is not JSON, but what it states is not.
  if (details.size === 0 && text.includes('"total_energy"') && text.includes('"signed_data"')) return [UNREAD]
  return [...details].map((detail) =>
    compareChargeDetail(
      detail,
      checked.filter(({ chargeDetail }) => chargeDetail === detail),
    ),
  )
}

function compareChargeDetail(detail: ChargeDetail, checked: readonly Checked[]): ChargeDetailVerdict {
  const meters = metersOf(checked)
  const records = isProblem(meters) ? meters : meters.length === 1 ? meters.flat() : SEVERAL_KEYS
  const whole = isProblem(records) ? records : billableEnergies(records, false)
  const found = isProblem(records) || !isProblem(whole) ? whole : billableEnergies(records, true)
  const billed = parseDecimal(detail.energy)
  const signed = isProblem(found) ? undefined : chosen(billed ?? decimalOf(0), found)
  const energy =
    billed === undefined
      ? ({ ...NO_NUMBER, billedKWh: detail.energy } as const)
      : billOf(billed, isProblem(found) ? found : [chosen(billed, found)])
  const times = compareTimes(detail, isProblem(records) ? [] : records, signed)
  const verdict = times.some((it) => it.verdict === 'differs') ? 'differs' : energy.verdict
  return { id: detail.id ?? null, verdict, energy, times, wholeTransactions: !isProblem(whole) }
}

const SEVERAL_KEYS = { problem: 'The signed values have different keys.' }
const NO_NUMBER = {
  verdict: 'undecided',
  differenceKWh: null,
  leastKWh: null,
  mostKWh: null,
  signedKWh: null,
  problem: 'The member total_energy is not a number.',
} as const

const UNREAD: ChargeDetailVerdict = {
  id: null,
  verdict: 'undecided',
  energy: { ...NO_NUMBER, billedKWh: '', problem: 'It is not valid JSON, or has no signed values.' },
  times: [],
  wholeTransactions: false,
}

/** Returns the records of each key. */
function metersOf(checked: readonly Checked[]): readonly (readonly GoodRecord[])[] | Problem {
  const meters = new Map<string, GoodRecord[]>()
  for (const { verdict, record } of checked) {
    if (record?.signer === undefined) return { problem: 'A record has no good signature.' }
    meters.set(record.signer, [...(meters.get(record.signer) ?? []), { format: verdict.format, signed: record.signed }])
  }
  return meters.size > 0 ? [...meters.values()] : { problem: 'The file has no records.' }
}

const chosen = (billed: Billed, energies: readonly SeriesEnergy[]): SeriesEnergy =>
  bestFitting(billed, energies) as SeriesEnergy

function billOf(billed: Billed, energies: readonly SeriesEnergy[] | Problem): RecordsBill {
  if (isProblem(energies)) return { ...compareBill(billed, [null]), signedKWh: null, problem: energies.problem }
  const bill = compareBill(billed, energies)
  const signedKWh = exactText(total(energies, ({ kWh }) => kWh) ?? decimalOf(0))
  return { ...bill, signedKWh, problem: bill.verdict === 'undecided' ? undecidedText(bill, ENGLISH) : null }
}

function compareTimes(
  { start, end, hours, hasIdleTime }: ChargeDetail,
  records: readonly GoodRecord[],
  energy: SeriesEnergy | undefined,
): readonly StatedTime[] {
  const readings = records.flatMap(({ signed }) => signed.readings)
  const isSet = readings.every(
    ({ clock, localMs }) => localMs === undefined && (clock === 'synchronized' || clock === 'informative'),
  )
  const [firstMs, lastMs] = isSet ? [energy?.first?.timeMs, energy?.last?.timeMs] : []
  const duration = parseDecimal(hours ?? '')
  const compared = comparing(hasIdleTime)
  return [
    ...compared('start_date_time', start, ocpiTime(start), firstMs),
    ...compared('end_date_time', end, ocpiTime(end), lastMs),
    ...compared(
      'total_time',
      hours,
      duration && Number(hours) * HOUR_MS,
      firstMs === undefined || lastMs === undefined ? undefined : lastMs - firstMs,
      HOUR_MS / 2 / 10 ** Math.max(1, duration?.places ?? 0),
    ),
  ]
}

/** @param hasIdleTime the record states a reservation or parking, which OCPI counts as part of the session and no meter signs */
const comparing =
  (hasIdleTime: boolean) =>
  (
    member: StatedTime['member'],
    stated: string | undefined,
    statedMs: number | undefined,
    signedMs: number | undefined,
    roundingMs = 0,
  ): readonly StatedTime[] => {
    if (stated === undefined) return []
    if (signedMs === undefined) return [{ member, stated, signed: null, verdict: 'undecided' }]
    const signed = member === 'total_time' ? `${Number((signedMs / HOUR_MS).toFixed(4))}` : timeText(signedMs)
    if (statedMs === undefined) return [{ member, stated, signed, verdict: 'undecided' }]
    if (Math.abs(statedMs - signedMs) <= CHARGE_TIME_APART_MS_MAX + roundingMs)
      return [{ member, stated, signed, verdict: 'matches' }]
    const isLonger = member === 'start_date_time' ? statedMs < signedMs : statedMs > signedMs
    return [{ member, stated, signed, verdict: isLonger && hasIdleTime ? 'undecided' : 'differs' }]
  }

/** In OCPI, a time without a zone is in UTC. */
function ocpiTime(text = ''): number | undefined {
  const short = text
    .replace(' ', 'T')
    .replace(/\.\d+/, '')
    .replace(/([+-]\d\d)(\d\d)$/, '$1:$2')
  return parseTime(short) ?? parseTime(`${short}Z`)
}
