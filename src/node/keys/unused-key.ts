import { randomBytes } from 'node:crypto'
import { toHex } from '../../base/bytes.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { readReplicaKeys, replaceReplicaKeys } from './keystore.ts'

/**
 * Returns a consensus key that has never voted, for a recovery or an urgent rotation. It adds one to the key file,
 * unless an unused key is already there. The replica must be stopped, or it would overwrite the new key.
 */
export function unusedKey(path: string): string {
  const keys = readReplicaKeys(path)
  const known = keys.unused?.at(-1)
  if (known !== undefined) return known
  const seed = randomBytes(32)
  const made = toHex(ed25519PublicKey(seed))
  replaceReplicaKeys(path, { ...keys, consensusSeeds: [...keys.consensusSeeds, seed], unused: [made] })
  return made
}
