import { concatBytes, utf8 } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import { integer, list, oneOf, record, text } from '../../base/shape.ts'
import { type Digest, type Genesis, type Height, ROLES, type ViewId } from '../types/index.ts'
import { digestBytes } from './statements.ts'

/**
 * The genesis schema and signed statements of the first release, whose ledgers have format 2. src/apps/ledger-format-2/
 * reads such a ledger. The code here is kept out of that folder, because `parseGenesis` and the light client are
 * synchronous and cannot load it on demand. The same applies to src/client/format-2.ts, which verifies format-2
 * certificates, and to src/node/storage/format-2-genesis.ts, which computes block 0.
 *
 * Only the genesis decides which protocol applies. The network id is its hash, and every certificate covers that id, so
 * no file of a later network can verify under these rules.
 */

const PROPOSAL_BOUNDS = ['proposalTransactionsMax', 'proposalBytesMax', 'proposalCostMax']

/** Returns whether a genesis document comes from the format-2 release, whose parameters have no proposal bounds. */
export function isFormat2(genesis: unknown): boolean {
  const { parameters } = (genesis ?? {}) as { readonly parameters?: unknown }
  return typeof parameters === 'object' && parameters !== null && !PROPOSAL_BOUNDS.some((name) => name in parameters)
}

const NAME = text('^[a-z0-9][a-z0-9._-]*$', 64)
const COUNT = integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })
/**
 * An unbounded string. The format-2 release limited the number of graphemes, which puts no limit on a string's length.
 */
const TEXT = text('', Number.MAX_SAFE_INTEGER)

const MEMBER = record({
  name: NAME,
  keyType: oneOf('ed25519', 'p256'),
  publicKey: text('^([0-9a-f]{64}|[0-9a-f]{66})$', 66),
  kind: oneOf('admin', 'operator', 'client'),
})

const ORGANIZATION = record({
  id: NAME,
  name: TEXT,
  roles: list(oneOf(...ROLES), 0, Number.MAX_SAFE_INTEGER),
  members: list(MEMBER, 0, 10_000),
})

const REPLICA = record({
  id: COUNT,
  organization: NAME,
  consensusKey: text('^[0-9a-f]{64}$', 64),
  peerId: TEXT,
  addresses: list(TEXT, 0, 8),
})

/**
 * Accepts every genesis that the format-2 release accepted. Later releases check keys, names and peer ids more
 * strictly.
 */
export const FORMAT_2_GENESIS = record({
  format: oneOf('etalon-genesis-1'),
  network: NAME,
  createdMs: COUNT,
  organizations: list(ORGANIZATION, 1, 1_000),
  replicas: list(REPLICA, 1, 100),
  parameters: record({
    window: integer({ minimum: 1, maximum: 64 }),
    dedupWindowMs: integer({ minimum: 1_000, maximum: 3_600_000 }),
    clockDriftMsMax: integer({ minimum: 100, maximum: 60_000 }),
    endorsements: integer({ minimum: 0, maximum: 100 }),
  }),
})

/**
 * Placeholder regency for format-2 certificates, whose PERSIST votes had none. Later protocols number regencies from 1.
 */
export const NO_REGENCY = 0

const KINDS = { accept: 3, persist: 4, batch: 8 } as const

export interface Format2Statement {
  readonly kind: keyof typeof KINDS
  readonly view: ViewId
  readonly regency: number
  readonly cid: Height
  /** Digest of the value for `accept`, of the header for `persist`, or of the batch. */
  readonly digest: Digest
}

/**
 * The bytes that a replica signed: tag, network id (32), view (u32), kind (u8), regency (u64), cid (u64), digest (32).
 */
export function format2Statement(networkId: Uint8Array, statement: Format2Statement): Uint8Array {
  const numbers = new DataView(new ArrayBuffer(21))
  numbers.setUint32(0, statement.view)
  numbers.setUint8(4, KINDS[statement.kind])
  numbers.setBigUint64(5, BigInt(statement.regency))
  numbers.setBigUint64(13, BigInt(statement.cid))
  const digest = digestBytes(statement.digest)
  return concatBytes(utf8('etalon/consensus/1'), networkId, new Uint8Array(numbers.buffer), digest)
}

/**
 * Returns the error for an attempt to continue a format-2 network.
 * @param what names the network or its ledger, and becomes the subject of the error message
 */
export function oldProtocol(what: string): EtalonError {
  const message = `${what} is from release 138621a, whose blocks were signed under another protocol; this release reads them, but cannot continue them`
  return new EtalonError('release/old-protocol', message)
}

/**
 * Rejects a format-2 genesis. Call it before running or changing a network.
 * @throws EtalonError `release/old-protocol`
 */
export function refuseFormat2(genesis: Genesis): void {
  if (isFormat2(genesis)) throw oldProtocol(`the network ${genesis.network}`)
}
