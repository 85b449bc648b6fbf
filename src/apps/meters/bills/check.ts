import { nativeSuite } from '../../../base/crypto/native.js'
import { EtalonError } from '../../../base/errors.js'
import { timeText } from '../../../base/time-text.js'
import type { LightClient } from '../../../client/light-client.js'
import { parseBilled } from '../../../client/series/bill.js'
import { type SeriesSum, sumSeries } from '../../../client/series/sum.js'
import { readSeries, type SeriesVerdict } from '../../../client/series/verdict.js'
import { isProblem } from '../../../metrology/formats/frozen/problem.js'
import { callGateway } from '../../gateway/http/call.js'
import type { Bill, BillRow } from '../../readers/lists/bills.js'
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
}

/**
 * Meters whose series a billing run adds up for one bill, because they replaced each other.
 * @limit meters: The bill is not decided.
 */
const METERS_OF_BILL_MAX = 8

/** These concern one bill. Any other error would repeat for all, so it ends the run. */
const OF_ONE_BILL =
  /^(?:gateway\/(?:not-closed|not-found|invalid-request)|proof\/(?:too-large|not-proven)|verify\/bad-option)$/

/** @throws EtalonError if the gateway does not answer, or serves another network */
export async function checkBill({ bill }: BillRow, checker: Checker): Promise<CheckedBill> {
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
    return {
      result: verdict.valid ? (verdict.bill?.verdict ?? 'undecided') : 'invalid',
      signedKWh: (isSum ? verdict.kWh : verdict.energy?.kWh) ?? '',
      sentence: (isSum ? sumReport(verdict, checker.wording) : seriesReport(verdict, checker.wording)).sentence,
      findings: [...new Set(findings)],
      series,
    }
  } catch (error) {
    if (error instanceof EtalonError && OF_ONE_BILL.test(error.code)) return unchecked(error.message)
    throw error
  }
}

/** @param series receives the series of the meter, and those of the meters that served in its place during the period */
async function judge(bill: Bill, series: Map<string, string>, checker: Checker): Promise<SeriesVerdict | SeriesSum> {
  const { gateway, token, light, wording } = checker
  const { instrument, fromMs, toMs, billed, register, serial, user } = bill
  parseBilled(billed)
  const add = async (id: string): Promise<string> => {
    const path = `/v1/instruments/${encodeURIComponent(id)}/series`
    const text = await callGateway(gateway, token, path, { from: timeText(fromMs), to: timeText(toMs), user })
    series.set(id, text)
    return text
  }
  const question = { fromMs, toMs, billed, register, offsetAt: wording.isMeterZone ? wording.zone.offsetAt : undefined }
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
