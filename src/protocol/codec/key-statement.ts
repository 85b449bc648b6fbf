import type { ReplicaId } from '../types/index.js'

/**
 * The text whose UTF-8 bytes a replica signs with the key that it announces (rule V3). An announced key is spent, so
 * without this proof a member could spend the key of any open proposal.
 */
export const keyStatement = (replica: ReplicaId, consensusKey: string): string =>
  `etalon governance key 1\n${replica}\n${consensusKey}`

/** The text whose UTF-8 bytes the first admin of an organization signs, to claim its key for that organization (rule V3). */
export const admissionStatement = (organization: string, publicKey: string): string =>
  `etalon governance admission 1\n${organization}\n${publicKey}`

/** The text whose UTF-8 bytes a key signs to become the only admin of an organization. It differs from that of an admission, which is public. */
export const takeoverStatement = (
  organization: string,
  { name, publicKey }: { readonly name: string; readonly publicKey: string },
): string => `etalon governance takeover 1\n${organization}\n${name}\n${publicKey}`
