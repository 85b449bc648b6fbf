import { EtalonError } from '../../../base/errors.ts'
import { DAY_MS } from '../../../base/units.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { SeriesCharge, SeriesSum, SeriesVerdict } from '../../bills/index.ts'
import {
  exactText,
  findingText,
  isUndecided,
  makesIncomplete,
  parseBilled,
  type SeriesFinding,
  seriesReport,
  sumReport,
} from '../../bills/index.ts'
import { paddedNote } from '../readers/lists/amounts.ts'
import type { Bill, BillRow } from '../readers/lists/bills.ts'
import { fitByDays } from './days.ts'
import { judge, rivalOf } from './judge.ts'
import { type Cause, type Checker, hasLosses, type Others, verdictAround, whyNoCharge } from './nearby.ts'
import { withoutOtherUsers } from './own-file.ts'

/** Checks one row of a billing run, and explains the result. */

export const BILL_RESULTS = ['matches', 'differs', 'undecided', 'invalid', 'unchecked'] as const
export type BillResult = (typeof BILL_RESULTS)[number]

export interface CheckedBill {
  readonly result: BillResult
  readonly signedKWh: string
  /** A sentence that states the verdict, or why there is none. */
  readonly sentence: string
  /** The codes of the findings for this bill. */
  readonly findings: readonly string[]
  /** The content of each series file, indexed by instrument. They show no user whom the bill does not cover. */
  readonly series: ReadonlyMap<string, string>
}

/** Error codes that affect only one bill. Any other error would recur for every bill, so it ends the run. */
const OF_ONE_BILL =
  /^(?:gateway\/(?:not-closed|not-found|invalid-request)|proof\/(?:too-large|not-proven)|verify\/bad-option)$/

const unchecked = (sentence: string): CheckedBill => ({
  result: 'unchecked',
  signedKWh: '',
  sentence,
  findings: [],
  series: new Map(),
})

const withNote = (checked: CheckedBill, note: string): CheckedBill => ({
  ...checked,
  sentence: `${checked.sentence} ${note}`,
})

function undecided(checked: CheckedBill, { sentence, finding }: Cause): CheckedBill {
  if (checked.result === 'invalid') return checked
  return { ...checked, result: 'undecided', sentence, findings: checked.findings.concat(finding ?? []) }
}

const billedTwice = (line: number): Cause => ({
  sentence: `Line ${line} of the table bills the same signed charge.`,
  finding: 'billed-twice',
})

/** Checks one bill. @throws EtalonError if the gateway does not respond, or serves another network */
export async function checkBill({ bill, line }: BillRow, checker: Checker): Promise<CheckedBill> {
  if (isProblem(bill)) return unchecked(bill.problem)
  const others = [...(checker.shared.get(bill.instrument) ?? [])].filter(([otherLine]) => otherLine !== line)
  try {
    const check = checker.isOfCharges && bill.isOfDays ? checkByDays : checkByTimes
    if (bill.padded === undefined) return await check(bill, others, checker)
    // The leading zero forces the point to be read as a decimal mark, not as a thousands separator.
    const padded = await check({ ...bill, billed: `0${bill.padded} kWh` }, others, checker)
    if (padded.result === 'matches') return padded
    const written = await check(bill, others, checker)
    const sentence = `The amount matches the signed ${written.signedKWh} kWh only if it is rounded more coarsely than other rows.`
    return withNote(written.result === 'matches' ? undecided(written, { sentence }) : written, paddedNote(bill.padded))
  } catch (error) {
    if (error instanceof EtalonError && OF_ONE_BILL.test(error.code)) return unchecked(error.message)
    throw error
  }
}

async function checkByTimes(bill: Bill, others: Others, checker: Checker): Promise<CheckedBill> {
  const { checked, own } = await checkAsCustomer(bill, others, checker)
  const isUnfit = ({ code, count }: SeriesFinding): boolean => code === 'session-unclear' && count === 0
  const hasNoCharge = own.registers.length === 0 || own.findings.some(isUnfit)
  const isSelective = checker.isOfCharges || bill.user !== undefined
  if (checked.result !== 'undecided' || !hasNoCharge || !isSelective) return checked
  const around = await verdictAround(bill, DAY_MS, checker)
  const charges = around.energy?.charges ?? []
  if (bill.user !== undefined && charges.length > 0 && charges.every(({ user }) => user === null)) {
    const sentence = 'The meter signs no card, so nothing proves who charged.'
    // Without a card id, the times can still identify a single charging session, but not one customer's share of a
    // billing period.
    if (!checker.isOfCharges) return undecided(checked, { sentence })
    return withNote(await checkByTimes({ ...bill, user: undefined }, others, checker), sentence)
  }
  return checker.isOfCharges && !lacksRegister(around)
    ? undecided(checked, whyNoCharge(bill, around, checker))
    : checked
}

const lacksRegister = ({ energy, registers }: SeriesVerdict): boolean => energy === null && registers.length > 0

async function checkByDays(bill: Bill, others: Others, checker: Checker): Promise<CheckedBill> {
  const { around, touching, fitting, rival } = await fitByDays(bill, others, checker)
  const { beginMs = null, endMs = null } = fitting[0] ?? {}
  if (fitting.length !== 1 || beginMs === null || endMs === null) {
    const { checked } = await checkAsCustomer(bill, [], checker)
    if (lacksRegister(around) && checked.result === 'undecided') return checked
    const several = `The row has only dates, which fit ${fitting.length} signed sessions. Add the times of day.`
    const sentence =
      fitting.length > 1 ? several : `The only session on this date has no signed ${endMs === null ? 'end' : 'start'}.`
    return undecided(
      { ...checked, signedKWh: '' },
      fitting.length === 0 ? whyNoCharge(bill, around, checker) : { sentence },
    )
  }
  const timed = { ...bill, fromMs: beginMs, toMs: endMs, isOfDays: false }
  const checked = await checkByTimes(
    timed,
    others.filter(([, it]) => !it.isOfDays),
    checker,
  )
  if (rival !== undefined) return undecided(checked, billedTwice(rival))
  if (checked.result !== 'differs') return checked
  // The row gives only dates, so its charge was inferred from those dates and from the other rows, never from the
  // billed amount. That inference may be wrong. If the amount may match another charge on those dates, report
  // `undecided` instead of `differs`.
  if (touching.some((it) => it !== fitting[0] && mayHaveAmount(it, bill))) {
    return undecided(checked, {
      sentence: 'The row has only dates, and its amount may be that of another session on them. Add the times of day.',
    })
  }
  const mayBeLater =
    beginMs < bill.fromMs &&
    around.energy?.charges.at(-1) === fitting[0] &&
    around.findings.some(({ code }) => code === 'end-unproven')
  if (!hasLosses(around) && !mayBeLater) return checked
  const amounts = `It states ${exactText(parseBilled(bill.billed))} kWh, and the signed session on its date has ${checked.signedKWh} kWh.`
  return undecided(checked, {
    sentence: `The row has only dates, and may mean a session whose records are missing. ${amounts}`,
  })
}

function mayHaveAmount({ kWh }: SeriesCharge, { billed }: Bill): boolean {
  const amount = parseBilled(billed)
  return kWh === null || Math.abs(Number(kWh) - Number(exactText(amount))) < 10 ** -Math.min(3, amount.places)
}

async function checkAsCustomer(
  bill: Bill,
  others: Others,
  checker: Checker,
): Promise<{ checked: CheckedBill; own: SeriesVerdict }> {
  const { wording } = checker
  const series = new Map<string, string>()
  const verdict = await judge(bill, series, checker)
  const isSum = 'series' in verdict
  const parts = isSum ? verdict.series : [verdict]
  const own = parts[0] as SeriesVerdict
  const result = resultOf(verdict)
  const { files, note } = await filesFor(bill, verdict, series, checker)
  const isRounded = result === 'matches' && verdict.bill?.differenceKWh !== '0'
  const sentences = [
    (isSum ? sumReport(verdict, wording) : seriesReport(verdict, wording)).sentence,
    ...(isRounded ? [`The bill rounds this to ${verdict.bill?.billedKWh} kWh.`] : []),
    ...(result === 'undecided' || result === 'invalid' ? parts.flatMap((it) => causeOf(it, checker)) : []),
    ...new Set(
      parts.flatMap(({ typeApproval: it }) => (it ? `The type approval ${it.approval} was not checked.` : [])),
    ),
    ...(note === undefined ? [] : [note]),
  ]
  const checked: CheckedBill = {
    result,
    signedKWh: signedOf(verdict),
    sentence: sentences.join(' '),
    findings: [...new Set(parts.flatMap((it) => it.findings.map(({ code }) => code)))],
    series: files,
  }
  const rival = result === 'matches' ? await rivalOf(bill, others, own, series, checker) : undefined
  return { checked: rival === undefined ? checked : undecided(checked, billedTwice(rival)), own }
}

function resultOf(verdict: SeriesVerdict | SeriesSum): BillResult {
  if (verdict.valid) return verdict.bill?.verdict ?? 'undecided'
  const parts = 'series' in verdict ? verdict.series : [verdict]
  return isUndecided(parts.flatMap((it) => it.findings)) ? 'undecided' : 'invalid'
}

const signedOf = (verdict: SeriesVerdict | SeriesSum): string =>
  ('series' in verdict ? verdict.kWh : verdict.energy?.kWh) ?? ''

/** Returns the files for the customer. There are none if they would give another result without other users' records. */
async function filesFor(
  bill: Bill,
  verdict: SeriesVerdict | SeriesSum,
  series: ReadonlyMap<string, string>,
  checker: Checker,
): Promise<{ readonly files: CheckedBill['series']; readonly note?: string }> {
  const parts = 'series' in verdict ? verdict.series : [verdict]
  const files = new Map<string, string>()
  for (const [id, text] of series) {
    const part = parts.find(({ instrument }) => instrument === id)
    if (part === undefined)
      throw new EtalonError('gateway/no-answer', 'the gateway sent the series of another instrument')
    files.set(id, withoutOtherUsers(text, bill, part))
  }
  if ([...files].every(([id, text]) => text === series.get(id))) return { files }
  const seen = await judge(bill, new Map(), { ...checker, seriesOf: async (id) => files.get(id) ?? '' })
  if (resultOf(seen) !== resultOf(verdict) || signedOf(seen) !== signedOf(verdict))
    return {
      files: new Map(),
      note: "No file was written, because this result depends on records with other users' cards.",
    }
  if (seen.complete === verdict.complete) return { files }
  return { files, note: "The file hides other users' cards, so it does not prove that the period is complete." }
}

function causeOf(verdict: SeriesVerdict, { wording }: Checker): string[] {
  const { energy, findings, registers } = verdict
  if (verdict.valid && lacksRegister(verdict)) {
    return [
      `The column "register" must name one of the signed registers: ${registers.map((it) => it.register).join(', ')}.`,
    ]
  }
  const cause = findings.find(({ code }) => code === energy?.undecided) ?? findings.find(makesIncomplete)
  return cause === undefined ? [] : [findingText(cause, wording)]
}
