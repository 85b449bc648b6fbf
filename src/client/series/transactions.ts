import { compareDecimals, type Decimal } from '../../metrology/formats/frozen/decimal.js'
import type { TimeMs } from '../../protocol/types/index.js'
import type { Bounds } from './increase.js'
import { type EnergyQuestion, isWithin, type Report, riseOf, risesSteadily, type Step, type Value } from './sources.js'
import { exactText, sumOf } from './values.js'

/** The energy of a register with transactions: the sum of those that end in a period, each counted once. */

export interface Transactions extends Bounds {
  readonly steps: readonly Step[]
  /** Each transaction with such a step, from its begin to its last end. */
  readonly sessions: readonly Step[]
}

const keyOf = ({ meter, statedMs, kWh }: Value): string => `${meter} ${statedMs} ${exactText(kWh)}`

/** Finds the transactions that end in a period. The bounds of the result hold only if no record is missing. */
export function transactions(
  values: readonly Value[],
  { asked, inPlace }: EnergyQuestion,
  report: Report,
): Transactions {
  // A transaction that ends exactly when the meter is removed counts here, because the meter has no later period.
  const isDue = ({ timeMs }: Value): boolean => isWithin(timeMs, inPlace) && timeMs < asked.toMs
  const steps: Step[] = []
  /** The steps that must not overlap. A transaction that counts from zero is left out, as it shares no register with others. */
  const ofRegister: Step[] = []
  /** Steps that do not count, but that an honest bill may include. `undefined` stands for one of unknown size. */
  const disputable: (Step | undefined)[] = []
  const openByMeter = new Map<number, Value>()
  const endByBegin = new Map<string, Value>()
  const ends = new Set<string>()
  const sessions = new Map<string, Step>()
  for (const value of values) {
    if (value.marks === 'begin') openByMeter.set(value.meter, value)
    if (value.marks !== 'end') continue
    const open = openByMeter.get(value.meter)
    openByMeter.delete(value.meter)
    // A record may repeat the end, or the whole transaction.
    if (ends.has(keyOf(value))) continue
    ends.add(keyOf(value))
    const begin = open?.breaks === value.breaks ? open : undefined
    // A transaction that was signed at a power failure is signed again at its end. Only the rest counts then.
    const earlier = begin && endByBegin.get(keyOf(begin))
    if (begin !== undefined) endByBegin.set(keyOf(begin), value)
    // A session whose begin or end is only assumed may be longer than shown.
    const mayEndLater = value.isAssumed && value.timeMs < inPlace.toMs
    const mayBeginEarlier = begin?.isAssumed === true && value.timeMs >= inPlace.fromMs
    if (mayBeginEarlier || mayEndLater) disputable.push(undefined)
    if (!isDue(value)) {
      if (isWithin(value.timeMs, inPlace)) disputable.push(begin && [begin, value])
    } else if (begin === undefined) {
      report('begin-missing', value)
    } else {
      steps.push([earlier ?? begin, value])
      sessions.set(keyOf(begin), [begin, value])
      if (begin.kWh.unscaled > 0n) ofRegister.push([earlier ?? begin, value])
      if (earlier !== undefined && !isDue(earlier)) disputable.push([begin, earlier])
    }
  }
  for (const [from] of overlapping(ofRegister)) report('value-decreasing', from)
  // A transaction that ends exactly at the begin of the period may be on the bill before.
  const least = sumOf(steps.filter(([, to]) => to.timeMs !== asked.fromMs && !to.isAssumed).map(riseOf))
  const known = disputable.filter((it) => it !== undefined)
  const most = known.length < disputable.length ? undefined : sumOf([...steps, ...known].map(riseOf))
  return { steps, sessions: [...sessions.values()], least, most }
}

/** The time on a receipt is by the clock of the station, and has no seconds. */
const SESSION_APART_MS = 300_000

/** Returns the sessions that a question can mean. One that includes the time goes before those that are near it. */
export function sessionsAt(sessions: readonly Step[], when: true | TimeMs): readonly Step[] {
  if (when === true) return sessions
  const within = (marginMs: number): readonly Step[] =>
    sessions.filter(([begin, end]) => when >= begin.timeMs - marginMs && when <= end.timeMs + marginMs)
  return within(0).length > 0 ? within(0) : within(SESSION_APART_MS)
}

/** A session has at least its shown rise. It may have more if the meter has not signed that it began and ended there. */
export function boundsOfSession(session: Step): Bounds {
  const [begin, end] = session
  const least = riseOf(session)
  return { least, most: begin.isAssumed || end.isAssumed || end.isInterrupted ? undefined : least }
}

/** Returns the steps that begin within another one of their meter. */
function overlapping(steps: readonly Step[]): readonly Step[] {
  const sorted = steps
    .filter(([from, to]) => compareDecimals(to.kWh, from.kWh) > 0)
    .toSorted(([a], [b]) => a.meter - b.meter || compareDecimals(a.kWh, b.kWh))
  return sorted.filter(([from], i) => {
    const [, end] = sorted[i - 1] ?? []
    return end?.meter === from.meter && compareDecimals(from.kWh, end.kWh) < 0
  })
}

/**
 * Returns the most that the transactions of a period can have if some are missing: the rise of the register from the last
 * begin or end before the period to the first value at or after its end. Returns nothing if that is not known.
 */
export function mostAcrossGaps(values: readonly Value[], { inPlace, isFile }: EnergyQuestion): Decimal | undefined {
  const low = isFile ? 0 : values.findLastIndex(({ timeMs, marks }) => marks !== undefined && timeMs < inPlace.fromMs)
  const high = isFile ? values.length - 1 : values.findLastIndex(({ timeMs }) => timeMs < inPlace.toMs) + 1
  const first = values[low]
  const last = values[high]
  // A register that begins at zero may do so in each transaction.
  if (first === undefined || last === undefined || first.kWh.unscaled === 0n) return undefined
  // A controller can sign for several meters, and the missing records may be of another one.
  if (values.some(({ meter, counted }) => meter !== first.meter || new Set(counted.signed.serials).size > 1)) {
    return undefined
  }
  const around = values.slice(low, high + 1)
  // The record of an end often repeats the begin.
  const distinct = [...new Map(around.map((it) => [keyOf(it), it])).values()]
  return risesSteadily(distinct) ? riseOf([first, distinct.at(-1) ?? last]) : undefined
}
