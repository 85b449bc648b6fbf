import { type LastKnown, ownFindings, QUALITY_FINDINGS, type QualityContext } from '../record-quality.ts'
import type { SignedRecord } from '../signed-record.ts'
import { byRegister, judgeRegisters, type KnownRegister, type Link } from './registers.ts'
import { goesBack, isClockSet, isLocal, judgeTime } from './times.ts'
import { beginFirst, endsEarlier, isBegin, isRegisterReplaced, leavesOpen, signedMs } from './transaction.ts'

/** Findings on a record, as pki 2.1.0 and all offline checks report them. */

export const RECORD_FINDINGS = {
  ...QUALITY_FINDINGS,
  'counter-gap': 'Records with counters before this one are missing.',
  'counter-not-new': 'The counter is not greater than that of the record before.',
  'time-backwards': 'A time is before an earlier one, within the record or in the records before it.',
  'clock-changed': 'The clock was set while it measured a duration, so the times cannot be compared.',
  'end-missing': 'A transaction began whose end is not known.',
  'zone-not-signed': 'The signature covers the local time, but not its time zone.',
  'verification-expired': 'The period of verification of the instrument had ended at the time of the record.',
} as const
export type RecordFinding = keyof typeof RECORD_FINDINGS

const FINDINGS = Object.keys(RECORD_FINDINGS) as readonly RecordFinding[]

/** Returns the findings that apply, in the order of RECORD_FINDINGS. */
export const findingsIn = (applies: (finding: RecordFinding) => boolean): readonly RecordFinding[] =>
  FINDINGS.filter(applies)

/**
 * The state kept from the valid records in one counter stream. State written by pki 2.0.0 lacks the optional fields.
 */
export interface SeriesState extends LastKnown {
  readonly registers: readonly KnownRegister[]
  /** Signed time at which the open transaction began. */
  readonly beginMs?: number
  /**
   * Counter of the record that the other fields describe. It can lag behind `counter`, because anchoring a batch of
   * records advances only `counter`.
   */
  readonly readCounter?: number
}

export interface Assessment {
  readonly findings: readonly RecordFinding[]
  /** Number of counter values skipped since the previous record. */
  readonly gap: number
  /** Whether the record starts a transaction even though the previous transaction has not ended. */
  readonly interrupts: boolean
  readonly state: SeriesState
}

const NO_RECORD = { registers: [], isOpen: false, recordTimeMs: null, trustedTimeMs: null } as const

/**
 * Returns whether a record comes after the last one. If the instrument numbers transactions rather than records, the
 * record that ends the open transaction may have the same counter as the last one.
 */
export function isNew({ counter, countsTransactions, readings }: SignedRecord, last: SeriesState | undefined): boolean {
  if (counter === undefined || last === undefined || counter > last.counter) return true
  const isOpen = last.isOpen && last.readCounter === counter && last.counter === counter
  return countsTransactions === true && isOpen && leavesOpen(readings) === false
}

/** Assesses a record on its own, and against the last valid record in the same counter stream. */
export function assess(
  record: SignedRecord,
  context: QualityContext & { readonly last: SeriesState | undefined },
): Assessment {
  const { last } = context
  const before: Omit<SeriesState, 'counter'> = last ?? NO_RECORD
  const { counter = last?.counter ?? 0, firstCounter = counter } = record
  const readings = beginFirst(record.readings)
  const gap = last === undefined ? 0 : Math.max(0, firstCounter - last.counter - 1)
  const link = linkOf(readings, last, firstCounter)
  const lists = byRegister(readings)
  const { isDecreasing, registers } = judgeRegisters(lists, before.registers, link)
  const { isInFuture, isBeforeLast, times } = judgeTime(record, before, context.latestMs)
  const isOpen = leavesOpen(readings) ?? before.isOpen
  const begin = readings.findLast(isBegin)
  const interrupts = before.isOpen && begin !== undefined && link !== 'repeats' && !endsEarlier(readings)
  const own: Partial<Record<RecordFinding, boolean>> = ownFindings(record, context)
  const applies: Readonly<Record<Exclude<RecordFinding, keyof ReturnType<typeof ownFindings>>, boolean>> = {
    'counter-gap': gap > 0 || counter > firstCounter + 1,
    'counter-not-new':
      !isNew(record, last) ||
      (firstCounter !== counter && firstCounter <= (last?.counter ?? -1)) ||
      firstCounter > counter,
    'time-in-future': isInFuture,
    'time-backwards': isBeforeLast || goesBack(readings, lists.values()),
    'clock-changed': isClockSet(lists.values()),
    'value-decreasing': isDecreasing,
    'register-changed': isRegisterReplaced(readings),
    'begin-missing': !before.isOpen && endsEarlier(readings),
    'end-missing': (interrupts && link === 'continues') || (record.countsTransactions === true && isOpen),
    'zone-not-signed': isLocal(readings),
    // This finding needs the instrument's history, so verification.ts adds it.
    'verification-expired': false,
  }
  const beginMs = begin === undefined ? before.beginMs : signedMs(begin)
  const { recordTimeMs, trustedTimeMs } = times
  const closed = { counter, isOpen, readCounter: counter, recordTimeMs, registers, trustedTimeMs }
  const state = isOpen && beginMs !== undefined ? { beginMs, ...closed } : closed
  const findings = findingsIn((it) => own[it] ?? applies[it as keyof typeof applies])
  return { findings, gap, interrupts, state }
}

function linkOf(readings: SignedRecord['readings'], last: SeriesState | undefined, firstCounter: number): Link {
  if (last?.isOpen !== true) return 'apart'
  const begin = readings.find(isBegin)
  if (begin !== undefined && (last.beginMs === undefined || last.beginMs === signedMs(begin))) return 'repeats'
  return firstCounter <= (last.readCounter ?? last.counter) + 1 ? 'continues' : 'apart'
}
