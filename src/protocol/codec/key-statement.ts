import type { ReplicaId } from '../types/index.ts'

/**
 * Returns the text that a replica signs, as UTF-8, to prove that it holds the key it announces (rule V3). A key can be
 * registered only once, so without this proof a member could invalidate an open proposal by announcing the proposed key
 * as its own.
 */
export const keyStatement = (replica: ReplicaId, consensusKey: string): string =>
  `etalon governance key 1\n${replica}\n${consensusKey}`

/**
 * Returns the text that an organization's first admin signs, as UTF-8, to confirm that the key belongs to that
 * organization (rule V3).
 */
export const admissionStatement = (organization: string, publicKey: string): string =>
  `etalon governance admission 1\n${organization}\n${publicKey}`

/**
 * Returns the text that a key signs, as UTF-8, to become an organization's only admin. It differs from the admission
 * statement, whose signature is public and could otherwise be replayed.
 */
export const takeoverStatement = (
  organization: string,
  { name, publicKey }: { readonly name: string; readonly publicKey: string },
): string => `etalon governance takeover 1\n${organization}\n${name}\n${publicKey}`
