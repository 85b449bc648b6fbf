import { createHash } from 'node:crypto'
import { readCorrectedRecord } from '../client/corrected-record.js'
import { chainTimeOf } from '../client/series/chain.js'
import { nativeSuite } from '../crypto/native.js'
import { judgeInAllZones } from '../domain/pki/batch-verdict.js'
import type { InstrumentKey, InstrumentRecord } from '../domain/pki/key-status.js'
import { judgedTime, judgeKey } from '../domain/pki/record-verdict.js'
import { CONTRACT_FORMATS, checkRecord, type SignedRecord } from '../domain/pki/signed-record.js'
import { isProblem } from '../formats/frozen/problem.js'
import type { TimeMs } from '../types/index.js'
import { idName, idsOf, namesIn } from './directory/names.js'
import { isErased } from './store/erase.js'
import { type Accepted, type Delivery, idPrefix, KEYS, type Reason } from './store/rows.js'
import { closedRecords } from './store/runs.js'
import type { Rows } from './store/store.js'
import type { ReadRecord } from './unpack.js'
import type { Watch } from './watch.js'

/** Finds the instrument of a record in the directory, and decides whether the record may be anchored. */

export type Judgement =
  | { readonly kind: 'accepted' | 'duplicate' | 'erased'; readonly accepted: Accepted; readonly signed: SignedRecord }
  /** `awaits`: names in the directory whose change may change the judgement. */
  | { readonly kind: 'refused'; readonly reason: Reason; readonly awaits: readonly string[] }

export interface Judging {
  readonly rows: Rows
  readonly watch: Watch
  /** Organization that anchors. */
  readonly organization: string
  readonly nowMs: TimeMs
}

interface Signer {
  readonly instrument: InstrumentRecord
  readonly key: InstrumentKey
  readonly signed: SignedRecord
}

export function judge(judging: Judging, delivery: Delivery, read: ReadRecord): Judgement {
  const names = new Set<string>()
  const tried = new Set<string>()
  const found: string[] = []
  let reason: Reason | undefined
  for (const name of namesIn(delivery, read)) {
    names.add(name)
    for (const id of idsOf(judging.rows, name)) {
      const instrument = tried.has(id) ? undefined : judging.rows.get(KEYS.instrument(id))
      tried.add(id)
      if (instrument === undefined) continue
      found.push(id)
      // The signature decides between instruments of the same name.
      const signer = signerOf(instrument, read)
      if (signer === undefined) continue
      const accepted = acceptedOf(signer, delivery, read)
      const { signed } = signer
      if (isErased(judging.rows, accepted)) return { kind: 'erased', accepted, signed }
      if (isStored(judging, accepted)) return { kind: 'duplicate', accepted, signed }
      const against = objection(judging, signer)
      if (against === undefined) return { kind: 'accepted', accepted, signed }
      reason ??= against
    }
  }
  return { kind: 'refused', reason: reason ?? unsigned([...names], found), awaits: [...names, ...found.map(idName)] }
}

function isStored({ rows, watch }: Judging, accepted: Accepted): boolean {
  const { id, instrument, counter, isClosed } = accepted
  // Most records have a counter that is new, and need no lookup.
  if (counter !== null && !watch.hasSeen(accepted, counter)) return false
  if (rows.get(KEYS.record(id)) !== undefined) return true
  if (counter === null || isClosed === true) return false
  for (const it of closedRecords(rows, instrument, counter)) if (it.id === id) return true
  return false
}

function unsigned(names: readonly string[], found: readonly string[]): Reason {
  if (found.length > 0) return { code: 'records/bad-signature', detail: `no key of ${found.join(', ')} signed it` }
  const detail =
    names.length === 0
      ? 'it states neither a serial number nor a key, and its sender named no instrument'
      : `no instrument has the ${names.join(', or the ')}`
  return { code: 'gateway/unknown-instrument', detail }
}

/** Returns the key of an instrument that signed a record. Tries the newest one first. */
function signerOf(instrument: InstrumentRecord, { record, signed: first }: ReadRecord): Signer | undefined {
  // What the other formats sign depends neither on the id of the instrument nor on its curve.
  const isBound = record.format !== 'ocmf' && CONTRACT_FORMATS.some((format) => format === record.format)
  for (const key of instrument.keys.toReversed()) {
    const signed = isBound ? readCorrectedRecord(key.curve, { ...record, instrument: instrument.instrument }) : first
    if (!isProblem(signed) && checkRecord(nativeSuite, key, signed) === 'good') return { instrument, key, signed }
  }
  return undefined
}

/** The id covers what is signed, but not the signature: anyone can turn a signature of ECDSA into another good one. */
function acceptedOf(signer: Signer, { source, receivedMs, isClosed }: Delivery, { record }: ReadRecord): Accepted {
  const { instrument } = signer.instrument
  const { seals, stream, counter = null } = signer.signed
  const key = signer.key.number
  const content = createHash('sha256').update(`${key} ${seals.map(({ bytes }) => bytes.length)} `)
  for (const { bytes } of seals) content.update(bytes)
  const id = idPrefix(instrument, counter) + content.digest('hex').slice(0, 32)
  return {
    id,
    instrument,
    key,
    stream,
    counter,
    timeMs: chainTimeOf(signer.signed),
    source,
    receivedMs,
    record,
    isClosed,
  }
}

/** Applies the rules of `pki.anchor` on keys, which the proof of a record in a batch applies again. */
function objection({ organization, nowMs }: Judging, { instrument, key, signed }: Signer): Reason | undefined {
  // The clocks of the replicas may be behind that of the block which activated the key.
  const anchoredMs = Math.max(nowMs, instrument.history.at(-1)?.timeMs ?? 0)
  const legal = judgeKey(instrument, key, { timeMs: judgedTime(signed) ?? anchoredMs, anchoredMs })
  const { verdict, status } = judgeInAllZones(instrument, { key, signed, legal }, anchoredMs)
  if (verdict === 'not-entitled') {
    const when = legal.timeMs === anchoredMs || status === 'revoked' ? '' : ' at the time of the record'
    const why = status === 'active' ? 'may not sign measurements' : `has the status ${status}${when}`
    return { code: 'gateway/not-entitled', detail: `key ${key.number} of ${instrument.instrument} ${why}` }
  }
  if (signed.counterSigned || [instrument.organization, instrument.operator].includes(organization)) return undefined
  const detail = `${instrument.operator} operates ${instrument.instrument}, and the counter is not signed`
  return { code: 'pki/not-operator', detail }
}
