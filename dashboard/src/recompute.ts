import { judgeResult, type ResultVerdicts } from '../../src/apps/measuring/browser.ts'
import { type ApprovalStatus, readApproval } from '../../src/apps/meters/browser.ts'
import { instrumentStateKey } from '../../src/apps/records/index.ts'
import { fromHex } from '../../src/base/bytes.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import { fileText } from '../../src/base/file-text.ts'
import { KIB, MIB } from '../../src/base/units.ts'
import type { Json } from '../../src/contracts/engine/contract.ts'
import { parametersHash } from '../../src/contracts/engine/settings.ts'
import type { InputsOf } from '../../src/contracts/measuring/model.ts'
import {
  type Evaluated,
  evaluateMeasurement,
  type Finding,
  inputHash,
  isCode,
  isShipped,
  measuringKeys,
  mergedParameters,
  type ProgramKind,
  profileOf,
  programKind,
  type SoftwareRecord,
} from '../../src/contracts/measuring/model.ts'
import { RAW_DATA_BYTES_MAX, SALT_BYTES, saltedInputHash } from '../../src/metrology/rules/attestation.ts'
import type { InstrumentRecord } from '../../src/metrology/rules/pki/key-status.ts'
import { type Attestable, measurementOf } from './attestation.ts'
import { loadFailure } from './load-failure.ts'
import { verifyingClient } from './proofs.ts'
import { t } from './texts.ts'

/** Recomputes a result in the browser. The receipt and the version are proven, and the raw data is sent nowhere. */

export interface Recorded extends Attestable {
  readonly finding: Finding
  readonly findingHash: string
  /** Height of the receipt. */
  readonly height: number
  /** Verdicts on the instrument by its current state, if one signed the raw data. */
  readonly signer: ResultVerdicts | undefined
  readonly typeApproval: ApprovalStatus | undefined
}

/** `sawNaN` is set only if the result differs, and its program has no profile. */
export type Recomputed = Evaluated & { readonly sawNaN?: boolean | undefined }

export const isSameResult = (recorded: Recorded, again: Evaluated): boolean =>
  'hash' in again && again.hash === recorded.findingHash

/** What the user has chosen or typed. */
export interface Given {
  readonly rawData: File | string
  readonly salt: File | string
}

/** @throws Error unless the transaction has a verified receipt with a measurement result */
export async function recordedResult(transaction: string): Promise<Recorded> {
  if (fromHex(transaction, 32) === undefined) throw new Error(t('notATransaction'))
  const recorded = await loadResult(transaction).catch(explain)
  if (recorded === undefined) throw new Error(t('noResult'))
  return recorded
}

function explain(cause: unknown): never {
  const { text, note = '' } = loadFailure(cause)
  throw new Error(`${text} ${note}`.trim(), { cause })
}

async function loadResult(transaction: string): Promise<Recorded | undefined> {
  const client = await verifyingClient()
  const receipt = await client.receipt(transaction)
  const result = measurementOf(receipt)
  if (result === undefined) return undefined
  const { height } = receipt
  const key = result.signed ? instrumentStateKey(result.signed.instrument) : undefined
  const state = key === undefined ? undefined : { key, ...(await client.state(key, { minHeight: height })) }
  const approval = (state?.value as InstrumentRecord | undefined)?.approval
  const typeApproval = await readApproval(client, approval, { minHeight: state?.height })
  return { ...(result as Recorded), height, signer: judgeResult(receipt, state), typeApproval }
}

/** @throws Error with the reason if there is no verdict, such as raw data that belongs to another result */
export function recompute(recorded: Recorded, given: Given, signal: AbortSignal): Promise<Recomputed> {
  const kind = programKind(recorded.finding)
  return kind === undefined
    ? recomputeAlgorithm(recorded, given.rawData)
    : recomputeProgram(recorded, kind, given, signal)
}

async function versionOf({ finding: { software, version }, height }: Recorded): Promise<SoftwareRecord> {
  const client = await verifyingClient()
  const { value } = await client.state(measuringKeys.software(software, version), { minHeight: height }).catch(explain)
  return value as SoftwareRecord
}

/** Runs the approved algorithm, which is either bundled with this page or loaded from the ledger. */
async function recomputeAlgorithm(recorded: Recorded, given: File | string): Promise<Evaluated> {
  const inputs = inputsOf(fileText(await rawBytesOf(given)).trim(), recorded)
  const record = await versionOf(recorded)
  if (isShipped(record)) return evaluateMeasurement({ inputs }, record, nobleSuite)
  if (!isCode(record)) throw new Error(t('otherCode', { algorithm: record.algorithm }))
  const { evaluateInSandbox } = await import('./sandbox.ts')
  return evaluateInSandbox(await verifyingClient(), record, inputs)
}

/** @throws Error unless the text is the raw data of the result */
function inputsOf(text: string, { finding }: Recorded): InputsOf {
  if (text === '') throw new Error(t('rawDataEmpty'))
  let inputs: InputsOf
  try {
    inputs = JSON.parse(text) as InputsOf
  } catch {
    throw new Error(t(text.startsWith('{') ? 'rawDataCutOff' : 'rawDataNotJson'))
  }
  try {
    if (inputHash(nobleSuite, inputs) === finding.inputHash) return inputs
  } catch {
    // JSON without a canonical form has no hash, so it is the raw data of no result.
  }
  throw new Error(t('otherRawData'))
}

async function rawBytesOf(given: File | string): Promise<Uint8Array> {
  const bytes = await bytesOf(given, RAW_DATA_BYTES_MAX)
  if (bytes === undefined) throw new Error(t('rawDataTooLarge', { mib: RAW_DATA_BYTES_MAX / MIB }))
  return bytes
}

async function recomputeProgram(
  recorded: Recorded,
  kind: ProgramKind,
  given: Given,
  signal: AbortSignal,
): Promise<Recomputed> {
  const rawData = await rawBytesOf(given.rawData)
  const hash = saltedInputHash(nobleSuite, await saltOf(given.salt), rawData)
  if (hash !== recorded.finding.inputHash) throw new Error(t('otherRawDataOrSalt'))
  const approved = await versionOf(recorded)
  // The receipt has the device values that were in force, whatever they are today.
  const parameters = mergedParameters(approved.parameters, recorded.calibration?.values) as Json
  const record = { ...approved, parameters, parametersHash: parametersHash(nobleSuite, parameters) } as SoftwareRecord
  const { evaluateProgram } = await import('./program.ts')
  const client = await verifyingClient()
  const run = { kind, rawData, inputHash: hash, signal }
  const again = await evaluateProgram(client, record, run)
  if (isSameResult(recorded, again) || kind !== 'wasi' || profileOf(record) !== undefined) return again
  const diagnosed = await evaluateProgram(client, record, { ...run, diagnose: true }).catch(() => undefined)
  return { ...again, sawNaN: diagnosed?.sawNaN }
}

async function saltOf(given: File | string): Promise<Uint8Array> {
  const bytes = await bytesOf(given, KIB)
  const salt = bytes && fromHex(fileText(bytes).trim().toLowerCase(), SALT_BYTES)
  if (salt === undefined) throw new Error(t('notASalt', { digits: 2 * SALT_BYTES }))
  return salt
}

/** Returns the bytes of a file or string, or `undefined` without reading it if it exceeds the limit. */
async function bytesOf(given: File | string, bytesMax: number): Promise<Uint8Array | undefined> {
  const blob = new Blob([given])
  if (blob.size > bytesMax) return undefined
  try {
    return new Uint8Array(await blob.arrayBuffer())
  } catch (cause) {
    throw new Error(t('fileUnreadable', { name: (given as File).name }), { cause })
  }
}
