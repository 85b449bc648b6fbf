import { type LastKnown, QUALITY_FINDINGS, type QualityContext } from '../record-quality.ts'
import type { SignedRecord } from '../signed-record.ts'
import { outlineOf, type RecordOutline } from './outline.ts'
import { judgeRegisters, type KnownRegister, type Link } from './registers.ts'
import { judgeTime } from './times.ts'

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
export function isNew({ counter, endsCountedTransaction }: RecordOutline, last: SeriesState | undefined): boolean {
  if (counter === undefined || last === undefined || counter > last.counter) return true
  return endsCountedTransaction === true && last.isOpen && last.readCounter === counter && last.counter === counter
}

/**
 * Assesses a record on its own, and against the last valid record in the same counter stream. The finding
 * `verification-expired` needs the instrument's history, so verification.ts adds it.
 */
export const assess = (
  record: SignedRecord,
  context: QualityContext & { readonly last: SeriesState | undefined },
): Assessment => assessOutline(outlineOf(record, context), context.last, context.latestMs)

/**
 * Like `assess`, for a record whose outline is known.
 * @param latestMs the latest time that the network considers possible, or `undefined` if it is unknown
 */
export function assessOutline(
  outline: RecordOutline,
  last: SeriesState | undefined,
  latestMs: number | undefined,
): Assessment {
  const before: Omit<SeriesState, 'counter'> = last ?? NO_RECORD
  const { counter = last?.counter ?? 0, firstCounter = counter, begins, endsEarlier } = outline
  const gap = last === undefined ? 0 : Math.max(0, firstCounter - last.counter - 1)
  const link = linkOf(outline, last, firstCounter)
  const { isDecreasing, registers } = judgeRegisters(outline.registers, before.registers, link)
  const { isInFuture, isBeforeLast, times } = judgeTime(outline.time, before, latestMs)
  const isOpen = outline.leavesOpen ?? before.isOpen
  const interrupts = before.isOpen && begins !== undefined && link !== 'repeats' && !endsEarlier
  const overlaps = firstCounter !== counter && firstCounter <= (last?.counter ?? -1)
  const countsTransactions = outline.endsCountedTransaction !== undefined

  const found: RecordFinding[] = [...outline.findings]
  if (gap > 0 || counter > firstCounter + 1) found.push('counter-gap')
  if (!isNew(outline, last) || overlaps || firstCounter > counter) found.push('counter-not-new')
  if (isInFuture) found.push('time-in-future')
  if (isBeforeLast) found.push('time-backwards')
  if (isDecreasing) found.push('value-decreasing')
  if (!before.isOpen && endsEarlier) found.push('begin-missing')
  if ((interrupts && link === 'continues') || (countsTransactions && isOpen)) found.push('end-missing')
  const findings = found.length < 2 ? found : findingsIn((it) => found.includes(it))

  const beginMs = begins === undefined ? before.beginMs : begins.lastMs
  const { recordTimeMs, trustedTimeMs } = times
  const closed = { counter, isOpen, readCounter: counter, recordTimeMs, registers, trustedTimeMs }
  const state = isOpen && beginMs !== undefined ? { beginMs, ...closed } : closed
  return { findings, gap, interrupts, state }
}

function linkOf({ begins }: RecordOutline, last: SeriesState | undefined, firstCounter: number): Link {
  if (last?.isOpen !== true) return 'apart'
  if (begins !== undefined && (last.beginMs === undefined || last.beginMs === begins.firstMs)) return 'repeats'
  return firstCounter <= (last.readCounter ?? last.counter) + 1 ? 'continues' : 'apart'
}
