import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import { isSameUser } from '../../../metrology/formats/user.ts'
import type { Period } from '../../bills/index.ts'
import {
  chargeKey,
  parseBilled,
  quantityOf,
  readSeries,
  SESSION_APART_MS,
  type SeriesOptions,
  type SeriesSum,
  type SeriesVerdict,
  sumSeries,
} from '../../bills/index.ts'
import type { Bill } from '../readers/lists/bills.ts'
import type { Checker, Others } from './nearby.ts'

/** Fetches the series for one bill, and verifies it in the same way as the customer will. */

/**
 * Maximum number of meters whose series are added up for one bill, if the meter was exchanged during its period.
 * @limit meters. Beyond the limit: The bill is undecided.
 */
const METERS_OF_BILL_MAX = 8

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
 * Returns the line of another row that bills one of this row's charges, or `undefined` if there is none. Only charges
 * with a known energy count. It evaluates the other rows against the same series, so the result depends neither on row
 * order nor on restarts.
 */
export async function rivalOf(
  bill: Bill,
  others: Others,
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
  for (const [otherLine, other] of own.size > 0 ? others : []) {
    const question = questionOf(other, checker)
    const overlaps = question.fromMs < verdict.toMs && verdict.fromMs < question.toMs
    if (!overlaps || !mayShare(bill.user, other.user)) continue
    const ofOther = await readSeries(checker.light, nativeSuite, series.get(bill.instrument) ?? '', {
      ...question,
      billed: undefined,
      // The signatures were already verified for this row's own verdict.
      checkSignatures: async (checks) => checks.map(() => 'good'),
    })
    if (keysOf(ofOther).some((key) => own.has(key))) return otherLine
  }
  return undefined
}

/**
 * Fetches and verifies the series for a bill.
 * @param series receives the meter's series, and those of any meters that served in its place during the period
 */
export async function judge(
  bill: Bill,
  series: Map<string, string>,
  checker: Checker,
): Promise<SeriesVerdict | SeriesSum> {
  const { light } = checker
  const { instrument, billed, user } = bill
  const { serial, ...question } = questionOf(bill, checker)
  const { fromMs, toMs } = question
  parseBilled(billed)
  const add = async (id: string): Promise<string> => {
    const text = await checker.seriesOf(id, { fromMs, toMs }, user)
    series.set(id, text)
    return text
  }
  const own = await readSeries(light, nativeSuite, await add(instrument), { ...question, serial })
  if (own.instrument !== instrument)
    throw new EtalonError('gateway/no-answer', 'the gateway sent the series of another instrument')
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
