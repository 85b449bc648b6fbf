import { toHex, utf8 } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { median } from '../../base/median.ts'
import type { ClientSigner } from '../../client/keys.ts'
import { signWith } from '../../client/sign-with.ts'
import {
  commitStatement,
  declarationStatement,
  type FuelReading,
  readingStatement,
} from '../../metrology/rules/fuel/statements.ts'

export { declarationStatement, type FuelReading }

/** Tank levels from a stationary vehicle's sensor, in ppm of the tank's capacity. */
export interface TankLevels {
  readonly before: readonly number[]
  readonly after: readonly number[]
}

/**
 * The opening of a vehicle's commitment. The vehicle keeps `reading` and `nonce` secret until the dispenser has
 * declared the volume.
 */
export interface RefuelOpening {
  readonly reading: FuelReading
  /** 64 random hexadecimal characters. */
  readonly nonce: string
  readonly commitment: string
}

/**
 * Computes the refuelled volume as the difference of the medians, which ignores single spikes. Samples of 0 are sensor
 * drop-outs and are skipped.
 * @returns the volume, with `samples` as the smaller of the two sample counts, or `undefined` if `before` or `after`
 *   has no usable samples, or the level did not rise
 * @param tankMicrolitre nominal capacity of the tank
 * @example
 * const measured = measuredVolume({ before: [120_000, 121_000], after: [870_000, 869_000] }, 50_000_000)
 */
export function measuredVolume(
  levels: TankLevels,
  tankMicrolitre: number,
): Pick<FuelReading, 'volumeMicrolitre' | 'samples' | 'levelAfterPpm'> | undefined {
  const [low, high] = [levels.before, levels.after].map((list) => list.filter((it) => it > 0))
  const samples = Math.min(low?.length ?? 0, high?.length ?? 0)
  if (low === undefined || high === undefined || samples === 0) return undefined
  const after = median(high)
  const rise = after - median(low)
  if (rise <= 0) return undefined
  const volumeMicrolitre = Math.round((rise * tankMicrolitre) / 1_000_000)
  return { volumeMicrolitre, samples, levelAfterPpm: Math.round(after) }
}

/**
 * Commits to a reading with a fresh nonce. Store the opening, and keep it secret until the declaration.
 * @example
 * const opening = commitReading(suite, reading)
 */
export function commitReading(suite: Pick<CryptoSuite, 'sha256'>, reading: FuelReading): RefuelOpening {
  const nonce = toHex(crypto.getRandomValues(new Uint8Array(32)))
  return { reading, nonce, commitment: toHex(suite.sha256(utf8(readingStatement(reading, nonce)))) }
}

/**
 * Returns the arguments of `fuel.commit`.
 * @param signer the vehicle's pseudonymous key, Ed25519
 * @example
 * await client.submit('fuel', 'commit', await commitArguments(opening, signer))
 */
export async function commitArguments({ reading, commitment }: RefuelOpening, signer: ClientSigner) {
  const { vehicle, dispenser, sequence } = reading
  const signature = toHex(await signWith(signer, utf8(commitStatement(vehicle, dispenser, sequence, commitment))))
  return { vehicle, dispenser, sequence, commitment, signature }
}

/**
 * Returns the arguments of `fuel.reveal`.
 * @example
 * await client.submit('fuel', 'reveal', revealArguments(opening))
 */
export function revealArguments({ reading, nonce, commitment }: RefuelOpening) {
  const { volumeMicrolitre, samples, stationary, levelAfterPpm } = reading
  const level = levelAfterPpm === undefined ? {} : { levelAfterPpm }
  return { commitment, volumeMicrolitre, samples, stationary, ...level, nonce }
}
