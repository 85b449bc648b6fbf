import { nativeSuite } from '../../../base/crypto/native.js'
import { EtalonError } from '../../../base/errors.js'
import { timeText } from '../../../base/time-text.js'
import type { LightClient } from '../../../client/light-client.js'
import { parseBilled } from '../../../client/series/bill.js'
import { quantityOf } from '../../../client/series/billed-register.js'
import { chargeKey } from '../../../client/series/energy.js'
import type { Period } from '../../../client/series/findings.js'
import { SESSION_APART_MS } from '../../../client/series/line.js'
import { type SeriesSum, sumSeries } from '../../../client/series/sum.js'
import { readSeries, type SeriesOptions, type SeriesVerdict } from '../../../client/series/verdict.js'
import { isProblem } from '../../../metrology/formats/frozen/problem.js'
import { isSameUser } from '../../../metrology/formats/user.js'
import { callGateway } from '../../gateway/http/call.js'
import type { Bill, BillRow, BillTable } from '../../readers/lists/bills.js'
import { seriesReport, sumReport } from '../../verify/bill/report.js'
import type { Wording } from '../../verify/bill/wording.js'

/** Checks one row of a billing run as its customer will. */

export const BILL_RESULTS = ['matches', 'differs', 'undecided', 'invalid', 'unchecked'] as const
export type BillResult = (typeof BILL_RESULTS)[number]

export interface CheckedBill {
  readonly result: BillResult
  readonly signedKWh: string
  /** The verdict in a sentence, or why there is none. */
  readonly sentence: string
  /** Codes of the findings. */
  readonly findings: readonly string[]
  /** The text of each series, by its instrument. */
  readonly series: ReadonlyMap<string, string>
}

export interface Checker {
  readonly gateway: string
  readonly token: string | undefined
  readonly light: LightClient
  readonly wording: Wording
  /** Each row is one charge, with its begin and its end. */
  readonly isOfCharges: boolean
  readonly shared: BillTable['shared']
}

/**
 * Successive meters whose series a billing run adds up for one bill.
 * @limit meters: The bill is undecided.
 */
const METERS_OF_BILL_MAX = 8

/** These concern one bill. Any other error would repeat for all, so it ends the run. */
const OF_ONE_BILL =
  /^(?:gateway\/(?:not-closed|not-found|invalid-request)|proof\/(?:too-large|not-proven)|verify\/bad-option)$/

/** @throws EtalonError if the gateway does not answer, or serves another network */
export async function checkBill({ bill, line }: BillRow, checker: Checker): Promise<CheckedBill> {
  const series = new Map<string, string>()
  const unchecked = (sentence: string): CheckedBill => ({
    result: 'unchecked',
    signedKWh: '',
    sentence,
    findings: [],
    series,
  })
  if (isProblem(bill)) return unchecked(bill.problem)
  try {
    const verdict = await judge(bill, series, checker)
    const isSum = 'series' in verdict
    const findings = (isSum ? verdict.series : [verdict]).flatMap((it) => it.findings.map(({ code }) => code))
    const checked: CheckedBill = {
      result: verdict.valid ? (verdict.bill?.verdict ?? 'undecided') : 'invalid',
      signedKWh: (isSum ? verdict.kWh : verdict.energy?.kWh) ?? '',
      sentence: (isSum ? sumReport(verdict, checker.wording) : seriesReport(verdict, checker.wording)).sentence,
      findings: [...new Set(findings)],
      series,
    }
    const own = isSum ? (verdict.series[0] as SeriesVerdict) : verdict
    const rival = checked.result === 'matches' && (await rivalOf(line, bill, own, series, checker))
    if (!rival) return checked
    const sentence = `Line ${rival} of the table bills the same signed charge.`
    return { ...checked, result: 'undecided', sentence, findings: [...checked.findings, 'billed-twice'] }
  } catch (error) {
    if (error instanceof EtalonError && OF_ONE_BILL.test(error.code)) return unchecked(error.message)
    throw error
  }
}

function questionOf(bill: Bill, { isOfCharges, wording }: Checker): SeriesOptions & Period {
  const { instrument: _, isOfDays, ...line } = bill
  const question = { ...line, offsetAt: wording.isMeterZone ? wording.zone.offsetAt : undefined }
  if (!isOfCharges) return question
  if (isOfDays) return { ...question, session: true }
  const { fromMs, toMs } = bill
  return {
    ...question,
    session: { fromMs, toMs },
    fromMs: fromMs - SESSION_APART_MS,
    toMs: toMs + SESSION_APART_MS + 1,
  }
}

/**
 * Returns another line of the table that selects a charge of this one. It asks the same series, so neither the order of
 * the lines nor a restart of the run matters.
 */
async function rivalOf(
  line: number,
  bill: Bill,
  verdict: SeriesVerdict,
  series: ReadonlyMap<string, string>,
  checker: Checker,
): Promise<number | undefined> {
  const keysOf = ({ energy }: SeriesVerdict): readonly string[] =>
    (energy?.charges ?? [])
      .filter(({ kWh }) => kWh !== null)
      .map((it) => quantityOf(energy?.register ?? '') + chargeKey(it))
  const own = new Set(keysOf(verdict))
  const mayShare = (a?: string, b?: string): boolean => !a || !b || isSameUser(a, b) || isSameUser(b, a)
  for (const [otherLine, other] of own.size > 0 ? (checker.shared.get(bill.instrument) ?? []) : []) {
    const question = questionOf(other, checker)
    const overlaps = question.fromMs < verdict.toMs && verdict.fromMs < question.toMs
    if (otherLine === line || !overlaps || !mayShare(bill.user, other.user)) continue
    const ofOther = await readSeries(checker.light, nativeSuite, series.get(bill.instrument) ?? '', {
      ...question,
      billed: undefined,
      // The verdict on the own line has found all signatures good.
      checkSignatures: async (checks) => checks.map(() => 'good'),
    })
    if (keysOf(ofOther).some((key) => own.has(key))) return otherLine
  }
  return undefined
}

/** @param series receives the series of the meter, and those of the meters that served in its place during the period */
async function judge(bill: Bill, series: Map<string, string>, checker: Checker): Promise<SeriesVerdict | SeriesSum> {
  const { gateway, token, light } = checker
  const { instrument, billed, user } = bill
  const { serial, ...question } = questionOf(bill, checker)
  const { fromMs, toMs } = question
  parseBilled(billed)
  const add = async (id: string): Promise<string> => {
    const path = `/v1/instruments/${encodeURIComponent(id)}/series`
    const text = await callGateway(gateway, token, path, { from: timeText(fromMs), to: timeText(toMs), user })
    series.set(id, text)
    return text
  }
  const own = await readSeries(light, nativeSuite, await add(instrument), { ...question, serial })
  if (own.instrument !== instrument)
    throw new EtalonError('gateway/no-answer', `${gateway} sent the series of another instrument`)
  if (own.findings.some(({ code }) => code === 'other-meter')) return own
  let verdict: SeriesVerdict | SeriesSum = own
  let missing: readonly string[] = own.findings.flatMap((it) => it.instrument || [])
  while (missing.length > 0 && series.size < METERS_OF_BILL_MAX && !missing.some((id) => series.has(id))) {
    for (const id of missing) await add(id)
    verdict = await sumSeries(light, nativeSuite, [...series.values()], question)
    missing = verdict.missing
  }
  return verdict
}
