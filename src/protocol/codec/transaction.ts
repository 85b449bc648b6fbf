import { fromHex, toHex } from '../../base/bytes.js'
import {
  type Authentication,
  type Batch,
  type KeyType,
  type LanePlace,
  LIMITS,
  type Transaction,
} from '../types/index.js'
import type { Layout } from './exact.js'
import { batchDigest, isCount, type Sha256, transactionId } from './statements.js'
import { decodeExact, decodeWire, encodeWire, unpinned, wire } from './wire.js'

/** The properties of the network that decoding needs. */
export interface CodecContext {
  /** 32 bytes. */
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
/** Fields of the messages in etalon.proto, in order. */
const BATCH: Layout = ['bytes', 'uint32', 'bytes']
const TRANSACTION: Layout = ['bytes', 'bytes']
export const TRANSACTION_BODY: Layout = [
  ...(['fixed32', 'bytes', 'bytes', 'uint32', 'bytes'] as const),
  ...(['bytes', 'bytes', 'bytes', 'uint64', 'bytes'] as const),
]
const NAME = /^[a-z0-9][a-z0-9._-]*$/

/** First four bytes of the network id, which every transaction carries. */
export function networkPrefix(networkId: Uint8Array): number {
  return new DataView(networkId.buffer, networkId.byteOffset).getUint32(0)
}

export function encodeTransactionBody(networkId: Uint8Array, fields: TransactionFields): Uint8Array {
  const { authentication } = fields
  const isSigned = authentication.mode === 'signed'
  return encodeWire(wire.TransactionBody, {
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
  return encodeWire(wire.Transaction, { body, signature })
}

/** A refusal over a channel or in a callback has no remedy, so the detail says what helps. */
const excess = (subject: string, bytes: number, bytesMax: number): string =>
  `${subject} ${bytes} bytes, and the limit is ${bytesMax}; split the call, or send a hash of large data instead`

/** Returns the refusal of an encoded transaction that is too large. */
export function oversized({ length }: Uint8Array): Refused<'transaction/too-large'> | undefined {
  if (length <= LIMITS.transactionBytesMax) return undefined
  const detail = `${excess('the transaction has', length, LIMITS.transactionBytesMax)}. Arguments may have ${LIMITS.argsBytesMax} bytes`
  return refuse('transaction/too-large', detail)
}

/** Decodes a transaction and checks its bounds. Does not verify its signature. */
export function decodeTransaction(context: CodecContext, bytes: Uint8Array): Transaction | Refused<TransactionCode> {
  const oversize = oversized(bytes)
  if (oversize !== undefined) return oversize
  const envelope = decodeExact(wire.Transaction, TRANSACTION, bytes)
  const body = envelope === undefined ? undefined : decodeExact(wire.TransactionBody, TRANSACTION_BODY, envelope.body)
  if (envelope === undefined || body === undefined)
    return refuse('transaction/malformed', 'not a protobuf message in its only encoding; encode it with the SDK')
  if (body.network !== networkPrefix(context.networkId)) {
    return refuse('transaction/wrong-network', 'made for another network: check the genesis file of the client')
  }
  const authentication = readAuthentication(body, envelope.signature)
  if ('refused' in authentication) return authentication
  const problem = fieldProblem(body)
  if (problem !== undefined) return refuse('transaction/malformed', problem)
  return {
    id: toHex(transactionId(context.sha256, context.networkId, envelope.body)),
    organization: body.organization,
    authentication,
    contract: body.contract,
    method: body.method,
    args: body.args,
    validUntilMs: body.validUntilMs,
    bytes,
    signature: envelope.signature,
  }
}

function readAuthentication(
  body: wire.TransactionBody,
  signature: Uint8Array,
): Authentication | Refused<TransactionCode> {
  if (body.keyType === 0) {
    if (signature.length !== 0 || body.publicKey.length !== 0) {
      return refuse('transaction/malformed', 'a vouched transaction carries neither key nor signature')
    }
    if (!isName(body.client)) return refuse('transaction/malformed', nameProblem('client', body.client))
    return { mode: 'vouched', client: body.client }
  }
  const keyType = body.keyType === 1 ? 'ed25519' : body.keyType === 2 ? 'p256' : undefined
  if (keyType === undefined) return refuse('transaction/malformed', `key type ${body.keyType} is not known`)
  if (body.publicKey.length !== KEY_LENGTHS[keyType]) {
    return refuse('transaction/malformed', `a public key of type ${keyType} has ${KEY_LENGTHS[keyType]} bytes`)
  }
  if (signature.length !== 64) return refuse('transaction/bad-signature', 'a signature has 64 bytes')
  if (body.client !== '') return refuse('transaction/malformed', 'a signed transaction names no client')
  return { mode: 'signed', keyType, publicKey: toHex(body.publicKey) }
}

/** Names are short and plain, so that they can be part of state keys and addresses. */
export const isName = (text: string): boolean => text.length <= LIMITS.nameLengthMax && NAME.test(text)

function nameProblem(field: string, { length }: string): string {
  if (length <= LIMITS.nameLengthMax) return `${field}: not a name`
  return `${field}: the name has ${length} characters, and the limit is ${LIMITS.nameLengthMax}`
}

function fieldProblem(body: wire.TransactionBody): string | undefined {
  if (!isName(body.organization)) return nameProblem('organization', body.organization)
  if (!isName(body.contract)) return nameProblem('contract', body.contract)
  if (body.method.length === 0 || body.method.length > LIMITS.nameLengthMax) return nameProblem('method', body.method)
  if (body.args.length > LIMITS.argsBytesMax) return excess('the arguments have', body.args.length, LIMITS.argsBytesMax)
  if (!isCount(body.validUntilMs)) return 'validUntilMs: not a time in ms'
  if (body.nonce.length < LIMITS.nonceBytesMin || body.nonce.length > LIMITS.nonceBytesMax) {
    return `nonce: ${LIMITS.nonceBytesMin} to ${LIMITS.nonceBytesMax} bytes`
  }
  return undefined
}

export function encodeBatchBody(
  lane: number,
  { incarnation, number }: LanePlace,
  transactions: readonly Uint8Array[],
): Uint8Array {
  return encodeWire(wire.BatchBody, { lane, incarnation, number, transactions: transactions as Uint8Array[] })
}

export function encodeBatch(body: Uint8Array, view: number, signature: Uint8Array): Uint8Array {
  return encodeWire(wire.Batch, { body, view, signature })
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
  // The digest covers only the body. Voters must still agree on the size of the batch (rule N1).
  const envelope = decodeExact(wire.Batch, BATCH, bytes)
  const body = envelope === undefined ? undefined : decodeWire(wire.BatchBody, envelope.body)
  if (envelope === undefined || body === undefined) return refuse('batch/malformed', 'not a valid protobuf message')
  const { lane, incarnation, number } = body
  if (!isCount(incarnation) || !isCount(number) || number === 0) return refuse('batch/malformed', 'place in the lane')
  if (envelope.signature.length !== 64) return refuse('batch/malformed', 'signature')
  const { length } = body.transactions
  if (length === 0 || length > LIMITS.batchTransactionsMax) {
    return refuse('batch/malformed', `${length} transactions; 1 to ${LIMITS.batchTransactionsMax}`)
  }
  const transactions: Transaction[] = []
  for (const carried of body.transactions) {
    const transaction = decodeTransaction(context, carried)
    if ('refused' in transaction) return transaction
    transactions.push(transaction)
  }
  const digest = batchDigest(context.sha256, context.networkId, envelope.body)
  return {
    batch: { digest, lane, incarnation, number, transactions, bytes },
    view: envelope.view,
    signature: envelope.signature,
  }
}
