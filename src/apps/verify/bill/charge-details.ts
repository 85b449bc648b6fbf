import { parseTime, timeText } from '../../../base/time-text.js'
import { HOUR_MS } from '../../../base/units.js'
import { type BillVerdict, withoutNoise } from '../../../client/series/bill.js'
import { chargeKey, type SeriesCharge } from '../../../client/series/energy.js'
import type { BillLine } from '../../../client/series/sources.js'
import type { ChargeDetail } from '../../../metrology/formats/containers/charge-detail.js'
import { decimalOf, parseDecimal } from '../../../metrology/formats/frozen/decimal.js'
import { isProblem } from '../../../metrology/formats/frozen/problem.js'
import { isOfUser, outletOf } from '../../../metrology/formats/user.js'
import type { Checked } from '../signatures.js'
import { billOf, energiesIn, type RecordsBill } from './records-bill.js'

/** Compares charge detail records of OCPI and OICP with their signed values. Each is a line of a bill. */

/** A time that a charge detail record states, and the signed one. Times are in ISO 8601, and durations in hours. */
export interface StatedTime {
  readonly member: 'start_date_time' | 'end_date_time' | 'total_time' | 'ChargingStart' | 'ChargingEnd'
  readonly stated: string
  /** `null`: the records sign no such time, or not its zone, or the clock of the meter was not set. */
  readonly signed: string | null
  readonly verdict: BillVerdict['verdict']
}

/** How a charge detail record relates to its own signed values. */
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
 * Difference between a time in a charge detail record and the signed one. The station and its meter have separate
 * clocks.
 * @limit ms: The charge detail record differs.
 */
export const CHARGE_TIME_APART_MS_MAX = 300_000

const unread = (billedKWh: string, problem: string): RecordsBill => ({
  ...billOf(decimalOf(0), { problem }),
  billedKWh,
})

export function compareChargeDetails(
  details: ReadonlySet<ChargeDetail>,
  checked: readonly Checked[],
  text: string,
): readonly ChargeDetailVerdict[] {
  // Records are also found in a message that is not JSON, but what it states is not.
  if (
    details.size === 0 &&
    /"(?:total_energy|ConsumedEnergy)"/.test(text) &&
    /"signed_?(?:data|meteringV)/i.test(text)
  ) {
    const energy = unread('', 'It is not valid JSON, or has no signed values.')
    return [{ id: null, verdict: 'undecided', energy, times: [], wholeTransactions: false }]
  }
  /** The first line that claims each charge, or `null` after a second one. A log may repeat a line. */
  const claims = new Map<string, string | null>()
  const lines = [...details].map((detail, index) => {
    const own = checked.filter(({ chargeDetail }) => chargeDetail === detail)
    const energy = compareEnergy(detail, own)
    const name = JSON.stringify({ ...detail, id: detail.id ?? index })
    const keys = energy.charges.map((it) => `${own[0]?.record?.signer} ${chargeKey(it)}`)
    for (const key of keys) claims.set(key, claims.has(key) && claims.get(key) !== name ? null : name)
    return { detail, energy, keys, times: compareTimes(detail, own, energy.charges) }
  })
  return lines.map(({ detail, energy: own, keys, times }) => {
    const isSpoiled = own.verdict === 'matches' && keys.some((key) => claims.get(key) === null)
    const energy = isSpoiled ? { ...own, ...BILLED_TWICE } : own
    const verdict = times.some((it) => it.verdict === 'differs') ? 'differs' : energy.verdict
    const wholeTransactions = own.charges.length > 0 && own.charges.every(({ whole }) => whole)
    return { id: detail.id ?? null, verdict, energy, times, wholeTransactions }
  })
}

const BILLED_TWICE = {
  verdict: 'undecided',
  differenceKWh: null,
  problem: 'Another charge detail record bills the same signed charge.',
} as const

function compareEnergy(detail: ChargeDetail, checked: readonly Checked[]): RecordsBill {
  const stated = parseDecimal(detail.energy)
  if (stated === undefined) return unread(detail.energy, `The member ${detail.names.energy} is not a number.`)
  const billed = withoutNoise(stated)
  const found = energiesIn(checked, lineOf(detail, checked), billed, 'detail')
  const hasOneKey = new Set(checked.map(({ record }) => record?.signer)).size === 1
  return billOf(billed, isProblem(found) || hasOneKey ? found : { problem: 'The signed values have different keys.' })
}

/** An outlet may also be signed in a notation of the station, which no charge detail record has. */
const EVSE_ID = /^[A-Z]{2}\*?[A-Z\d]{3}\*?E/i

function lineOf({ users, outlet }: ChargeDetail, checked: readonly Checked[]): BillLine {
  const records = checked.flatMap(({ record }) => record?.bare ?? [])
  // The id of a contract is written with and without hyphens.
  const spellings = users.flatMap((it) => [it, it.replaceAll('-', '')])
  return {
    user: spellings.find((user) => records.some((it) => isOfUser(it, user))) ?? users[0],
    outlet: records.some((it) => EVSE_ID.test(outletOf(it) ?? '')) ? outlet : undefined,
  }
}

function compareTimes(
  detail: ChargeDetail,
  checked: readonly Checked[],
  charges: readonly SeriesCharge[],
): StatedTime[] {
  const isSet = checked
    .flatMap(({ verdict }) => verdict.readings)
    .every(({ clock, localMs }) => localMs === undefined && (clock === 'synchronized' || clock === 'informative'))
  const firstMs = (isSet ? charges[0]?.beginMs : undefined) ?? Number.NaN
  const lastMs = (isSet ? charges.at(-1)?.endMs : undefined) ?? Number.NaN
  const signedMs = { start: firstMs, end: lastMs, hours: lastMs - firstMs }
  return (['start', 'end', 'hours'] as const).flatMap((name): StatedTime[] => {
    const [member, stated] = [detail.names[name], detail[name]]
    if (stated === undefined) return []
    if (Number.isNaN(signedMs[name])) return [{ member, stated, signed: null, verdict: 'undecided' }]
    const isDuration = name === 'hours'
    const signed = isDuration ? `${Number((signedMs.hours / HOUR_MS).toFixed(4))}` : timeText(signedMs[name])
    const hours = isDuration ? parseDecimal(stated) : undefined
    const statedMs = isDuration ? hours && Number(stated) * HOUR_MS : ocpiTime(stated)
    if (statedMs === undefined) return [{ member, stated, signed, verdict: 'undecided' }]
    const roundingMs = hours === undefined ? 0 : HOUR_MS / 2 / 10 ** Math.max(1, hours.places)
    const longerMs = name === 'start' ? signedMs.start - statedMs : statedMs - signedMs[name]
    // OCPI counts a reservation or parking as part of the session, and no meter signs them.
    const otherwise = longerMs > 0 && detail.hasIdleTime ? 'undecided' : 'differs'
    const isNear = Math.abs(longerMs) <= CHARGE_TIME_APART_MS_MAX + roundingMs
    return [{ member, stated, signed, verdict: isNear ? 'matches' : otherwise }]
  })
}

/** In OCPI, a time without a zone is in UTC. */
function ocpiTime(text: string): number | undefined {
  const short = text
    .replace(' ', 'T')
    .replace(/\.\d+/, '')
    .replace(/([+-]\d\d)(\d\d)$/, '$1:$2')
  return parseTime(short) ?? parseTime(`${short}Z`)
}
