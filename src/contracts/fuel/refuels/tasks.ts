import { fromHex, utf8 } from '../../../base/bytes.ts'
import type { CryptoSuite } from '../../../base/crypto/suite.ts'
import { commitStatement, declarationStatement } from '../../../metrology/rules/fuel/statements.ts'
import { type CryptographicVerdict, checkText } from '../../../metrology/rules/pki/signed-record.ts'
import type { SigningKey } from '../../pki/model.ts'

/** The contract's tasks: signature checks that depend only on the arguments and a key. */

interface Commit {
  readonly vehicle: string
  readonly dispenser: string
  readonly sequence: number
  readonly commitment: string
  readonly signature: string
}

/** Returns whether a commitment was signed with the vehicle's key. */
export function isCommitSigned(commit: Commit, key: string, crypto: CryptoSuite): boolean {
  const text = commitStatement(commit.vehicle, commit.dispenser, commit.sequence, commit.commitment)
  const publicKey = fromHex(key, 32)
  const signature = fromHex(commit.signature, 64)
  return publicKey !== undefined && signature !== undefined && crypto.verifyEd25519(publicKey, utf8(text), signature)
}

interface Declaration {
  readonly dispenser: string
  readonly commitment: string
  readonly volumeMicrolitre: number
  readonly signature?: string | undefined
}

/** Verifies the pulser's signature on a volume declaration. */
export function judgeDeclaration(
  { dispenser, commitment, volumeMicrolitre, signature }: Declaration,
  key: SigningKey,
  crypto: CryptoSuite,
): CryptographicVerdict {
  if (signature === undefined) return 'not-checked'
  return checkText(crypto, key, declarationStatement(dispenser, commitment, volumeMicrolitre), signature)
}
