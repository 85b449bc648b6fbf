import { nativeSuite } from '../src/base/crypto/native.ts'
import { ed25519PublicKey } from '../src/base/crypto/native-keys.ts'
import { createSigner } from '../src/node/keys/signer.ts'

export function cpuMicrosOf(work: () => void): number {
  const before = process.cpuUsage()
  work()
  const { user, system } = process.cpuUsage(before)
  return user + system
}

/** Returns the CPU time of one Ed25519 verification, the unit v. */
export function verifyMicros(): number {
  const seed = new Uint8Array(32)
  const [key, signature] = [ed25519PublicKey(seed), createSigner(seed).sign(seed)]
  return (
    cpuMicrosOf(() => {
      for (let n = 0; n < 200; n++) nativeSuite.verifyEd25519(key, seed, signature)
    }) / 200
  )
}

export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN
export const rounded = (value: number): number => Math.round(value * 100) / 100
