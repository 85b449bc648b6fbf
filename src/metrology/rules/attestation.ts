import { concatBytes, toHex, utf8 } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { Digest, ViewId } from '../../protocol/types/index.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'
import { canonical, type SignedRawData } from './raw-data-statement.ts'

/** Rules for attesting the results of measuring programs, shared by the contract, the replicas and the clients. */

/**
 * Maximum size of the raw data for a measuring program.
 * @limit bytes. Beyond the limit: `api/too-large`
 */
export const RAW_DATA_BYTES_MAX = 8 * 1024 * 1024
export const SALT_BYTES = 32

/**
 * Returns the hash under which a program's raw data appears on the ledger. The hash is salted, so only someone who has
 * the salt can check a guess of the raw data against it.
 * @param salt 32 random bytes. Keep them with the raw data, or the result cannot be recomputed
 * @throws RangeError if the salt is not 32 bytes long
 * @example
 * const salt = crypto.getRandomValues(new Uint8Array(32))
 * const inputHash = saltedInputHash(nobleSuite, salt, rawData)
 */
export function saltedInputHash(suite: Pick<CryptoSuite, 'sha256'>, salt: Uint8Array, rawData: Uint8Array): Digest {
  if (salt.length !== SALT_BYTES) throw new RangeError(`expected a salt of ${SALT_BYTES} bytes, got ${salt.length}`)
  return toHex(suite.sha256(concatBytes(utf8('etalon measuring input 2\n'), salt, rawData)))
}

/** The fields that an instrument signs for a measurement that a program evaluates. */
export interface SignedInputHash extends Omit<SignedRawData, 'inputs'> {
  /** The salted hash of the raw data, from {@link saltedInputHash}. */
  readonly inputHash: Digest
}

/**
 * Returns the statement that an instrument signs, as UTF-8, when a measuring program evaluates its raw data.
 * @example
 * const signature = sign(inputHashStatement({ network, instrument: 'hm-7', system: 'flat-7', counter: 42, inputHash }))
 */
export function inputHashStatement({ network, instrument, system, counter, inputHash }: SignedInputHash): string {
  return `etalon measuring raw data 2\n${network}\n${instrument}\n${system}\n${counter}\n${inputHash}`
}

/** A replica's attestation that this program, with these parameters, produced this result from this raw data. */
export interface Attested {
  /** Id of the network, in hexadecimal. */
  readonly network: Digest
  readonly view: ViewId
  readonly system: string
  readonly version: string
  /** The instrument's counter, or `undefined` if the raw data is not signed. */
  readonly counter: number | undefined
  readonly codeHash: Digest
  readonly parametersHash: Digest
  readonly inputHash: Digest
  /** The program's `values`, `checks` and `amounts`. */
  readonly result: object
}

/**
 * Returns the bytes that a replica signs with its consensus key. The first line separates them from every other
 * statement signed with that key.
 */
export function attestationStatement(attested: Attested): Uint8Array {
  const { network, view, system, version, counter = '-', codeHash, parametersHash, inputHash, result } = attested
  const fields = [network, view, system, version, counter, codeHash, parametersHash, inputHash, canonical(result)]
  return utf8(['etalon measuring attestation 1', ...fields].join('\n'))
}

/**
 * Returns how many voters must sign a result. The minimum is f + 1, so that at least one of them is correct.
 * @param attestersMin the `measuring` setting, which can raise the number up to all voters
 */
export const attestersNeeded = (voters: number, attestersMin: number): number =>
  Math.min(voters, Math.max(quorumOf(voters).join, attestersMin))
