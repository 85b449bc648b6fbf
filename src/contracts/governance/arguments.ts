import { LIMITS, ROLES, SHOWN_NAME } from '../../protocol/types/index.ts'
import { PROPOSAL_BOUND_RANGES } from '../../protocol/types/proposal-bounds.ts'
import { Hash, HeightArgument, Name, PublicKey } from '../engine/argument-types.ts'
import { object, Type } from '../engine/type.ts'
import { when } from '../engine/version-table.ts'
import type { Rules } from './versions.ts'

/**
 * Maximum number of changes per proposal.
 * @limit changes. Beyond the limit: `runtime/invalid-arguments`
 */
export const CHANGES_MAX = 8
/**
 * Maximum length of the contract settings in a proposal.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const PARAMETERS_LENGTH_MAX = 16_384
/**
 * Maximum number of addresses per replica in a proposal.
 * @limit addresses. Beyond the limit: `runtime/invalid-arguments`
 */
const ADDRESSES_MAX = 2
/**
 * Maximum length of a replica address in a proposal.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
const ADDRESS_LENGTH_MAX = 128
/**
 * Maximum length of an organization's full name.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
const ORGANIZATION_NAME_LENGTH_MAX = 200
/**
 * Shortest delay between a new admin's approval and takeover.
 * @limit ms. Beyond the limit: `runtime/invalid-arguments`
 */
export const TAKEOVER_DELAY_MS_MIN = 10_000
/**
 * Longest delay between a new admin's approval and takeover.
 * @limit ms. Beyond the limit: `runtime/invalid-arguments`
 */
export const TAKEOVER_DELAY_MS_MAX = 90 * 24 * 3_600_000
/** Highest replica id that a vote can name. A genesis accepts higher ones, so `etalon init` warns of them. */
export const REPLICA_ID_MAX = 99_999_999

export const ProposalId = Type.Integer({ minimum: 0, maximum: 99_999_999 })
export const ReplicaId = Type.Integer({ minimum: 0, maximum: REPLICA_ID_MAX })
export const PeerId = Type.String({ minLength: 1, maxLength: 128, pattern: '^[A-Za-z0-9]+$' })
const Addresses = Type.Array(Type.String({ minLength: 1, maxLength: ADDRESS_LENGTH_MAX, pattern: '^/[!-~]+$' }), {
  maxItems: ADDRESSES_MAX,
})
const Contract = Type.String({ minLength: 1, maxLength: 32, pattern: '^[a-z][a-z0-9-]*$' })
const Version = Type.String({ minLength: 5, maxLength: LIMITS.nameLengthMax, pattern: '^[0-9]+\\.[0-9]+\\.[0-9]+$' })
const Roles = Type.Array(Type.Union(ROLES.map((role) => Type.Literal(role))), { maxItems: ROLES.length })

const ADMISSION = {
  kind: Type.Literal('admit'),
  organization: Name,
  name: Type.String({ minLength: 1, maxLength: ORGANIZATION_NAME_LENGTH_MAX, pattern: SHOWN_NAME }),
  roles: Roles,
  admin: object({ name: Name, ...PublicKey }),
}

/** Signature in hexadecimal. */
export const Signature = Type.String({ minLength: 128, maxLength: 128, pattern: '^[0-9a-f]{128}$' })

const ProvenAdmission = object({ ...ADMISSION, possession: Type.Optional(Signature) })

const DEPLOYMENTS_AND_TAKEOVERS = [
  object({ kind: Type.Literal('code'), contract: Contract, version: Version, code: Hash }),
  object({ kind: Type.Literal('retire'), contract: Contract }),
  object({ kind: Type.Literal('cancel-switch'), contract: Contract }),
  object({
    kind: Type.Literal('replace-admin'),
    organization: Name,
    admin: ADMISSION.admin,
    possession: Signature,
    delayMs: Type.Integer({ minimum: TAKEOVER_DELAY_MS_MIN, maximum: TAKEOVER_DELAY_MS_MAX }),
  }),
  object({ kind: Type.Literal('keep-admins'), organization: Name }),
]

/** Returns the schema of one change in a proposal. */
export function changeArgument(rules: Rules) {
  const Admission: typeof ProvenAdmission = rules.provesPossession ? ProvenAdmission : object(ADMISSION)
  return Type.Union([
    object({ kind: Type.Literal('add'), organization: Name, consensusKey: Hash, peerId: PeerId, addresses: Addresses }),
    object({ kind: Type.Literal('remove'), replica: ReplicaId }),
    object({ kind: Type.Literal('rotate'), replica: ReplicaId, consensusKey: Hash }),
    object({
      kind: Type.Literal('bounds'),
      transactionsMax: Type.Optional(Type.Integer(PROPOSAL_BOUND_RANGES.transactionsMax)),
      bytesMax: Type.Optional(Type.Integer(PROPOSAL_BOUND_RANGES.bytesMax)),
      costMax: Type.Optional(Type.Integer(PROPOSAL_BOUND_RANGES.costMax)),
    }),
    Admission,
    object({ kind: Type.Literal('expel'), organization: Name }),
    object({ kind: Type.Literal('roles'), organization: Name, roles: Roles }),
    object({
      kind: Type.Literal('parameters'),
      contract: Contract,
      values: Type.String({ minLength: 2, maxLength: PARAMETERS_LENGTH_MAX }),
    }),
    object({
      kind: Type.Literal('contract'),
      contract: Contract,
      version: Version,
      code: Hash,
      from: HeightArgument,
    }),
    ...when(rules.deploysAndTakesOver, ...DEPLOYMENTS_AND_TAKEOVERS),
  ])
}
