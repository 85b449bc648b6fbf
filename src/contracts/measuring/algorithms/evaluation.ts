import type { CryptoSuite } from '../../../base/crypto/suite.ts'
import type { Digest, Height } from '../../../protocol/types/index.ts'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import type { Json } from '../../engine/contract.ts'
import { hashText } from '../../engine/text.ts'
import type { InputsOf } from '../schemas.ts'
import type { SoftwareRecord } from '../software/records.ts'
import { ALGORITHMS } from './built-in.ts'

/** The result of running a software version on raw data. The same inputs produce the same finding, bit for bit. */
export type Finding = Computed & {
  readonly software: string
  readonly version: string
  readonly algorithm: string
  readonly codeHash: Digest
  readonly parametersHash: Digest
  readonly inputHash: Digest
  /** `none` if the algorithm does not check any rules. */
  readonly verdict: 'conforming' | 'not-conforming' | 'none'
}

/** Returns the SHA-256 of a domain separator followed by the raw data's canonical JSON. */
export function inputHash(crypto: CryptoSuite, inputs: InputsOf): Digest {
  return hashText(crypto, `etalon measuring input 1\n${encodeCanonical(inputs as Json)}`)
}

/**
 * Returns the SHA-256 of a domain separator followed by the finding's canonical JSON. Findings are equal if their
 * hashes are.
 */
export function findingHash(crypto: CryptoSuite, finding: Finding): Digest {
  return hashText(crypto, `etalon measuring finding 1\n${encodeCanonical(finding)}`)
}

/** The fields of a software version that determine a finding. */
export type Evaluating = Pick<
  SoftwareRecord,
  'software' | 'version' | 'algorithm' | 'codeHash' | 'parameters' | 'parametersHash'
>

export function evaluating(record: SoftwareRecord): Evaluating {
  const { software, version, algorithm, codeHash, parameters, parametersHash } = record
  return { software, version, algorithm, codeHash, parameters, parametersHash }
}

/** A finding with its hash, or the reason why the raw data produces no finding. */
export type Evaluated = { readonly finding: Finding; readonly hash: Digest } | { readonly problem: string }

/** Computes a measurement's finding and its hash. This is a task, so replicas can run it ahead of the block. */
export function evaluateMeasurement(
  { inputs }: { readonly inputs: InputsOf },
  software: Evaluating,
  crypto: CryptoSuite,
): Evaluated {
  const evaluated = findingOf(crypto, software, inputs)
  return 'problem' in evaluated ? evaluated : { ...evaluated, hash: findingHash(crypto, evaluated.finding) }
}

/**
 * Runs the algorithm of a version, even if the version is no longer allowed. Old results can be reproduced as long as
 * the release contains the approved algorithm.
 */
export function evaluate(
  crypto: CryptoSuite,
  record: SoftwareRecord,
  inputs: InputsOf,
): { readonly finding: Finding } | { readonly problem: string } {
  return findingOf(crypto, record, inputs)
}

function findingOf(crypto: CryptoSuite, record: Evaluating, inputs: InputsOf): ReturnType<typeof evaluate> {
  const { algorithm, parameters } = record
  const computed = ALGORITHMS.get(algorithm)?.run(inputs, parameters) ?? { problem: `unknown algorithm ${algorithm}` }
  return 'problem' in computed ? computed : { finding: findingFrom(crypto, record, inputs, computed) }
}

/**
 * Builds a finding from an algorithm's output, adding the verdict and the hashes of the code, parameters and raw data.
 */
export function findingFrom(crypto: CryptoSuite, record: Evaluating, inputs: InputsOf, computed: Computed): Finding {
  return findingWith(record, inputHash(crypto, inputs), computed)
}

/** Like `findingFrom`, but takes the hash of the raw data instead of the data itself. */
export function findingWith(record: Omit<Evaluating, 'parameters'>, rawDataHash: Digest, computed: Computed): Finding {
  const { software, version, algorithm, codeHash, parametersHash } = record
  const { checks } = computed
  const verdict = checks.every(({ holds }) => holds) ? 'conforming' : 'not-conforming'
  return {
    software,
    version,
    algorithm,
    codeHash,
    parametersHash,
    inputHash: rawDataHash,
    ...computed,
    verdict: checks.length === 0 ? 'none' : verdict,
  }
}

/** Why a version cannot be used for new measurements. */
export type VersionProblem =
  'unknown' | 'not-approved' | 'withdrawn' | 'not-yet-allowed' | 'superseded' | 'code-changed'

/**
 * Returns why a version cannot be used at this height, or `undefined` if it can.
 * @param canRun returns whether the approved code is available
 */
export function versionProblem(
  record: SoftwareRecord | undefined,
  height: Height,
  canRun: (record: SoftwareRecord) => boolean = isShipped,
): VersionProblem | undefined {
  if (record === undefined) return 'unknown'
  if (record.withdrawn !== null) return 'withdrawn'
  if (record.approved === null) return 'not-approved'
  if (height < record.allowedFrom) return 'not-yet-allowed'
  if (record.supersededBy !== null && height >= record.supersededBy.fromHeight) return 'superseded'
  return canRun(record) ? undefined : 'code-changed'
}

/** Returns whether this release has the version's algorithm built in, with the same code hash. */
export function isShipped({ algorithm, codeHash }: SoftwareRecord): boolean {
  return ALGORITHMS.get(algorithm)?.codeHash === codeHash
}
