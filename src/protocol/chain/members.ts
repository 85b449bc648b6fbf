import { fromHex } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/index.ts'
import type { ReplicaId, ReplicaInfo, View } from '../types/index.ts'

/** A replica of a view with its decoded key. */
export interface Member {
  readonly info: ReplicaInfo
  /** The replica's Ed25519 public key for votes, 32 bytes. */
  readonly consensusKey: Uint8Array
}

export type Members = ReadonlyMap<ReplicaId, Member>

/** Decodes a view's consensus keys. A malformed key is replaced with zeros, which match no signature. */
export const membersOf = ({ replicas }: View): Members =>
  new Map(
    replicas.map((info) => [info.id, { info, consensusKey: fromHex(info.consensusKey, 32) ?? new Uint8Array(32) }]),
  )

/** Returns whether a member signed the statement. */
export function isSignedBy(
  suite: Pick<CryptoSuite, 'verifyEd25519'>,
  members: Members,
  replica: ReplicaId,
  statement: Uint8Array,
  signature: Uint8Array,
): boolean {
  const member = members.get(replica)
  return member !== undefined && suite.verifyEd25519(member.consensusKey, statement, signature)
}
