import { utf8 } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { NodeBuffer } from '../../base/node-buffer.ts'
import { refusePersonalData } from '../../metrology/formats/personal-data.ts'
import { keyedNonce, NONCE_BYTES, withSortedKeys } from '../../protocol/codec/idempotency.ts'
import { argumentsText } from '../../protocol/codec/nesting.ts'
import { digestBytes, transactionDigest, transactionStatement } from '../../protocol/codec/statements.ts'
import { encodeTransaction, encodeTransactionBody } from '../../protocol/codec/transaction.ts'
import type { Authentication, Digest, TimeMs } from '../../protocol/types/index.ts'
import type { ClientSigner } from '../keys.ts'
import { signWith } from '../sign-with.ts'

/** A client's identity: a member with its own key, or a client that its organization's replica vouches for. */
export type Identity =
  | { readonly organization: string; readonly signer: ClientSigner }
  | { readonly organization: string; readonly client: string }

/** A method call. */
export interface Call {
  readonly contract: string
  readonly method: string
  /** JSON that matches the method's schema. */
  readonly args: unknown
  /** The latest block time at which the transaction can be executed. */
  readonly validUntilMs: TimeMs
  /** Makes the encoding deterministic: equal calls get the same id, whatever the order of their arguments' keys. */
  readonly idempotencyKey?: string | undefined
  /** Allows a user id or a load profile in the arguments, which every organization then keeps for ever. */
  readonly publishPersonalData?: boolean | undefined
}

/** An encoded transaction and its id, which is used to look up its receipt. */
export interface EncodedTransaction {
  readonly id: Digest
  readonly bytes: Uint8Array
  /** The latest block time at which the transaction can be executed. */
  readonly validUntilMs: TimeMs
}

const NO_SIGNATURE = new Uint8Array(0)

/**
 * A buffer of random bytes for nonces. Each `getRandomValues` call has a high fixed cost, so one call fills 256 nonces.
 */
const supply = new Uint8Array(NONCE_BYTES * 256)
let used = supply.length

function nextNonce(): Uint8Array {
  if (used === supply.length) {
    globalThis.crypto.getRandomValues(supply)
    used = 0
  }
  used += NONCE_BYTES
  return supply.slice(used - NONCE_BYTES, used)
}

/**
 * Returns the arguments as JSON.
 * @throws EtalonError `client/bad-arguments`
 */
export function jsonOf(args: unknown): string {
  const text = argumentsText(args)
  // `JSON.stringify` turns NaN and infinities into `null`, so the full check is only needed if `null` appears.
  if (text?.includes('null') !== false && !isFiniteValue(args)) {
    throw new EtalonError('client/bad-arguments', 'the arguments contain a number that is not finite, or are undefined')
  }
  return text
}

/** Visits what `JSON.stringify` visits, because `argumentsText` has counted only those levels. */
function isFiniteValue(args: unknown): boolean {
  let holds = args !== undefined
  JSON.stringify(args, (_, value: unknown) => {
    if (typeof value === 'number' && !Number.isFinite(value)) holds = false
    return value
  })
  return holds
}

/**
 * Encodes a call, and signs it if the identity has a key. The same bytes may be submitted any number of times: to any
 * replica if they are signed, and otherwise to the replica that vouches for the client.
 * @throws EtalonError `client/bad-arguments`, `cli/personal-data`
 * @example
 * const call = { contract: 'logbook', method: 'append', args, validUntilMs: Date.now() + 45_000 }
 * const { id, bytes } = await encodeCall({ networkId, sha256 }, identity, call)
 */
export function encodeCall(
  network: { readonly networkId: Uint8Array; readonly sha256: CryptoSuite['sha256'] },
  identity: Identity,
  call: Call,
): EncodedTransaction | Promise<EncodedTransaction> {
  const json = call.idempotencyKey === undefined ? jsonOf(call.args) : withSortedKeys(jsonOf(call.args))
  if (call.publishPersonalData !== true) refusePersonalData(call, 'publishPersonalData: true')
  return encodeBytes(network, identity, call, NodeBuffer?.from(json, 'utf8') ?? utf8(json))
}

/** Like `encodeCall`, for arguments that are already encoded. They are copied before it returns. */
export function encodeBytes(
  network: Parameters<typeof encodeCall>[0],
  identity: Identity,
  call: Omit<Call, 'args'>,
  args: Uint8Array,
): EncodedTransaction | Promise<EncodedTransaction> {
  const authentication: Authentication =
    'signer' in identity
      ? { mode: 'signed', keyType: identity.signer.keyType, publicKey: identity.signer.publicKey }
      : { mode: 'vouched', client: identity.client }
  const { idempotencyKey: key } = call
  const body = encodeTransactionBody(network.networkId, {
    organization: identity.organization,
    authentication,
    contract: call.contract,
    method: call.method,
    args,
    validUntilMs: call.validUntilMs,
    nonce:
      key === undefined ? nextNonce() : keyedNonce(network.sha256, 'signer' in identity ? '' : identity.client, key),
  })
  const id = transactionDigest(network.sha256, network.networkId, body)
  const sealed = (signature: Uint8Array): EncodedTransaction => ({
    id,
    bytes: encodeTransaction(body, signature),
    validUntilMs: call.validUntilMs,
  })
  if (!('signer' in identity)) return sealed(NO_SIGNATURE)
  const signature = signWith(identity.signer, transactionStatement(digestBytes(id)))
  return signature instanceof Promise ? signature.then(sealed) : sealed(signature)
}
