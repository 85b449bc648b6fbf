import Type, { type Static } from 'typebox'
import { EtalonError } from '../../../base/errors.ts'
import { readDocument } from '../../../platform/json-document.ts'

/**
 * Schemas of the two JSON files in a recovery: each organization's candidate, and the statement that administrators
 * sign.
 */

const Closed = { additionalProperties: false } as const
const Hex32 = Type.String({ pattern: '^[0-9a-f]{64}$' })
const Base64 = Type.String({ pattern: '^[A-Za-z0-9+/]*={0,2}$', maxLength: 1_000_000 })
const Count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })
const ReplicaNumber = Type.Integer({ minimum: 0, maximum: 0xffff_ffff })
const Text = Type.String({ minLength: 1, maxLength: 1_024 })

const Certificate = Type.Object(
  {
    view: Count,
    regency: Count,
    signatures: Type.Array(Type.Object({ replica: ReplicaNumber, signature: Base64 }, Closed), { maxItems: 100 }),
  },
  Closed,
)

const ProvenRecord = Type.Object(
  { value: Base64, siblings: Type.Array(Type.Union([Hex32, Type.Null()]), { maxItems: 256 }) },
  Closed,
)

/** A key that may sign for its organization, with state proofs against the base block's header. */
const Administrator = Type.Object(
  {
    organization: Text,
    name: Text,
    keyType: Type.Union([Type.Literal('ed25519'), Type.Literal('p256')]),
    publicKey: Type.String({ pattern: '^[0-9a-f]{64,66}$' }),
    /** Signature of the statement in base64. Absent if this administrator has not signed. */
    signature: Type.Optional(Base64),
    key: ProvenRecord,
    standing: ProvenRecord,
  },
  Closed,
)

/** Proof of the base block: its header and certificate, and the view links from the genesis to the old view. */
const Proof = Type.Object(
  {
    header: Base64,
    certificate: Certificate,
    /** View links, in the same format as in receipt files. The light client validates them. */
    views: Type.Array(Type.Any(), { maxItems: 10_000 }),
  },
  Closed,
)

const CandidateSchema = Type.Object(
  {
    format: Type.Literal('etalon-recovery-candidate-1'),
    network: Hex32,
    replica: ReplicaNumber,
    organization: Text,
    /** A new consensus key, which is not yet part of any view. */
    consensusKey: Hex32,
    peerId: Text,
    /** Newest block of the ledger, or null if the ledger is missing or empty. */
    base: Type.Union([
      Type.Null(),
      Type.Object({ height: Count, hash: Hex32, proof: Proof, administrators: Type.Array(Administrator) }, Closed),
    ]),
  },
  Closed,
)

const StatementSchema = Type.Object(
  {
    format: Type.Literal('etalon-recovery-1'),
    /** Network id, computed from the genesis document. */
    network: Hex32,
    /** The view that the recovery ends. */
    oldView: Count,
    /** Newest block known to be certified. Blocks of the old view above it are discarded. */
    base: Type.Object({ height: Count, hash: Hex32 }, Closed),
    /** The view that orders the heights above the base. */
    newView: Type.Object(
      {
        id: Count,
        replicas: Type.Array(
          Type.Object({ id: ReplicaNumber, organization: Text, consensusKey: Hex32, peerId: Text }, Closed),
          { minItems: 1, maxItems: 100 },
        ),
      },
      Closed,
    ),
    reason: Type.String({ minLength: 1, maxLength: 1_000 }),
    /** Time at which the statement was created. */
    time: Type.String({ maxLength: 30 }),
    administrators: Type.Array(Administrator),
    proof: Proof,
  },
  Closed,
)

type Immutable<T> = T extends object ? { readonly [K in keyof T]: Immutable<T[K]> } : T

export type CandidateDocument = Immutable<Static<typeof CandidateSchema>>
export type StatementDocument = Immutable<Static<typeof StatementSchema>>
export type AdministratorDocument = Immutable<Static<typeof Administrator>>

/** @throws EtalonError `cli/unreadable`, `recovery/bad-file` */
export const readCandidate = (path: string): CandidateDocument => readDocument(path, CandidateSchema, badFile)

/** @throws EtalonError `cli/unreadable`, `recovery/bad-file` */
export const readStatement = (path: string): StatementDocument => readDocument(path, StatementSchema, badFile)

export function badFile(path: string, detail: string): EtalonError {
  return new EtalonError('recovery/bad-file', `${path}: ${detail}`)
}
