import { createHash } from 'node:crypto'
import { nativeSuite } from '../../../base/crypto/native.js'
import { readCorrectedRecord } from '../../../client/corrected-record.js'
import { fleetLeaf } from '../../../client/fleet-batch.js'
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
import { type Accepted, type Delivery, idPrefix, KEYS, type Key, type Mode, type Reason } from '../store/rows.js'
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
  /** The rows of the directory on which it rests, in JSON. */
  readonly basis: readonly (readonly [key: string, value: string | null])[]
}

/** `objected`: the record under each key that signed it and is not entitled now. It may have been accepted earlier. */
export type Judgement = (Approved | Refused) & { readonly objected: readonly Accepted[] }

export interface Judged extends Pick<Delivery, 'source' | 'ticket' | 'again'> {
  /** In the order of `unpack`. */
  readonly records: readonly Judgement[]
}

type Row = string | undefined

/** Yields sets of keys, and is resumed with their rows. @returns for each row of the queue its deliveries */
export function* judgeAll(
  judging: Judging,
): Generator<readonly string[], readonly (readonly Judged[])[], readonly Row[]> {
  const known = new Map<string, Row>()
  let open: { key: string; steps: ReturnType<typeof judge>; records: Judgement[]; index: number }[] = []
  const judged = judging.rows.map((row) =>
    (JSON.parse(row) as readonly Delivery[]).map((delivery) => {
      const records: Judgement[] = []
      for (const [index, it] of unpack(delivery).entries())
        open.push({ key: '', steps: judge(judging, it), records, index })
      return { source: delivery.source, ticket: delivery.ticket, again: delivery.again, records }
    }),
  )
  for (;;) {
    open = open.filter((it) => {
      const step = it.steps.next(known.get(it.key))
      if (step.done === true) it.records[it.index] = step.value
      else it.key = step.value
      return step.done !== true
    })
    if (open.length === 0) return judged
    const keys = [...new Set(open.map(({ key }) => key))].filter((key) => !known.has(key))
    for (const [index, row] of (keys.length > 0 ? yield keys : []).entries()) known.set(keys[index] as string, row)
  }
}

interface Signer {
  readonly instrument: InstrumentRecord
  readonly key: InstrumentKey
  readonly signed: SignedRecord
}

function* judge(judging: Judging, { delivery, read }: Unpacked): Generator<string, Judgement, Row> {
  const objected: Accepted[] = []
  if (isProblem(read))
    return { reason: { code: 'gateway/unreadable', detail: read.problem }, awaits: [], basis: [], objected }
  const basis = new Map<string, string | null>()
  const noted = <T>(key: Key<T>, row: Row): T | undefined => {
    basis.set(key, row ?? null)
    return row === undefined ? undefined : JSON.parse(row)
  }
  const names = new Set<string>()
  const found: string[] = []
  let reason: Reason | undefined
  for (const name of namesIn(delivery, read)) {
    names.add(name)
    const byName = KEYS.name(name)
    for (const id of idIn(name) ?? noted(byName, yield byName) ?? []) {
      const byId = KEYS.instrument(id)
      const instrument = basis.has(byId) ? undefined : noted(byId, yield byId)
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
