import { fromHex, utf8 } from '../../../base/bytes.ts'
import type { CryptoSuite } from '../../../base/crypto/index.ts'
import { type CryptographicVerdict, checkSignature } from '../../../metrology/rules/pki/signed-record.ts'
import type { StatedReading } from './profile.ts'

/** Checks the signatures of a smart meter gateway's readings. */

export const SCHEME = { curve: 'brainpoolP256r1', hash: 'sha256', encoding: 'compact' } as const

/** The parts of a reading that its signature's verdict depends on. */
export type Sealed = Pick<StatedReading, 'signedText' | 'seal'>

/**
 * Returns the verdict on each reading's signature, in order. A web page uses workers for this.
 * @param onProgress receives the number of finished checks. It may throw to cancel the work
 */
export type SealChecker = (
  readings: readonly Sealed[],
  onProgress: (done: number) => void,
) => Promise<readonly CryptographicVerdict[]>

const digitsOf = ({ seal }: Sealed): string => seal.replaceAll(/\s/g, '').toLowerCase()

/** Returns the public key that a reading states, or `undefined` if its signature cannot be decoded. */
export function statedKeyOf(reading: Sealed): string | undefined {
  const digits = digitsOf(reading)
  return /^[\da-f]{256}$/.test(digits) ? `04${digits.slice(128)}` : undefined
}

export function checkSeal(suite: CryptoSuite, reading: Sealed): CryptographicVerdict {
  const digits = digitsOf(reading)
  if (digits === '') return 'not-checked'
  const key = statedKeyOf(reading)
  if (key === undefined) return 'malformed'
  return checkSignature(suite, { ...SCHEME, key }, SCHEME, utf8(reading.signedText), fromHex(digits.slice(0, 128)))
}

/** The number of signatures that are checked between two progress reports. */
const SEALS_PER_STEP = 64

/** Checks on the calling thread, and yields to the event loop after each step, because a year has 35,040 readings. */
export const checkingWith =
  (suite: CryptoSuite): SealChecker =>
  async (readings, onProgress) => {
    const verdicts: CryptographicVerdict[] = []
    while (verdicts.length < readings.length) {
      await new Promise<void>((resume) => setTimeout(resume, 0))
      const step = readings.slice(verdicts.length, verdicts.length + SEALS_PER_STEP)
      verdicts.push(...step.map((it) => checkSeal(suite, it)))
      onProgress(verdicts.length)
    }
    return verdicts
  }
