import { fromHex } from '../../base/bytes.ts'
import { passesGate } from '../../base/crypto/ed25519-gate.ts'
import { p256Point } from '../../base/crypto/p256.ts'
import type { KeyType } from '../../protocol/types/index.ts'

/** Describes why a public key cannot be enrolled. Returns `undefined` if it is valid. */
export function keyProblem(keyType: KeyType, publicKey: string): string | undefined {
  if (keyType === 'ed25519') {
    const point = fromHex(publicKey, 32)
    if (point === undefined) return 'expected an Ed25519 key of 64 lower-case hexadecimal characters'
    return passesGate(point) ? undefined : 'the Ed25519 key is not canonical or has a small order'
  }
  const point = fromHex(publicKey, 33)
  if (point === undefined) return 'expected a P-256 key: a compressed point of 66 lower-case hexadecimal characters'
  return p256Point(point) === undefined ? 'the P-256 key is not a point of its curve' : undefined
}
