import { fromHex, toHex } from '../../base/bytes.ts'
import {
  type Authentication,
  type Batch,
  type Digest,
  type KeyType,
  type LanePlace,
  LIMITS,
  type Transaction,
} from '../types/index.ts'
import { ExactReader, type Layout } from './exact.ts'
import { nestInPlace } from './nested.ts'
import { batchDigest, isCount, type Sha256, transactionDigest, transactionDigests } from './statements.ts'
import { decodeWire, encodeWire, encodeWithRoom, unpinned, wire } from './wire.ts'

/** The properties of the network that decoding needs. */
export interface CodecContext {
  /** The network id, 32 bytes. */
  readonly networkId: Uint8Array
  readonly sha256: Sha256
}

type TransactionCode = `transaction/${'malformed' | 'too-large' | 'wrong-network' | 'bad-signature'}`
type RefusedCode = TransactionCode | `batch/${'malformed' | 'too-large' | 'omitted'}`

/** Why external bytes were rejected: a stable code and a human-readable detail. */
export interface Refused<Code extends RefusedCode = RefusedCode> {
  readonly refused: Code
  readonly detail: string
}

const refuse = <Code extends RefusedCode>(refused: Code, detail: string): Refused<Code> => ({ refused, detail })

export const isRefused = (value: object): value is Refused => 'refused' in value

export interface TransactionFields {
  readonly organization: string
  readonly authentication: Authentication
  readonly contract: string
  readonly method: string
  readonly args: Uint8Array
  readonly validUntilMs: number
  readonly nonce: Uint8Array
}

const KEY_TYPES: Readonly<Record<KeyType, number>> = { ed25519: 1, p256: 2 }
const KEY_LENGTHS: Readonly<Record<KeyType, number>> = { ed25519: 32, p256: 33 }
/** Field types and numbers for `ExactReader`. They must match etalon.proto. */
export const TRANSACTION_BODY: Layout = [
  ...(['fixed32', 'bytes', 'bytes', 'uint32', 'bytes'] as const),
  ...(['bytes', 'bytes', 'bytes', 'uint64', 'bytes'] as const),
]
const BODY = {
  network: 1,
  organization: 2,
  client: 3,
  keyType: 4,
  publicKey: 5,
  contract: 6,
  method: 7,
  args: 8,
  validUntilMs: 9,
  nonce: 10,
} as const
const TRANSACTION = { body: 1, signature: 2 } as const
const BATCH = { body: 1, view: 2, signature: 3 } as const

const bodyReader = new ExactReader(TRANSACTION_BODY)
const transactionReader = new ExactReader(['bytes', 'bytes'])
const batchReader = new ExactReader(['bytes', 'uint32', 'bytes'])

const NAME = /^[a-z0-9][a-z0-9._-]*$/

/** First four bytes of the network id, which every transaction carries. */
export function networkPrefix(networkId: Uint8Array): number {
  let prefix = 0
  for (let i = 0; i < 4; i++) prefix = (prefix << 8) | (networkId[i] as number)
  return prefix >>> 0
}

export function encodeTransactionBody(networkId: Uint8Array, fields: TransactionFields): Uint8Array {
  const { authentication } = fields
  const isSigned = authentication.mode === 'signed'
  return encodeWithRoom(wire.TransactionBody, {
    network: networkPrefix(networkId),
    organization: fields.organization,
    client: isSigned ? null : authentication.client,
    keyType: isSigned ? KEY_TYPES[authentication.keyType] : null,
    publicKey: isSigned ? (fromHex(authentication.publicKey) ?? null) : null,
    contract: fields.contract,
    method: fields.method,
    args: fields.args,
    validUntilMs: fields.validUntilMs,
    nonce: fields.nonce,
  })
}

export function encodeTransaction(body: Uint8Array, signature: Uint8Array): Uint8Array {
  const nested = nestInPlace(TRANSACTION.body, body, () => encodeWire(wire.Transaction, { signature }))
  return nested ?? encodeWire(wire.Transaction, { body, signature })
}

/**
 * Formats a size error. It includes advice, because refusals delivered over a channel or to a callback have no remedy
 * field.
 */
const excess = (subject: string, bytes: number, bytesMax: number): string =>
  `${subject} ${bytes} bytes, and the limit is ${bytesMax}; split the call, or send a hash of large data instead`

/** Returns the refusal of an encoded transaction that is too large. */
export function oversized({ length }: Uint8Array): Refused<'transaction/too-large'> | undefined {
  if (length <= LIMITS.transactionBytesMax) return undefined
  const detail = `${excess('the transaction has', length, LIMITS.transactionBytesMax)}. Arguments may have ${LIMITS.argsBytesMax} bytes`
  return refuse('transaction/too-large', detail)
}

export type Decoded = Transaction | Refused<TransactionCode>

/** Decodes a transaction and checks its bounds. Does not verify its signature. */
export function decodeTransaction(context: CodecContext, bytes: Uint8Array): Decoded {
  const envelope = readEnvelope(bytes)
  return readTransaction(context, envelope, transactionDigest(context.sha256, context.networkId, envelope.body))
}

/**
 * Decodes many transactions. It is faster than calling `decodeTransaction` for each, because their ids are computed in
 * one batch.
 */
export function decodeTransactions(context: CodecContext, encoded: readonly Uint8Array[]): Decoded[] {
  if (encoded.length === 1) return [decodeTransaction(context, encoded[0] as Uint8Array)]
  const envelopes = encoded.map(readEnvelope)
  const bodies = envelopes.map(({ body }) => body)
  const ids = transactionDigests(context.sha256, context.networkId, bodies)
  return envelopes.map((envelope, i) => readTransaction(context, envelope, ids[i] as Digest))
}

/** A transaction's outer message. The body and signature are empty if it could not be decoded. */
interface Envelope {
  readonly bytes: Uint8Array
  /** The part that the id covers. */
  readonly body: Uint8Array
  readonly signature: Uint8Array
  readonly refusal?: Refused<TransactionCode>
}

const EMPTY = new Uint8Array(0)

function readEnvelope(bytes: Uint8Array): Envelope {
  const refusal = oversized(bytes) ?? (transactionReader.read(bytes) ? undefined : inexact())
  if (refusal !== undefined) return { bytes, body: EMPTY, signature: EMPTY, refusal }
  const body = transactionReader.bytes(TRANSACTION.body)
  return { bytes, body, signature: transactionReader.bytes(TRANSACTION.signature) }
}

function readTransaction(context: CodecContext, { bytes, body, signature, refusal }: Envelope, id: Digest): Decoded {
  if (refusal !== undefined) return refusal
  if (!bodyReader.read(body)) return inexact()
  const organization = bodyReader.text(BODY.organization)
  const client = bodyReader.text(BODY.client)
  const contract = bodyReader.text(BODY.contract)
  const method = bodyReader.text(BODY.method)
  if (organization === undefined || client === undefined || contract === undefined || method === undefined)
    return inexact()
  if (bodyReader.fixed32(BODY.network) !== networkPrefix(context.networkId)) {
    return refuse('transaction/wrong-network', 'made for another network: check the genesis file of the client')
  }
  const authentication = authenticationOf(
    bodyReader.number(BODY.keyType),
    bodyReader.bytes(BODY.publicKey),
    client,
    signature,
  )
  if ('refused' in authentication) return authentication
  const args = bodyReader.bytes(BODY.args)
  const validUntilMs = bodyReader.number(BODY.validUntilMs)
  const nonceLength = bodyReader.length(BODY.nonce)
  const transaction = { id, organization, authentication, contract, method, args, validUntilMs, bytes, signature }
  const problem = fieldProblem(transaction, nonceLength)
  return problem === undefined ? transaction : refuse('transaction/malformed', problem)
}

/** Reads a transaction's nonce, which decoding leaves out because execution does not need it. */
export function nonceOf({ bytes }: Transaction): Uint8Array {
  bodyReader.read(readEnvelope(bytes).body)
  return bodyReader.bytes(BODY.nonce)
}

const inexact = (): Refused<TransactionCode> =>
  refuse('transaction/malformed', 'not a canonically encoded protobuf message; encode it with the SDK')

function authenticationOf(
  keyNumber: number,
  publicKey: Uint8Array,
  client: string,
  signature: Uint8Array,
): Authentication | Refused<TransactionCode> {
  if (keyNumber === 0) {
    if (signature.length !== 0 || publicKey.length !== 0) {
      return refuse('transaction/malformed', 'a vouched transaction must not have a key or a signature')
    }
    if (!isName(client)) return refuse('transaction/malformed', nameProblem('client', client))
    return { mode: 'vouched', client }
  }
  const keyType = keyNumber === 1 ? 'ed25519' : keyNumber === 2 ? 'p256' : undefined
  if (keyType === undefined) return refuse('transaction/malformed', `key type ${keyNumber} is not known`)
  if (publicKey.length !== KEY_LENGTHS[keyType]) {
    return refuse('transaction/malformed', `a public key of type ${keyType} has ${KEY_LENGTHS[keyType]} bytes`)
  }
  if (signature.length !== 64) return refuse('transaction/bad-signature', 'a signature has 64 bytes')
  if (client !== '') return refuse('transaction/malformed', 'a signed transaction must not name a client')
  return { mode: 'signed', keyType, publicKey: toHex(publicKey) }
}

/** Returns whether a name is valid. Names must be short and plain, so that they can be used in state keys and URLs. */
export const isName = (text: string): boolean => text.length <= LIMITS.nameLengthMax && NAME.test(text)

function nameProblem(field: string, { length }: string): string {
  if (length <= LIMITS.nameLengthMax) return `${field}: not a name`
  return `${field}: the name has ${length} characters, and the limit is ${LIMITS.nameLengthMax}`
}

function fieldProblem(transaction: Transaction, nonceLength: number): string | undefined {
  const { organization, contract, method, args, validUntilMs } = transaction
  if (!isName(organization)) return nameProblem('organization', organization)
  if (!isName(contract)) return nameProblem('contract', contract)
  if (method.length === 0 || method.length > LIMITS.nameLengthMax) return nameProblem('method', method)
  if (args.length > LIMITS.argsBytesMax) return excess('the arguments have', args.length, LIMITS.argsBytesMax)
  if (!isCount(validUntilMs)) return 'validUntilMs: not a time in ms'
  if (nonceLength < LIMITS.nonceBytesMin || nonceLength > LIMITS.nonceBytesMax) {
    return `nonce: ${LIMITS.nonceBytesMin} to ${LIMITS.nonceBytesMax} bytes`
  }
  return undefined
}

export function encodeBatchBody(
  lane: number,
  { incarnation, number }: LanePlace,
  transactions: readonly Uint8Array[],
): Uint8Array {
  return encodeWithRoom(wire.BatchBody, { lane, incarnation, number, transactions: transactions as Uint8Array[] })
}

export function encodeBatch(body: Uint8Array, view: number, signature: Uint8Array): Uint8Array {
  const nested = nestInPlace(BATCH.body, body, () => encodeWire(wire.Batch, { view, signature }))
  return nested ?? encodeWire(wire.Batch, { body, view, signature })
}

/** A decoded batch with the data needed to verify its author's signature. */
export interface CarriedBatch {
  readonly batch: Batch
  readonly view: number
  readonly signature: Uint8Array
}

/** Decodes a batch with all its transactions and checks their bounds. Does not verify signatures. */
export function decodeBatch(context: CodecContext, encoded: Uint8Array): CarriedBatch | Refused {
  if (encoded.length > LIMITS.batchBytesMax) return refuse('batch/too-large', `${encoded.length} bytes`)
  const bytes = unpinned(encoded)
  // Require the canonical wrapper. The digest covers only the body, yet all voters must agree on the batch's total size
  // (rule N1).
  const signed = batchReader.read(bytes) ? batchReader.bytes(BATCH.body) : undefined
  const body = signed && decodeWire(wire.BatchBody, signed)
  if (signed === undefined || body === undefined) return refuse('batch/malformed', 'not a valid protobuf message')
  const view = batchReader.number(BATCH.view)
  const signature = batchReader.bytes(BATCH.signature)
  const { lane, incarnation, number } = body
  if (!isCount(incarnation) || !isCount(number) || number === 0) return refuse('batch/malformed', 'place in the lane')
  if (signature.length !== 64) return refuse('batch/malformed', 'signature')
  const { length } = body.transactions
  if (length === 0 || length > LIMITS.batchTransactionsMax) {
    return refuse('batch/malformed', `${length} transactions; 1 to ${LIMITS.batchTransactionsMax}`)
  }
  const transactions: Transaction[] = []
  for (const transaction of decodeTransactions(context, body.transactions)) {
    if ('refused' in transaction) return transaction
    transactions.push(transaction)
  }
  const digest = batchDigest(context.sha256, context.networkId, signed)
  return { batch: { digest, lane, incarnation, number, transactions, bytes }, view, signature }
}
