import { createHash } from 'node:crypto'
import { nativeSuite } from '../../../base/crypto/native.js'
import { readCorrectedRecord } from '../../../client/records/corrected-record.js'
import { fleetLeaf } from '../../../client/records/fleet-batch.js'
import { chainTimeOf } from '../../../client/series/chain.js'
import { isProblem } from '../../../metrology/formats/frozen/problem.js'
import { namesUser } from '../../../metrology/formats/user.js'
import { judgeInAllZones } from '../../../metrology/rules/pki/batch-verdict.js'
import type { InstrumentKey, InstrumentRecord } from '../../../metrology/rules/pki/key-status.js'
import { judgedTime, judgeKey } from '../../../metrology/rules/pki/record-verdict.js'
import { CONTRACT_FORMATS, checkRecord, type SignedRecord } from '../../../metrology/rules/pki/signed-record.js'
import type { TimeMs } from '../../../protocol/types/index.js'
import { idIn, idName, namesIn } from '../directory/names.js'
import { type TrackedFacts, trackedFactsOf } from '../findings.js'
import { idPrefix, KEYS, type Key } from '../store/keys.js'
import type { Accepted, Delivery, Mode, Reason } from '../store/rows.js'
import { type ReadRecord, type Unpacked, unpack } from '../unpack.js'

/**
 * The costly part of sorting, which runs in worker threads: reads records, finds their instruments in the directory, and
 * decides whether they may be anchored. It has no store, and asks for the rows that it needs.
 */

export interface Judging {
  /** Rows of a queue, in JSON. */
  readonly rows: readonly string[]
  readonly mode: Mode
  /** Organization that anchors. */
  readonly organization: string
  readonly nowMs: TimeMs
}

/** A record that may be anchored, unless the store has it. */
export interface Approved {
  readonly accepted: Accepted
  readonly facts: TrackedFacts
  /** Its leaf in a batch, in base64. */
  readonly leaf: string
  /** Present if it needs a transaction of its own. */
  readonly single?: { readonly timeMs: TimeMs | undefined; readonly namesUser: boolean } | undefined
}

export interface Refused {
  readonly reason: Reason
  /** Names in the directory whose change may change the judgement. */
  readonly awaits: readonly string[]
  /** The rows of the directory on which the refusal rests, in JSON. If one changes, the record is judged again. */
  readonly basis: readonly (readonly [key: string, value: string | null])[]
}

/**
 * `objected` has the record once for each key that signed it, but under which it may not be anchored now. The store may
 * have accepted it earlier under such a key, and it is then a duplicate.
 */
export type Judgement = (Approved | Refused) & { readonly objected: readonly Accepted[] }

export interface Judged extends Pick<Delivery, 'source' | 'ticket' | 'again'> {
  /** In the order of `unpack`. */
  readonly records: readonly Judgement[]
}

type Row = string | undefined

/** The judgement of one record, which pauses whenever it needs a row. */
interface Unfinished {
  readonly steps: ReturnType<typeof judge>
  /** The key of the row that it waits for. Empty before its first step. */
  key: string
  /** The judgement goes to `records[index]`. */
  readonly records: Judgement[]
  readonly index: number
}

/**
 * Judges all records side by side, so that one read of the store serves them all. Yields the keys that it needs, and is
 * resumed with their rows.
 * @returns for each row of the queue its deliveries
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
  const found: string[] = []
  let reason: Reason | undefined
  for (const name of namesIn(delivery, read)) {
    names.add(name)
    const ids = idIn(name) ?? (yield* lookUp(KEYS.name(name), basis)) ?? []
    for (const id of ids) {
      const byId = KEYS.instrument(id)
      // Another name has led to this instrument already.
      if (basis.has(byId)) continue
      const instrument = yield* lookUp(byId, basis)
      if (instrument === undefined) continue
      found.push(id)
      // The signature decides between instruments of the same name.
      const signer = signerOf(instrument, read)
      if (signer === undefined) continue
      const accepted = acceptedOf(signer, delivery, read)
      const against = objection(judging, signer)
      if (against === undefined) return approved(accepted, signer.signed, delivery.again ?? judging.mode, objected)
      objected.push(accepted)
      reason ??= against
    }
  }
  return {
    reason: reason ?? unsigned([...names], found),
    awaits: [...names, ...found.map(idName)],
    basis: [...basis],
    objected,
  }
}

const approved = (accepted: Accepted, signed: SignedRecord, mode: Mode, objected: readonly Accepted[]): Judgement => ({
  accepted,
  facts: trackedFactsOf(accepted.record, signed),
  leaf: Buffer.from(fleetLeaf(nativeSuite.sha256, accepted)).toString('base64'),
  single: mode === 'batch' ? undefined : { timeMs: signed.timeMs, namesUser: namesUser(accepted.record) },
  objected,
})

/** Returns why no key was found that signed a record. */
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
  // Only these formats must be read again for each key. What the others sign depends on neither the instrument nor its curve.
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
  // The time on which the replicas agree may be before that of the block which activated the key.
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
