import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import type { ClockState } from '../../metrology/formats/frozen/reading.ts'
import { ZONES } from '../../metrology/rules/pki/findings/times.ts'
import type { BareRecord } from '../../metrology/rules/pki/signed-record.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import { readCorrectedRecord } from './corrected-record.ts'

/** The measurement time that an instrument signed. For a record with several readings, the time of the last one. */
export interface SignedTime {
  /** Milliseconds since the Unix epoch. If `isLocal` is set, this is the instrument's local time interpreted as UTC. */
  readonly timeMs: TimeMs
  /** Whether the signature covers a local time without its zone. */
  readonly isLocal: boolean
  /** `unknown` means that the clock was not set, so the time is meaningless. */
  readonly clock: 'unknown' | 'informative' | 'relative' | 'synchronized'
}

interface AnchoredResult {
  readonly quality?: { readonly timeMs: TimeMs | null; readonly clock: ClockState }
  readonly legal?: { readonly localMs?: number }
}

/**
 * Returns the signed time from the receipt of an individually anchored record.
 * @returns `null` if the record has no signed time, or the receipt is for a batch
 * @example
 * const measuredMs = signedTimeOfReceipt(receipt)?.timeMs
 */
export function signedTimeOfReceipt({ result }: { readonly result: unknown }): SignedTime | null {
  const { quality, legal } = (result ?? {}) as AnchoredResult
  return signedTime(quality?.timeMs ?? undefined, legal?.localMs, quality?.clock)
}

/**
 * Returns the time stated in a record. It is proven only if the record's signature is good.
 * @returns `null` if the record has no signed time, or cannot be read
 * @example
 * const measuredMs = signedTimeOfRecord(readFleetRecord(light, nobleSuite, text))?.timeMs
 */
export function signedTimeOfRecord(of: {
  readonly instrument: string
  readonly record: BareRecord
}): SignedTime | null {
  // Any curve will do here, because the curve does not affect how a record's contents are parsed.
  const read = readCorrectedRecord('p256', { ...of.record, instrument: of.instrument })
  return isProblem(read) ? null : signedTime(read.timeMs, read.readings.at(-1)?.localMs, read.clock)
}

const signedTime = (timeMs?: TimeMs, localMs?: number, clock: ClockState = 'unknown'): SignedTime | null =>
  timeMs === undefined ? null : { timeMs: localMs ?? timeMs, isLocal: localMs !== undefined, clock }

/** Returns whether a record has a meaningful timestamp. */
export const isDated = (time: SignedTime | null): time is SignedTime => time !== null && time.clock !== 'unknown'

/**
 * Returns whether a time could fall within a period, inclusive at both ends. For a local time, every time zone is
 * considered.
 */
export function canBeWithin(
  { timeMs, isLocal }: SignedTime,
  { fromMs = Number.NEGATIVE_INFINITY, toMs = Number.POSITIVE_INFINITY }: Period,
): boolean {
  return timeMs - (isLocal ? ZONES.west : 0) >= fromMs && timeMs - (isLocal ? ZONES.east : 0) <= toMs
}

interface Period {
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
}
