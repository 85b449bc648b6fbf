import { describe, expect, it } from 'vitest'
import { concatBytes } from '../../../src/base/bytes.ts'
import { DEFAULT_LIMITS } from '../../../src/p2p/limits.ts'
import {
  certificateFromWire,
  decodeFinality,
  decodeHeader,
  decodeValue,
  encodeCertificate,
  makeValue,
} from '../../../src/protocol/codec/block.ts'
import {
  CHANNEL_SUBMISSIONS_MAX,
  decodeChannelRequest,
  encodeChannelRequest,
} from '../../../src/protocol/codec/channel.ts'
import { decodeEnvelope, encodeEnvelope, encodeMessageBody } from '../../../src/protocol/codec/consensus.ts'
import {
  decodeFrame,
  encodeFrame,
  FETCH_HELD_MAX,
  type FetchReply,
  type FetchRequest,
  type SnapshotReply,
  type SnapshotRequest,
} from '../../../src/protocol/codec/frame.ts'
import { ROUND_TRIP_MS_MAX } from '../../../src/protocol/codec/peer-status.ts'
import { decodeManifest, encodeManifest } from '../../../src/protocol/codec/snapshot.ts'
import {
  decodeBatch,
  decodeTransaction,
  encodeBatch,
  encodeBatchBody,
  encodeTransaction,
  encodeTransactionBody,
  type TransactionFields,
} from '../../../src/protocol/codec/transaction.ts'
import { decodeWire, encodeWire, FIELDS_MAX, wire } from '../../../src/protocol/codec/wire.ts'
import type { RoundTrip } from '../../../src/protocol/types/index.ts'
import { LIMITS } from '../../../src/protocol/types/index.ts'
import { quorumOf } from '../../../src/protocol/types/quorum.ts'
import { claimsOf } from '../../support/status-claims.ts'
import {
  CONTEXT,
  digestOf,
  encodedTransaction,
  finality,
  MESSAGES,
  NETWORK_ID,
  PROOFS,
  prepared,
  RECORD,
  STOP_DATA,
  STOP_DATA_AT_GENESIS,
  sha256,
  signed,
  TRANSACTION_FIELDS,
} from './samples.ts'

const many = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i))
const NO_SIGNATURE = new Uint8Array()

/** Refusal code of a vouched transaction with some changed fields, or `taken` if it is accepted. */
function outcome(changes: Partial<TransactionFields>, signature: Uint8Array = NO_SIGNATURE): string {
  const body = encodeTransactionBody(NETWORK_ID, { ...TRANSACTION_FIELDS.vouched, ...changes })
  const decoded = decodeTransaction(CONTEXT, encodeTransaction(body, signature))
  return 'refused' in decoded ? decoded.refused : 'taken'
}

describe('the transaction decoder', () => {
  it('limits the size of the arguments', () => {
    expect(outcome({ args: new Uint8Array(LIMITS.argsBytesMax) })).toBe('taken')
    expect(outcome({ args: new Uint8Array(LIMITS.argsBytesMax + 1) })).toBe('transaction/malformed')
  })

  it('limits the total size', () => {
    expect(outcome({ args: new Uint8Array(LIMITS.transactionBytesMax) })).toBe('transaction/too-large')
    expect(decodeTransaction(CONTEXT, new Uint8Array(LIMITS.transactionBytesMax + 1))).toMatchObject({
      refused: 'transaction/too-large',
    })
  })

  it('refuses a nonce that is too short or too long', () => {
    for (const length of [LIMITS.nonceBytesMin, LIMITS.nonceBytesMax]) {
      expect(outcome({ nonce: new Uint8Array(length) })).toBe('taken')
    }
    for (const length of [0, LIMITS.nonceBytesMin - 1, LIMITS.nonceBytesMax + 1]) {
      expect(outcome({ nonce: new Uint8Array(length) })).toBe('transaction/malformed')
    }
  })

  it.each(['organization', 'contract', 'client'] as const)(
    'restricts the length and characters of the %s name',
    (field) => {
      const named = (name: string) =>
        outcome(field === 'client' ? { authentication: { mode: 'vouched', client: name } } : { [field]: name })
      for (const name of ['a', '0', 'a'.repeat(LIMITS.nameLengthMax), 'a.b_c-d']) expect(named(name)).toBe('taken')
      for (const name of ['', 'a'.repeat(LIMITS.nameLengthMax + 1), 'A', 'a/b', '.a', '-a', 'ä', 'a b', 'a\n', '\0']) {
        expect(named(name), JSON.stringify(name)).toBe('transaction/malformed')
      }
    },
  )

  it('refuses an empty or overlong method name', () => {
    expect(outcome({ method: 'm'.repeat(LIMITS.nameLengthMax) })).toBe('taken')
    expect(outcome({ method: '' })).toBe('transaction/malformed')
    expect(outcome({ method: 'm'.repeat(LIMITS.nameLengthMax + 1) })).toBe('transaction/malformed')
  })

  it('refuses a key or signature of the wrong length, and a signature on a vouched transaction', () => {
    const { authentication } = TRANSACTION_FIELDS.ed25519
    expect(outcome({ authentication }, new Uint8Array(64))).toBe('taken')
    for (const length of [0, 63, 65]) {
      expect(outcome({ authentication }, new Uint8Array(length))).toBe('transaction/bad-signature')
    }
    for (const publicKey of ['', '00'.repeat(31), '00'.repeat(33)]) {
      const changed = { authentication: { ...authentication, publicKey } }
      expect(outcome(changed, new Uint8Array(64))).toBe('transaction/malformed')
    }
    const p256 = { authentication: { ...TRANSACTION_FIELDS.p256.authentication, publicKey: '02'.repeat(32) } }
    expect(outcome(p256, new Uint8Array(64))).toBe('transaction/malformed')
    expect(outcome({}, new Uint8Array(64))).toBe('transaction/malformed')
  })

  it('requires the expiry time to be a safe integer', () => {
    expect(outcome({ validUntilMs: Number.MAX_SAFE_INTEGER })).toBe('taken')
    expect(outcome({ validUntilMs: Number.MAX_SAFE_INTEGER + 1 })).toBe('transaction/malformed')
  })
})

describe('the batch decoder', () => {
  const batch = (transactions: readonly Uint8Array[], place = { incarnation: 1, number: 1 }) =>
    decodeBatch(CONTEXT, encodeBatch(encodeBatchBody(0, place, transactions), 0, new Uint8Array(64)))
  const small = encodedTransaction('vouched')

  it('allows 1 to 512 transactions', () => {
    expect(batch(many(LIMITS.batchTransactionsMax, () => small))).toHaveProperty('batch')
    expect(batch(many(LIMITS.batchTransactionsMax + 1, () => small))).toMatchObject({ refused: 'batch/malformed' })
    expect(batch([])).toMatchObject({ refused: 'batch/malformed' })
  })

  it('limits the size of a batch in bytes', () => {
    expect(decodeBatch(CONTEXT, new Uint8Array(LIMITS.batchBytesMax + 1))).toMatchObject({ refused: 'batch/too-large' })
    const args = new Uint8Array(LIMITS.argsBytesMax)
    const large = encodeTransaction(
      encodeTransactionBody(NETWORK_ID, { ...TRANSACTION_FIELDS.vouched, args }),
      NO_SIGNATURE,
    )
    expect(batch([large])).toHaveProperty('batch')
    expect(batch(many(11, () => large))).toMatchObject({ refused: 'batch/too-large' })
  })

  it('rejects a batch that contains an invalid transaction', () => {
    const foreign = encodeTransaction(
      encodeTransactionBody(sha256(NETWORK_ID), TRANSACTION_FIELDS.vouched),
      NO_SIGNATURE,
    )
    expect(batch([small, foreign])).toMatchObject({ refused: 'transaction/wrong-network' })
    expect(batch([small, Uint8Array.of(1)])).toMatchObject({ refused: 'transaction/malformed' })
  })

  it('requires the incarnation and the batch number to be safe integers, and the batch number to be at least 1', () => {
    const place = (incarnation: number, number: number) => batch([small], { incarnation, number })
    expect(place(0, 1)).toHaveProperty('batch')
    expect(place(Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER)).toHaveProperty('batch')
    for (const [incarnation, number] of [
      [1, 0],
      [1, Number.MAX_SAFE_INTEGER + 1],
      [Number.MAX_SAFE_INTEGER + 1, 1],
    ] as const) {
      expect(place(incarnation, number)).toMatchObject({ refused: 'batch/malformed' })
    }
  })
})

describe('the limit on fields per message', () => {
  it('is enforced during decoding, and counts nested fields', () => {
    const frame = (fields: number) =>
      encodeWire(wire.Frame, { reply: { batches: many(fields - 1, () => new Uint8Array()) } })
    expect(decodeWire(wire.Frame, frame(FIELDS_MAX.plain)) !== undefined).toBe(true)
    expect(decodeWire(wire.Frame, frame(FIELDS_MAX.plain + 1)) !== undefined).toBe(false)
  })

  it('allows the largest fetch response at the maximum view size', () => {
    const signatures = many(LIMITS.replicasMax, (i) => ({ replica: i + 1, signature: new Uint8Array(64) }))
    const certificate = { ...(RECORD.certificate ?? expect.fail()), signatures }
    const reply = { batches: [], values: [], blocks: many(LIMITS.fetchBlocksMax, () => ({ ...RECORD, certificate })) }
    expect(decodeFrame(sha256, encodeFrame({ kind: 'reply', reply }))?.kind).toBe('reply')
  })
})

describe('padding with unknown or repeated fields', () => {
  /** An unknown field, and two first values of field 1 that a later one replaces. */
  const PADDINGS = [Uint8Array.of(0x72, 2, 0, 0), Uint8Array.of(0x08, 1), Uint8Array.of(0x0a, 2, 0, 0)]
  const padded = (bytes: Uint8Array) => PADDINGS.map((padding) => concatBytes(padding, bytes))

  it.each(Object.entries(MESSAGES).filter(([, { regency }]) => regency > 0))(
    'is refused in the body and the envelope of a consensus message: %s',
    (_, message) => {
      const { bytes, signature } = signed(0, message)
      const inside = padded(encodeMessageBody(message)).map((body) =>
        encodeEnvelope(message.kind, 0, 1, body, signature),
      )
      expect([...inside, ...padded(bytes)].filter((one) => decodeEnvelope(CONTEXT, one) !== undefined)).toEqual([])
    },
  )

  it('is refused in a value, which replicas log and store', () => {
    const { bytes } = makeValue(sha256, 7, [digestOf('batch')])
    expect(padded(bytes).filter((one) => decodeValue(sha256, one) !== undefined)).toEqual([])
  })

  it('cannot stay in memory, because a decoded batch, value, header or certificate does not retain the buffer that it came from', () => {
    const inLarge = (bytes: Uint8Array) => concatBytes(bytes, new Uint8Array(1_000_000)).subarray(0, bytes.length)
    const body = encodeBatchBody(0, { incarnation: 1, number: 1 }, [encodedTransaction('vouched')])
    const carried = decodeBatch(CONTEXT, inLarge(encodeBatch(body, 0, new Uint8Array(64))))
    const kept = [
      'batch' in carried ? carried.batch.transactions[0]?.bytes : undefined,
      decodeValue(sha256, inLarge(makeValue(sha256, 7, []).bytes))?.bytes,
      decodeHeader(sha256, inLarge(RECORD.sealed.bytes))?.bytes,
      decodeFinality(inLarge(encodeCertificate(RECORD.certificate ?? expect.fail())))?.signatures[0]?.signature,
    ]
    for (const bytes of kept) expect(bytes?.buffer.byteLength).toBeLessThan(1_000)
  })

  it("N1: is refused in a batch's outer message, because all voters must agree on the batch's size", () => {
    const body = encodeWire(wire.BatchBody, { number: 1, transactions: [encodedTransaction('vouched')] })
    const bytes = encodeWire(wire.Batch, { body, signature: new Uint8Array(64) })
    expect([bytes, ...padded(bytes)].filter((one) => 'batch' in decodeBatch(CONTEXT, one))).toEqual([bytes])
  })
})

describe('the consensus message decoder', () => {
  it('rejects an envelope that is too large or has a signature of the wrong length', () => {
    const body = new Uint8Array(LIMITS.envelopeBytesMax)
    expect(decodeEnvelope(CONTEXT, encodeEnvelope('stop', 0, 0, body, new Uint8Array(64)))).toBeUndefined()
    const { bytes } = signed(0, MESSAGES.stop ?? expect.fail())
    for (const length of [0, 63, 65]) {
      const other = encodeEnvelope('stop', 0, 0, Uint8Array.of(8, 2), new Uint8Array(length))
      expect(decodeEnvelope(CONTEXT, other)).toBeUndefined()
    }
    expect(decodeEnvelope(CONTEXT, bytes)).toBeDefined()
  })

  it('rejects a value with too many batches or a duplicate batch', () => {
    const digests = (length: number) => many(length, (i) => digestOf(`${i}`))
    const decode = (names: readonly string[]) => decodeValue(sha256, makeValue(sha256, 1, names).bytes)
    expect(decode(digests(LIMITS.valueBatchesMax))).toBeDefined()
    expect(decode(digests(LIMITS.valueBatchesMax + 1))).toBeUndefined()
    expect(decode([digestOf('a'), digestOf('a')])).toBeUndefined()
  })

  it('rejects a STOP with an unknown reason or a counter that is not a safe integer', () => {
    const stop = (fields: { regency?: number; reason?: number; start?: number; number?: number }) => {
      const body = encodeWire(wire.Stop, { regency: 2, reason: 0, start: 1, number: 1, ...fields })
      return decodeEnvelope(CONTEXT, encodeEnvelope('stop', 0, 0, body, new Uint8Array(64)))?.signed.message
    }
    expect([0, 1, 2].map((reason) => (stop({ reason }) as { reason: string }).reason)).toEqual([
      ...['unserved', 'barred', 'resign'],
    ])
    expect(stop({ reason: 3 })).toBeUndefined()
    expect(stop({ regency: 0, start: 0, number: 0 })).toBeDefined()
    for (const field of ['regency', 'start', 'number']) {
      expect(stop({ [field]: Number.MAX_SAFE_INTEGER + 1 }), field).toBeUndefined()
    }
  })

  it('limits the number of locks and proofs in a STOPDATA', () => {
    const locks = (length: number) => many(length, (i) => ({ height: i + 1, regency: 1, digest: digestOf(`${i}`) }))
    const stopData = (length: number) =>
      decodeEnvelope(CONTEXT, signed(0, { ...STOP_DATA, locks: locks(length) }).bytes)
    expect(stopData(LIMITS.windowMax)).toBeDefined()
    expect(stopData(LIMITS.windowMax + 1)).toBeUndefined()
    const proven = (length: number) =>
      decodeEnvelope(
        CONTEXT,
        signed(
          0,
          STOP_DATA,
          many(length, (i) => prepared(i + 1, 1, digestOf('value'))),
        ).bytes,
      )
    expect(proven(LIMITS.windowMax + 1)?.signed.proofs).toHaveLength(LIMITS.windowMax + 1)
    expect(proven(LIMITS.windowMax + 2)).toBeUndefined()
    for (const message of Object.values(MESSAGES)) {
      const decoded = decodeEnvelope(CONTEXT, signed(0, message, PROOFS).bytes)
      expect(decoded === undefined, message.kind).toBe(message.kind !== 'stop-data')
    }
  })

  it('limits the number of signers in a certificate', () => {
    const one = finality(1, 1, digestOf('value'), digestOf('header'))
    const signatures = (length: number) => many(length, (replica) => ({ replica, signature: new Uint8Array(64) }))
    const decode = (length: number) => decodeFinality(encodeCertificate({ ...one, signatures: signatures(length) }))
    expect(decode(LIMITS.replicasMax)).toBeDefined()
    expect(decode(LIMITS.replicasMax + 1)).toBeUndefined()
  })

  it('requires a header in an ACCEPT certificate, forbids one in a WRITE certificate, and rejects other kinds', () => {
    const decode = (fields: { kind: number; header?: Uint8Array }) =>
      certificateFromWire(
        decodeWire(
          wire.Certificate,
          encodeWire(wire.Certificate, { cid: 1, regency: 1, digest: new Uint8Array(32), ...fields }),
        ),
      )
    const header = new Uint8Array(32)
    expect([decode({ kind: 2 })?.kind, decode({ kind: 3, header })?.kind]).toEqual(['write', 'accept'])
    for (const wrong of [
      { kind: 2, header },
      { kind: 3 },
      { kind: 3, header: new Uint8Array(31) },
      { kind: 4, header },
    ]) {
      expect(decode(wrong), JSON.stringify(wrong)).toBeUndefined()
    }
  })

  it('limits the number of STOPDATA messages and proofs in a SYNC', () => {
    const stopData = signed(0, STOP_DATA_AT_GENESIS)
    const sync = (nested: number, proofs: number) => {
      const message = {
        kind: 'sync' as const,
        regency: 2,
        stopData: many(nested, () => stopData),
        proofs: many(proofs, (i) => prepared(i + 1, 1, digestOf('value'))),
      }
      return decodeEnvelope(CONTEXT, signed(2, message).bytes)
    }
    expect(sync(LIMITS.replicasMax, LIMITS.windowMax + 1)).toBeDefined()
    expect(sync(LIMITS.replicasMax + 1, 0)).toBeUndefined()
    expect(sync(1, LIMITS.windowMax + 2)).toBeUndefined()
  })

  it('R6: accepts the largest possible SYNC at the maximum view size and window', () => {
    const { replicasMax, windowMax } = LIMITS
    const large = Number.MAX_SAFE_INTEGER - windowMax - 1
    const digest = digestOf('value')
    const ids = many(replicasMax, (i) => 2 ** 32 - replicasMax + i)
    // A Byzantine replica may attach certificates with more signers than a quorum.
    const signatures = ids.map((replica) => ({ replica, signature: new Uint8Array(64) }))
    const locks = many(windowMax, (i) => ({ height: large + 1 + i, regency: large, digest }))
    const base = { height: large, regency: large, digest, header: digest }
    const one = signed(0, { kind: 'stop-data', regency: large + 1, base, locks })
    const certificates = [
      finality(large, large, digest, digest),
      ...locks.map(({ height }) => prepared(height, large, digest)),
    ]
    const { bytes } = signed(2, {
      kind: 'sync',
      regency: large + 1,
      stopData: many(quorumOf(replicasMax).stopData, () => one),
      proofs: certificates.map((certificate) => ({ ...certificate, signatures })),
    })
    expect(bytes.length).toBeLessThan(LIMITS.envelopeBytesMax)
    expect(decodeEnvelope(CONTEXT, bytes)).toBeDefined()
    expect(encodeFrame({ kind: 'envelope', bytes }).length).toBeLessThan(DEFAULT_LIMITS.frameBytesMax.consensus)
  })

  it('rejects a SYNC that nests another SYNC, a WRITE, or a STOPDATA with proofs', () => {
    const sync = signed(2, { kind: 'sync', regency: 2, stopData: [], proofs: [] })
    const write = signed(2, { kind: 'write', height: 1, regency: 2, digest: digestOf('value') })
    // Bytes that the encoder would omit.
    const { proofs: _, ...proven } = signed(2, STOP_DATA, PROOFS)
    for (const nested of [sync, write, proven]) {
      const outer = signed(2, { kind: 'sync', regency: 2, stopData: [nested as never], proofs: [] })
      expect(decodeEnvelope(CONTEXT, outer.bytes)).toBeUndefined()
    }
  })

  it('requires a regency in every vote, requires a header in an ACCEPT, and forbids a header in a WRITE', () => {
    const digest = digestOf('value')
    const header = digestOf('header')
    const accept = signed(0, { kind: 'accept', height: 1, regency: 1, digest, header })
    const write = signed(0, { kind: 'write', height: 1, regency: 1, digest })
    for (const { bytes } of [accept, write]) expect(decodeEnvelope(CONTEXT, bytes)).toBeDefined()
    for (const message of [
      { ...accept.message, regency: 0 },
      { ...write.message, regency: 0 },
    ]) {
      expect(decodeEnvelope(CONTEXT, signed(0, message).bytes)).toBeUndefined()
    }
    const body = (kind: 'write' | 'accept', carried: { bytes: Uint8Array }) => {
      const { body } = decodeWire(wire.Envelope, carried.bytes) ?? expect.fail()
      return decodeEnvelope(CONTEXT, encodeEnvelope(kind, 0, 1, body, new Uint8Array(64)))
    }
    expect([body('write', accept), body('accept', write)]).toEqual([undefined, undefined])
  })
})

describe('the frame and channel decoders', () => {
  it('limit the number of digests in a fetch request', () => {
    const fetch = (request: Partial<FetchRequest>) =>
      decodeFrame(
        sha256,
        encodeFrame({
          kind: 'fetch',
          request: { ...{ batches: [], values: [], held: [] }, ...{ fromHeight: 0, toHeight: 0 }, ...request },
        }),
      )
    const { fetchItemsMax } = LIMITS
    for (const [field, max] of Object.entries({
      batches: fetchItemsMax,
      values: fetchItemsMax,
      held: FETCH_HELD_MAX,
    })) {
      expect(fetch({ [field]: many(max, (i) => digestOf(`${i}`)) })).toBeDefined()
      expect(fetch({ [field]: many(max + 1, (i) => digestOf(`${i}`)) })).toBeUndefined()
    }
  })

  it('limit the number of batches, values and blocks in a fetch response', () => {
    const reply = (part: Partial<FetchReply>) =>
      decodeFrame(sha256, encodeFrame({ kind: 'reply', reply: { batches: [], values: [], blocks: [], ...part } }))
    for (const field of ['batches', 'values'] as const) {
      expect(reply({ [field]: many(LIMITS.fetchItemsMax, () => Uint8Array.of(1)) })).toBeDefined()
      expect(reply({ [field]: many(LIMITS.fetchItemsMax + 1, () => Uint8Array.of(1)) })).toBeUndefined()
    }
    expect(reply({ blocks: many(LIMITS.fetchBlocksMax, () => RECORD) })).toBeDefined()
    expect(reply({ blocks: many(LIMITS.fetchBlocksMax + 1, () => RECORD) })).toBeUndefined()
  })

  it('limit the length of the lists in `installation`, `status` and `told` frames', () => {
    const installation = (length: number) =>
      decodeFrame(sha256, encodeFrame({ kind: 'installation', stops: many(length, () => Uint8Array.of(1)) }))
    expect(installation(LIMITS.replicasMax)).toBeDefined()
    expect(installation(LIMITS.replicasMax + 1)).toBeUndefined()
    const status = (
      length: number,
      number = 1,
      twins = 0,
      roundTrips: readonly RoundTrip[] = [],
      witnessed = 0,
      until = 0,
    ) =>
      decodeFrame(
        sha256,
        encodeFrame({
          kind: 'status',
          status: {
            ...{ view: 0, regency: 1, requested: 1, executed: 0, final: 0, abstainsUntil: 0, awaitsSync: false },
            ...{ roundTripMs: 0, oldest: 1, snapshot: 0, instance: 0 },
            ...claimsOf(),
            twins: many(twins, (instance) => ({ replica: 0, instance })),
            roundTrips,
            witnessed: many(witnessed, (replica) => ({
              replica,
              abstention: undefined,
              abstainsUntil: until,
              diskHung: false,
            })),
            lanes: many(length, (lane) => ({ lane, incarnation: 1, number })),
          },
        }),
      )
    expect(status(LIMITS.replicasMax)).toBeDefined()
    expect(status(LIMITS.replicasMax + 1)).toBeUndefined()
    expect(status(1, Number.MAX_SAFE_INTEGER + 1)).toBeUndefined()
    expect(status(0, 1, 2 * LIMITS.replicasMax)).toBeDefined()
    expect(status(0, 1, 2 * LIMITS.replicasMax + 1)).toBeUndefined()
    expect(status(0, 1, 0, [], LIMITS.replicasMax)).toBeDefined()
    expect(status(0, 1, 0, [], LIMITS.replicasMax + 1)).toBeUndefined()
    expect(status(0, 1, 0, [], 1, Number.MAX_SAFE_INTEGER + 1)).toBeUndefined()
    const measured = (length: number, ms = 1) =>
      status(
        0,
        1,
        0,
        many(length, (replica) => ({ replica, ms })),
      )
    expect(measured(LIMITS.replicasMax, ROUND_TRIP_MS_MAX)).toBeDefined()
    expect(measured(LIMITS.replicasMax + 1)).toBeUndefined()
    expect(measured(1, ROUND_TRIP_MS_MAX + 1)).toBeUndefined()
    expect(
      status(0, 1, 0, [
        { replica: 1, ms: 1 },
        { replica: 1, ms: 2 },
      ]),
    ).toBeUndefined()
    const told = (length: number) =>
      decodeFrame(sha256, encodeFrame({ kind: 'told', view: 0, envelopes: many(length, () => Uint8Array.of(1)) }))
    expect(told(2)).toBeDefined()
    expect(told(3)).toBeUndefined()
  })

  it('limit the number of items in snapshot requests, responses and manifests', () => {
    const request = (part: Partial<SnapshotRequest>) => {
      const whole = { height: 1, manifest: false, chunks: [], fromHeight: 0, toHeight: 0, ...part }
      return decodeFrame(sha256, encodeFrame({ kind: 'snapshot-request', request: whole }))
    }
    expect(request({ chunks: many(LIMITS.fetchItemsMax, () => 'a0') })).toBeDefined()
    expect(request({ chunks: many(LIMITS.fetchItemsMax + 1, () => 'a0') })).toBeUndefined()
    expect(request({ chunks: ['0'.repeat(64)] })).toBeDefined()
    for (const chunk of ['0'.repeat(65), 'g', 'A', '/']) expect(request({ chunks: [chunk] })).toBeUndefined()
    const reply = (part: Partial<SnapshotReply>) => {
      const whole = { height: 1, manifest: new Uint8Array(), chunks: [], blocks: [], ...part }
      return decodeFrame(sha256, encodeFrame({ kind: 'snapshot-reply', reply: whole }))
    }
    for (const [field, max] of [
      ['chunks', LIMITS.fetchItemsMax],
      ['blocks', LIMITS.fetchBlocksMax],
    ] as const) {
      expect(reply({ [field]: many(max, () => Uint8Array.of(1)) })).toBeDefined()
      expect(reply({ [field]: many(max + 1, () => Uint8Array.of(1)) })).toBeUndefined()
    }
    const chunks = many(LIMITS.snapshotChunksMax + 1, (i) => ({
      path: i.toString(16).padStart(5, '0'),
      slot: new Uint8Array(32),
    }))
    const certificate = RECORD.certificate ?? expect.fail()
    const manifest = { sealed: RECORD.sealed, finality: certificate, views: new Uint8Array() }
    expect(decodeManifest(sha256, encodeManifest({ ...manifest, chunks: chunks.slice(1) }))).toBeDefined()
    expect(decodeManifest(sha256, encodeManifest({ ...manifest, chunks }))).toBeUndefined()
  })

  it('limit the number of transactions in one channel message', () => {
    const request = (length: number) =>
      decodeChannelRequest(encodeChannelRequest(many(length, (ref) => ({ ref, transaction: Uint8Array.of(1) }))))
    expect(request(CHANNEL_SUBMISSIONS_MAX)?.submissions).toHaveLength(CHANNEL_SUBMISSIONS_MAX)
    expect(request(CHANNEL_SUBMISSIONS_MAX + 1)).toBeUndefined()
  })
})
