import { isLocal } from '../../domain/pki/findings/times.js'
import type { InstrumentKey } from '../../domain/pki/key-status.js'
import { keyOf } from '../../domain/pki/key-status.js'
import { isVerificationOver } from '../../domain/pki/legal-life.js'
import { judgeKey } from '../../domain/pki/record-verdict.js'
import type { CryptographicVerdict, SignedRecord } from '../../domain/pki/signed-record.js'
import { isProblem } from '../../formats/frozen/problem.js'
import { readCorrectedRecord } from '../corrected-record.js'
import { chainTimeOf } from './chain.js'
import { notProven } from './file.js'
import { HOUR_MS, type SeriesFinding, type SeriesFindingCode } from './findings.js'
import type { ProvenChain, Shown } from './proof.js'

/** Judges each record of a series by itself. */

/** A record whose signature is to be checked, with the key that its entry names. */
export interface SignatureCheck {
  readonly key: InstrumentKey
  readonly signed: SignedRecord
}

/** A record that an entitled key has signed, with its counter and its time. */
export interface Counted extends Shown {
  readonly counter: number
  readonly signed: SignedRecord
}

/** Daily closings take every record of a meter that is online within half of this. */
const LATE_MS = 48 * HOUR_MS

/** Reads the shown records. @returns nothing for one that is unreadable, or names no key of the instrument */
export function readShown({ keys, shown }: ProvenChain): readonly (SignatureCheck | undefined)[] {
  return shown.map(({ key: number, record, timeMs }) => {
    const key = keyOf(keys, number)
    const signed = key && readCorrectedRecord(key.curve, { ...record, instrument: keys.instrument })
    if (key === undefined || signed === undefined || isProblem(signed)) return undefined
    // A later release may read a time that the gateway could not, so an entry without a time fits any record.
    if (timeMs === 0 || timeMs === chainTimeOf(signed)) return { key, signed }
    throw notProven('a record has another time than its entry in the chain')
  })
}

/**
 * Returns the records that count, and one finding for each kind of fault.
 * @param verdicts on the signatures of the readable records, in their order
 */
export function judgeShown(
  { keys, shown }: ProvenChain,
  read: readonly (SignatureCheck | undefined)[],
  verdicts: readonly CryptographicVerdict[],
): { readonly counted: readonly Counted[]; readonly findings: readonly SeriesFinding[] } {
  const counted: Counted[] = []
  const found = new Map<SeriesFindingCode, SeriesFinding>()
  const find = (code: SeriesFindingCode, { timeMs, closedMs }: Shown, more: Partial<SeriesFinding> = {}): void => {
    const known = found.get(code) ?? { code, timeMs: timeMs === 0 ? null : timeMs, ...more }
    const { count = 0, delayMs = 0, ...first } = known
    const delay = code === 'closed-late' ? { delayMs: Math.max(delayMs, closedMs - timeMs) } : {}
    found.set(code, { ...first, count: count + 1, ...delay })
  }
  let checked = 0
  for (const [index, it] of shown.entries()) {
    const { timeMs, closedMs } = it
    const { key, signed } = read[index] ?? {}
    const verdict = signed && verdicts[checked++]
    if (key === undefined || signed === undefined || verdict !== 'good') {
      find(verdict === 'not-checked' ? verdict : 'bad-signature', it)
      continue
    }
    const { counter, counterSigned, readings, serials = [] } = signed
    if (judgeKey(keys, key, { timeMs: timeMs || closedMs, anchoredMs: closedMs }).verdict !== 'entitled') {
      find('not-entitled', it)
    } else if (timeMs === 0 || counter === undefined || !counterSigned || isLocal(readings)) find('not-signed', it)
    else {
      counted.push({ ...it, counter, signed })
      if (timeMs - closedMs > HOUR_MS) find('time-in-future', it)
      if (closedMs - timeMs > LATE_MS) find('closed-late', it)
      if (isVerificationOver(keys, timeMs)) find('verification-expired', it)
      if (readings.some(({ errors }) => errors === 't')) find('time-flagged', it)
      const serial = serials.at(-1)
      if (serial !== undefined && keys.serial !== null && !serials.includes(keys.serial))
        find('serial-differs', it, { serial })
    }
  }
  return { counted, findings: [...found.values()] }
}
