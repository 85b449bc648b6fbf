import { HOUR_MS } from '../../../base/units.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { sessionOf } from '../../../metrology/formats/user.ts'
import { judgeInAllZones } from '../../../metrology/rules/pki/batch-verdict.ts'
import type { InstrumentKey, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { keyOf } from '../../../metrology/rules/pki/key-status.ts'
import { isVerificationOver } from '../../../metrology/rules/pki/legal-life.ts'
import { judgeKey } from '../../../metrology/rules/pki/record-verdict.ts'
import type { CryptographicVerdict, SignedRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { readCorrectedRecord } from '../../records/index.ts'
import { chainTimeOf } from './chain.ts'
import type { Counted } from './counters.ts'
import { notProven } from './file.ts'
import type { SeriesFinding, SeriesFindingCode } from './findings.ts'
import type { ProvenChain, Shown } from './proof.ts'
import { atLikelyTime, beforeSuccessors, hasUncertainTime, type OffsetAt } from './uncertain-time.ts'

/** Judges each record of a series by itself. */

/** A record whose signature is to be checked, with the key that its entry names. */
export interface SignatureCheck {
  readonly key: InstrumentKey
  readonly signed: SignedRecord
}

/**
 * How long after its signed time a record may be closed before it is reported as `closed-late`. With daily closings, an
 * online meter's records take at most half as long.
 */
const LATE_MS = 48 * HOUR_MS

/**
 * Parses the disclosed records.
 * @returns `undefined` in place of a record that is unreadable, or names a key that the instrument does not have
 */
export function readShown({ keys, shown }: ProvenChain): readonly (SignatureCheck | undefined)[] {
  return shown.map(({ key: number, record, timeMs }) => {
    const key = keyOf(keys, number)
    const signed = key && readCorrectedRecord(key.curve, { ...record, instrument: keys.instrument })
    if (key === undefined || signed === undefined || isProblem(signed)) return undefined
    // An entry without a time matches any record, because a later release may be able to parse a time that the gateway
    // could not.
    if (timeMs === 0 || timeMs === chainTimeOf(signed)) return { key, signed }
    throw notProven("a record's time differs from its entry in the chain")
  })
}

/**
 * Returns the records that are valid for checking counters and computing energy, and one finding for each kind of
 * fault.
 * @param verdicts the verdicts on the signatures of the readable records, in the same order
 * @param file the end of the file's period, and the time zone that the user specified
 */
export function judgeShown(
  { keys, shown }: ProvenChain,
  read: readonly (SignatureCheck | undefined)[],
  verdicts: readonly CryptographicVerdict[],
  file: { readonly toMs: TimeMs; readonly offsetAt: OffsetAt | undefined },
): { readonly counted: readonly Counted[]; readonly findings: readonly SeriesFinding[] } {
  const counted: Counted[] = []
  const found = new Map<SeriesFindingCode, SeriesFinding>()
  const report = (code: SeriesFindingCode, { timeMs, closedMs }: Shown, more: Partial<SeriesFinding> = {}): void => {
    const known = found.get(code) ?? { code, timeMs: timeMs === 0 ? null : timeMs, ...more }
    const { count = 0, delayMs = 0, ...first } = known
    const delay = code === 'closed-late' ? { delayMs: Math.max(delayMs, closedMs - timeMs) } : {}
    found.set(code, { ...first, count: count + 1, ...delay })
  }
  let checked = 0
  for (const [index, entry] of shown.entries()) {
    const { key, signed } = read[index] ?? {}
    const verdict = signed && verdicts[checked]
    if (signed !== undefined) checked += 1
    if (key === undefined || signed === undefined || verdict !== 'good') {
      report(verdict === 'not-checked' ? verdict : 'bad-signature', entry)
      continue
    }
    const fault = faultOf(keys, { key, signed }, entry)
    if (fault !== undefined) {
      report(fault, entry)
      continue
    }
    const { counter = 0, readings, serials = [] } = signed
    let it: Counted = { ...entry, counter, signed, session: sessionOf(entry.record.format, signed) }
    if (hasUncertainTime(it)) {
      report('not-signed', entry)
      it = atLikelyTime(it, file.toMs, file.offsetAt)
    } else if (it.timeMs - it.closedMs > HOUR_MS) {
      report('time-in-future', it)
    }
    counted.push(it)
    if (it.isUndated !== true && it.closedMs - it.timeMs > LATE_MS) report('closed-late', it)
    if (isVerificationOver(keys, it.timeMs)) report('verification-expired', it)
    if (readings.some(({ errors }) => errors === 't')) report('time-flagged', it)
    const serial = serials.at(-1)
    if (serial !== undefined && keys.serial !== null && !serials.includes(keys.serial)) {
      report('serial-differs', it, { serial })
    }
  }
  const placed = counted.filter(({ uncertaintyMs }) => uncertaintyMs !== undefined).length
  const findings = [...found.values()].map((it) => (it.code === 'not-signed' && placed > 0 ? { ...it, placed } : it))
  return { counted: beforeSuccessors(counted), findings }
}

/** Returns why a record with a good signature does not count, or `undefined` if it counts. */
function faultOf(
  keys: InstrumentRecord,
  { key, signed }: SignatureCheck,
  { timeMs, closedMs }: Shown,
): SeriesFindingCode | undefined {
  const legal = judgeKey(keys, key, { timeMs: timeMs || closedMs, anchoredMs: closedMs })
  if (legal.verdict !== 'entitled') return 'not-entitled'
  // Check all time zones, because anyone could change an unsigned zone to move a record out of a suspension.
  const isAlwaysEntitled = judgeInAllZones(keys, { key, signed, legal }, closedMs).verdict === 'entitled'
  return isAlwaysEntitled && signed.counter !== undefined && signed.counterSigned ? undefined : 'not-signed'
}
