import { fromHex, toHex, utf8 } from '../../base/bytes.ts'
import { curvePoint } from '../../base/crypto/ecdsa.ts'
import { passesGate } from '../../base/crypto/ed25519-gate.ts'
import { type ErrorOptions, EtalonError } from '../../base/errors.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { newerFormat, refuseNewer, unknownFieldOptions } from '../../base/file-formats.ts'
import { FILE_JSON } from '../../base/file-json.ts'
import { withoutMark } from '../../base/file-text.ts'
import { jsonExcess } from '../../base/json-limits.ts'
import { dictionary, type Findings, integer, list, oneOf, optional, record, text } from '../../base/shape.ts'
import { errorMessage } from '../../base/thrown.ts'
import {
  type BlockHeader,
  CONTRACT_NAME,
  CONTRACT_VERSION,
  CONTRACT_VERSIONS_MAX,
  type Digest,
  type Genesis,
  type GenesisOrganization,
  type KeyType,
  LIMITS,
  type Member,
  type NetworkParameters,
  type ReplicaInfo,
  ROLES,
  SHOWN_NAME,
  VERSION_LENGTH_MAX,
  type View,
} from '../types/index.ts'
import { PROPOSAL_BOUND_RANGES } from '../types/proposal-bounds.ts'
import { viewHash } from './block.ts'
import { FORMAT_2_GENESIS, isFormat2 } from './format-2.ts'
import { type Sha256, taggedHash } from './statements.ts'

const NAME = text('^[a-z0-9][a-z0-9._-]*$', LIMITS.nameLengthMax)

const MEMBER = record<Member>({
  name: NAME,
  keyType: oneOf('ed25519', 'p256'),
  publicKey: text('^([0-9a-f]{64}|[0-9a-f]{66})$', 66),
  kind: oneOf('admin', 'operator', 'client'),
})

const ORGANIZATION = record<GenesisOrganization>({
  id: NAME,
  name: text(SHOWN_NAME, 200),
  roles: list(oneOf(...ROLES), 0, 100),
  members: list(MEMBER, 0, 10_000),
})

const REPLICA = record<ReplicaInfo>({
  id: integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  organization: NAME,
  consensusKey: text('^[0-9a-f]{64}$', 64),
  peerId: text('', 128),
  addresses: list(text('', 256), 0, 8),
})

const PARAMETERS = record<NetworkParameters>({
  window: integer({ minimum: 1, maximum: LIMITS.windowMax }),
  dedupWindowMs: integer({ minimum: 1_000, maximum: 3_600_000 }),
  clockDriftMsMax: integer({ minimum: 1_000, maximum: 60_000 }),
  endorsements: integer({ minimum: 0, maximum: 100 }),
  proposalTransactionsMax: integer(PROPOSAL_BOUND_RANGES.transactionsMax),
  proposalBytesMax: integer(PROPOSAL_BOUND_RANGES.bytesMax),
  proposalCostMax: integer(PROPOSAL_BOUND_RANGES.costMax),
})

const GENESIS = record<Genesis>({
  format: oneOf('etalon-genesis-1'),
  network: NAME,
  createdMs: integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  organizations: list(ORGANIZATION, 1, 1_000),
  replicas: list(REPLICA, 1, LIMITS.replicasMax),
  parameters: PARAMETERS,
  contracts: optional(
    dictionary(CONTRACT_NAME, text(CONTRACT_VERSION.source, VERSION_LENGTH_MAX), CONTRACT_VERSIONS_MAX),
  ),
})

/** Ed25519 key as an identity multihash in base58btc, as libp2p writes it. */
const PEER_ID = /^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$/

/** Parameters of a new network, unless its founders choose others. */
export const DEFAULT_PARAMETERS: Genesis['parameters'] = {
  window: 8,
  dedupWindowMs: 60_000,
  clockDriftMsMax: 5_000,
  endorsements: 1,
  proposalTransactionsMax: 2_048,
  proposalBytesMax: 2 * 1024 * 1024,
  proposalCostMax: 4_096,
}

/**
 * Longest transaction validity, as a fraction of the deduplication window. The margin allows for block time running
 * behind or ahead.
 */
const VALIDITY_PART = 0.75

/**
 * Returns how long a transaction is valid, in ms: the requested time, or less in a network with a short
 * `dedupWindowMs`.
 */
export function validityMs({ dedupWindowMs }: Genesis['parameters'], wishedMs: number): number {
  return Math.floor(Math.min(wishedMs, VALIDITY_PART * dedupWindowMs))
}

const fail = (detail: string, options?: ErrorOptions): EtalonError =>
  new EtalonError('genesis/invalid', detail, options)

/**
 * Parses a genesis document. A genesis from the format-2 release has no proposal bounds, so it can verify receipts and
 * proofs, but cannot start a replica.
 * @throws EtalonError `genesis/invalid`, `release/newer`
 * @example
 * const genesis = parseGenesis(await readFile('genesis.json', 'utf8'))
 */
export function parseGenesis(json: string): Genesis {
  const excess = jsonExcess(json, FILE_JSON)
  if (excess !== undefined) throw fail(`the genesis file has ${excess}`)
  let document: unknown
  try {
    document = parseExactJson(withoutMark(json))
  } catch (error) {
    throw fail(`the genesis file is not JSON: ${errorMessage(error)}`)
  }
  refuseNewer(newerFormat(document, 'the genesis file'))
  const found: Findings = {}
  const wrong = (isFormat2(document) ? FORMAT_2_GENESIS : GENESIS)(document, found)
  if (wrong !== undefined) throw fail(`genesis${wrong}`, found.unknownField && unknownFieldOptions('genesis/invalid'))
  const genesis = document as Genesis
  const problem = inconsistency(genesis) ?? (isFormat2(genesis) ? undefined : keyProblem(genesis))
  if (problem !== undefined) throw fail(problem)
  return genesis
}

function inconsistency(genesis: Genesis): string | undefined {
  const organizations = new Set(genesis.organizations.map(({ id }) => id))
  if (organizations.size !== genesis.organizations.length) return 'an organization stands twice'
  const keys = genesis.organizations.flatMap(({ members }) => members.map(({ publicKey }) => publicKey))
  if (new Set(keys).size !== keys.length) return 'a member key stands twice'
  let previous = -1
  for (const replica of genesis.replicas) {
    if (!organizations.has(replica.organization))
      return `replica ${replica.id} belongs to the unknown organization ${replica.organization}`
    if (replica.id <= previous) return 'replicas must be sorted by id'
    previous = replica.id
  }
  for (const field of ['organization', 'consensusKey', 'peerId'] as const) {
    const values = genesis.replicas.map((replica) => replica[field])
    if (new Set(values).size !== values.length) return `two replicas have the same ${field}`
  }
  return undefined
}

/** Validates member names, keys and peer ids. A format-2 genesis is exempt, because that release did not check them. */
function keyProblem(genesis: Genesis): string | undefined {
  for (const { id, members } of genesis.organizations) {
    const twice = members.find(({ name }, index) => members.findIndex((it) => it.name === name) !== index)
    if (twice !== undefined) return `the member ${twice.name} of ${id} occurs twice`
  }
  for (const { name, keyType, publicKey } of genesis.organizations.flatMap(({ members }) => members)) {
    if (!isKey(keyType, publicKey)) return `the key of the member ${name} is not a valid key of type ${keyType}`
  }
  for (const { id, consensusKey, peerId } of genesis.replicas) {
    if (!isKey('ed25519', consensusKey)) return `the consensus key of replica ${id} is not valid`
    if (!PEER_ID.test(peerId)) return `the peer id of replica ${id} is not valid`
  }
  return undefined
}

function isKey(keyType: KeyType, publicKey: string): boolean {
  const bytes = fromHex(publicKey) ?? new Uint8Array()
  return keyType === 'ed25519' ? bytes.length === 32 && passesGate(bytes) : curvePoint('p256', bytes) !== undefined
}

/** Serializes a value as canonical JSON, with sorted keys and no whitespace. */
export function canonicalText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalText).join(',')}]`
  if (value === null || typeof value !== 'object') return JSON.stringify(value)
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))
  return `{${fields.map(([key, field]) => `${JSON.stringify(key)}:${canonicalText(field)}`).join(',')}}`
}

/** The network id: SHA-256 over the genesis document, independent of white space and key order. */
export function networkIdOf(sha256: Sha256, genesis: Genesis): Uint8Array {
  return taggedHash(sha256, 'etalon/genesis/1', utf8(canonicalText(genesis)))
}

export const genesisView = (genesis: Genesis): View => ({ id: 0, replicas: genesis.replicas })

/** The header of height 0. Its `previous` is the network id. */
export function genesisHeader(sha256: Sha256, genesis: Genesis, stateRoot: Digest, contracts: Digest): BlockHeader {
  const nothing = toHex(sha256(new Uint8Array()))
  return {
    height: 0,
    previous: toHex(networkIdOf(sha256, genesis)),
    value: '00'.repeat(32),
    transactionRoot: nothing,
    receiptRoot: nothing,
    stateRoot,
    timeMs: genesis.createdMs,
    view: toHex(viewHash(sha256, genesisView(genesis))),
    contracts,
    transactions: 0,
  }
}
