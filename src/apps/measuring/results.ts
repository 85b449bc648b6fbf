import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import type { CoreClient } from '../../client/client.ts'
import type { LightClient } from '../../client/index.ts'
import type { Json } from '../../contracts/engine/contract.ts'
import { parametersHash } from '../../contracts/engine/settings.ts'
import { hashText } from '../../contracts/engine/text.ts'
import type { Attestation, Calibration, Origin } from '../../contracts/measuring/model.ts'
import {
  ALGORITHMS,
  type Evaluated,
  evaluateCode,
  evaluateMeasurement,
  type Finding,
  inputHash,
  isCode,
  measuringKeys,
  type SoftwareRecord,
} from '../../contracts/measuring/model.ts'
import { readTextFile } from '../../platform/whole-file.ts'
import type { Seal } from '../../sealed/seals.ts'
import { provenCode } from '../code/index.ts'
import type { AnchoringReceipt } from '../records/index.ts'
import { summarize } from '../verdicts/index.ts'

/** The result of a measurement. */
export interface Measured extends Partial<Origin> {
  readonly finding: Finding
  readonly findingHash: string
  /** Which voters attested the result. Present only if a program computed it. */
  readonly attestation?: Attestation | null
  /** The device values that the program ran with. Present only in a program's result, since `measuring` 1.3.0. */
  readonly calibration?: Calibration | null
}

/** The verified receipt of a measurement. */
export type MeasuredReceipt = AnchoringReceipt & { readonly result: Measured }

export function measuredReceipt(light: LightClient, path: string): MeasuredReceipt {
  const read = light.readReceipt(readTextFile(path))
  if ('problem' in read) {
    throw new EtalonError('receipt/not-proven', read.problem, {
      remedy: 'Run `etalon verify` for details, and request the receipt from a replica again.',
    })
  }
  const { events, result, height, time } = summarize(light.genesis, light.networkId, read.proven)
  if (result === null || !events.some(({ name }) => name === 'measuring/measured')) {
    throw new EtalonError('measure/no-result', `${path} is not a measurement receipt`)
  }
  return { events, result: result as Measured, height, timeMs: Date.parse(time) }
}

/** The parameters and code that a result was computed with. Its finding contains the hashes of both. */
export interface Software {
  readonly parameters: object
  /** The code file of a custom algorithm, or `undefined` for a built-in one. */
  readonly code: string | undefined
}

/** Reads a version with its proof. @throws EtalonError `measure/unknown-version` */
export async function readVersion(client: CoreClient, software: string, version: string): Promise<SoftwareRecord> {
  const { value } = await client.state(measuringKeys.software(software, version))
  if (value === undefined) throw new EtalonError('measure/unknown-version', `${software} has no version ${version}`)
  return value as SoftwareRecord
}

/**
 * Reads a version's custom algorithm from the ledger, and checks its hash.
 * @returns `undefined` if the version does not use a custom algorithm
 * @throws EtalonError `measure/other-code`
 */
export async function readAlgorithm(client: CoreClient, record: SoftwareRecord): Promise<string | undefined> {
  if (!isCode(record)) return undefined
  const file = await provenCode(client, 'measuring', record.codeHash)
  if (file !== undefined) return file.text
  const remedy = 'Have the manufacturer upload it again. Code that is not approved may be removed.'
  throw new EtalonError('measure/other-code', `the ledger lacks the code ${record.codeHash}`, { remedy })
}

/**
 * Checks that `code` has the expected hash. Without `code`, checks this installation's built-in algorithm instead.
 * @throws EtalonError `measure/other-code`
 */
export function demandCode(
  { algorithm, codeHash }: Pick<Finding, 'algorithm' | 'codeHash'>,
  code: string | undefined,
): void {
  const hash = code === undefined ? ALGORITHMS.get(algorithm)?.codeHash : hashText(nativeSuite, code)
  if (hash === codeHash) return
  if (code === undefined && !isCode({ algorithm })) {
    const message = `this installation lacks ${algorithm} with code ${codeHash}`
    throw new EtalonError('measure/other-code', message, { remedy: 'Use a version of etalon that has it.' })
  }
  const message = `${algorithm} has the hash ${codeHash}, and ${hash === undefined ? 'no file is given' : `the file has ${hash}`}`
  const remedy =
    'Save the code with `etalon measure show SOFTWARE VERSION --code FILE`, read it, and pass it with --code.'
  throw new EtalonError('measure/other-code', message, { remedy })
}

/** @throws EtalonError `measure/input-differs` */
export function demandHash(what: string, hash: string, recorded: string): void {
  if (hash !== recorded)
    throw new EtalonError('measure/input-differs', `the ${what} have hash ${hash}, but the receipt has ${recorded}`)
}

/**
 * Recomputes a result on this machine.
 * @throws EtalonError `measure/input-differs`, `measure/other-code`
 */
export function evaluateAgain({ finding }: Measured, inputs: object, { parameters, code }: Software): Evaluated {
  demandHash('raw data', inputHash(nativeSuite, inputs), finding.inputHash)
  demandHash('parameters', parametersHash(nativeSuite, parameters as Json), finding.parametersHash)
  demandCode(finding, code)
  const used = { ...finding, parameters }
  return code === undefined
    ? evaluateMeasurement({ inputs }, used, nativeSuite)
    : evaluateCode(nativeSuite, used, inputs, () => code)
}

/** Returns the hash of the sources of an algorithm, or `undefined` if a file is missing. */
export function hashOf(folder: URL, { files }: Seal): string | undefined {
  const hash = createHash('sha256').update('etalon algorithm code 1\n')
  for (const file of files) {
    const url = new URL(file, folder)
    if (!existsSync(url)) return undefined
    const text = readFileSync(url)
    hash.update(`src/${file} ${text.length}\n`).update(text).update('\n')
  }
  return hash.digest('hex')
}
