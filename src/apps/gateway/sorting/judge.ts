import { createHash } from 'node:crypto'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { mayNameUser } from '../../../metrology/formats/user.ts'
import { judgeInAllZones } from '../../../metrology/rules/pki/batch-verdict.ts'
import type { InstrumentKey, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { judgedTime, judgeKey } from '../../../metrology/rules/pki/record-verdict.ts'
import { CONTRACT_FORMATS, checkRecord, type SignedRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { chainTimeOf } from '../../bills/index.ts'
import { fleetLeaf, lastRecordedMs, readCorrectedRecord } from '../../records/index.ts'
import { idIn, idName, isNamedBy, namesIn } from '../directory/names.ts'
import { type TrackedFacts, trackedFactsOf } from '../findings.ts'
import { idPrefix, KEYS, type Key } from '../store/keys.ts'
import type { Accepted, Delivery, Mode, Reason } from '../store/rows.ts'
import { type ReadRecord, type Unpacked, unpack } from '../unpack.ts'

/**
 * The expensive part of the sorter's work, which normally runs in worker threads. It parses records, looks up their
 * instruments in the directory, and decides whether they may be anchored. It has no access to the store, and requests
 * the rows that it needs.
 */

export interface Judging {
  /** The queue rows to judge. Each is a JSON array of deliveries. */
  readonly rows: readonly string[]
  readonly mode: Mode
  /** Whether a record that names a user may be anchored in its own transaction. Otherwise it goes into a batch. */
  readonly publishPersonalData?: boolean | undefined
  /** The organization that anchors the records. */
  readonly organization: string
  readonly nowMs: TimeMs
}

/** A record that may be anchored, unless it is already in the store. */
export interface Approved {
  readonly accepted: Accepted
  readonly facts: TrackedFacts
  /** The record's leaf hash in a batch's Merkle tree, in base64. */
  readonly leaf: string
  /** Present if the record is to be anchored in its own transaction. */
  readonly single?: { readonly timeMs: TimeMs | undefined } | undefined
}

export interface Refused {
  readonly reason: Reason
  /**
   * The directory names (ids, serial numbers and keys) that the record depends on. If the directory entry for one of
   * them changes, the judgement may change too.
   */
  readonly awaits: readonly string[]
  /** The directory rows that the refusal is based on, as JSON. If one has changed, the record is judged again. */
  readonly basis: readonly (readonly [key: string, value: string | null])[]
}

/**
 * The verdict on one record. A key may have signed the record and still be rejected, for example because it was
 * revoked. `objected` holds the record's stored form for each such key. If the store accepted one of those earlier, the
 * record counts as a duplicate.
 */
export type Judgement = (Approved | Refused) & { readonly objected: readonly Accepted[] }

export interface Judged extends Pick<Delivery, 'source' | 'ticket' | 'again'> {
  /** One judgement per record, in the order in which `unpack` returns them. */
  readonly records: readonly Judgement[]
}

type Row = string | undefined

/** A judgement in progress, which is suspended whenever it needs a row. */
interface Unfinished {
  readonly steps: ReturnType<typeof judge>
  /** The key of the row that the judgement is waiting for. Empty before the first step. */
  key: string
  /** The finished judgement is stored in `records[index]`. */
  readonly records: Judgement[]
  readonly index: number
}

/**
 * Judges all records in lockstep, so that one store read serves all of them. Yields the keys that it needs, and must be
 * resumed with their rows.
 * @returns the judged deliveries of each queue row
 */
export function* judgeAll(
  judging: Judging,
): Generator<readonly string[], readonly (readonly Judged[])[], readonly Row[]> {
  const known = new Map<string, Row>()
  let unfinished: Unfinished[] = []
  const judged: Judged[][] = []
  for (const row of judging.rows) {
    const deliveries: Judged[] = []
    for (const delivery of JSON.parse(row) as readonly Delivery[]) {
      const records: Judgement[] = []
      for (const [index, it] of unpack(delivery).entries()) {
        unfinished.push({ steps: judge(judging, it), key: '', records, index })
      }
      deliveries.push({ source: delivery.source, ticket: delivery.ticket, again: delivery.again, records })
    }
    judged.push(deliveries)
  }
  for (;;) {
    const waiting: Unfinished[] = []
    for (const it of unfinished) {
      const step = it.steps.next(known.get(it.key))
      if (step.done === true) {
        it.records[it.index] = step.value
      } else {
        it.key = step.value
        waiting.push(it)
      }
    }
    unfinished = waiting
    if (unfinished.length === 0) return judged
    const keys = [...new Set(unfinished.map(({ key }) => key))].filter((key) => !known.has(key))
    if (keys.length === 0) continue
    const rows = yield keys
    for (const [index, row] of rows.entries()) known.set(keys[index] as string, row)
  }
}

interface Signer {
  readonly instrument: InstrumentRecord
  readonly key: InstrumentKey
  readonly signed: SignedRecord
}

/** Reads a row of the directory by yielding its key, and adds it to the basis of the judgement. */
function* lookUp<T>(key: Key<T>, basis: Map<string, string | null>): Generator<string, T | undefined, Row> {
  const row = yield key
  basis.set(key, row ?? null)
  return row === undefined ? undefined : JSON.parse(row)
}

function* judge(judging: Judging, { delivery, read }: Unpacked): Generator<string, Judgement, Row> {
  const objected: Accepted[] = []
  if (isProblem(read)) {
    return { reason: { code: 'gateway/unreadable', detail: read.problem }, awaits: [], basis: [], objected }
  }
  const basis = new Map<string, string | null>()
  const names = new Set<string>()
  const found: InstrumentRecord[] = []
  let reason: Reason | undefined
  for (const name of namesIn(delivery, read)) {
    names.add(name)
    const ids = idIn(name) ?? (yield* lookUp(KEYS.name(name), basis)) ?? []
    for (const id of ids) {
      const byId = KEYS.instrument(id)
      // Skip an instrument that was already tried under another name.
      if (basis.has(byId)) continue
      const instrument = yield* lookUp(byId, basis)
      if (instrument === undefined) continue
      found.push(instrument)
      // If several instruments share a name, the signature determines the right one.
      const signer = signerOf(instrument, read)
      if (signer === undefined) continue
      const accepted = acceptedOf(signer, delivery, read)
      const against = objection(judging, signer)
      if (against === undefined) return approved(accepted, signer.signed, modeOf(judging, delivery, accepted), objected)
      objected.push(accepted)
      reason ??= against
    }
  }
  const named = found.filter((record) => isNamedBy(record, names)).map(({ instrument }) => instrument)
  return {
    reason: reason ?? unsigned([...names], named),
    awaits: [...names, ...found.map(({ instrument }) => idName(instrument))],
    basis: [...basis],
    objected,
  }
}

function modeOf({ mode, publishPersonalData }: Judging, { again = mode }: Delivery, { record }: Accepted): Mode {
  return again === 'single' && publishPersonalData !== true && mayNameUser(record) ? 'batch' : again
}

const approved = (accepted: Accepted, signed: SignedRecord, mode: Mode, objected: readonly Accepted[]): Judgement => ({
  accepted,
  facts: trackedFactsOf(accepted.record, signed),
  leaf: Buffer.from(fleetLeaf(nativeSuite.sha256, accepted)).toString('base64'),
  single: mode === 'batch' ? undefined : { timeMs: signed.timeMs },
  objected,
})

/** Returns the reason for refusing a record whose signing key was not found. */
function unsigned(names: readonly string[], found: readonly string[]): Reason {
  if (found.length > 0) return { code: 'records/bad-signature', detail: `no key of ${found.join(', ')} signed it` }
  const detail =
    names.length === 0
      ? 'it states neither a serial number nor a key, and its sender named no instrument'
      : `no instrument has the ${names.join(', or the ')}`
  return { code: 'gateway/unknown-instrument', detail }
}

/** Returns the instrument's key that signed a record, or `undefined` if none did. Tries the newest key first. */
function signerOf(instrument: InstrumentRecord, { record, signed: first }: ReadRecord): Signer | undefined {
  // Parse the record again for each key only if its format is in `CONTRACT_FORMATS` and is not OCMF. In all other
  // formats, the signed bytes depend on neither the instrument nor the curve.
  const isBound = record.format !== 'ocmf' && CONTRACT_FORMATS.some((format) => format === record.format)
  for (const key of instrument.keys.toReversed()) {
    const signed = isBound ? readCorrectedRecord(key.curve, { ...record, instrument: instrument.instrument }) : first
    if (!isProblem(signed) && checkRecord(nativeSuite, key, signed) === 'good') return { instrument, key, signed }
  }
  return undefined
}

/**
 * Builds the stored form of a record. Its id hashes the signed bytes but not the signature, because anyone can turn a
 * valid ECDSA signature into a different valid one.
 */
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

/**
 * Returns the reason why a record may not be anchored under its key, or `undefined` if it may. These are the key rules
 * of `pki.anchor`, which are applied again when the proof of a batched record is verified.
 */
function objection({ organization, nowMs }: Judging, { instrument, key, signed }: Signer): Reason | undefined {
  // Use the later of the network time and the time of the instrument's newest history entry, because the network time may
  // lag behind the block that activated the key.
  const anchoredMs = Math.max(nowMs, lastRecordedMs(instrument.history))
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
