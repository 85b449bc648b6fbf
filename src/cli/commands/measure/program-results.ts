import { randomBytes } from 'node:crypto'
import { rmSync } from 'node:fs'
import type { Measured } from '../../../apps/measuring/index.ts'
import {
  type DisputeFiles,
  DisputeFolder,
  parametersArgument,
  parseSalt,
  provenFile,
  sha256Of,
} from '../../../apps/measuring/index.ts'
import { equalBytes, toHex } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import { shownAddress } from '../../../client/transport/connections.ts'
import {
  measuringKeys,
  mergedParameters,
  programKind,
  type SoftwareRecord,
  versionProblem,
} from '../../../contracts/measuring/model.ts'
import type { EtalonClient, VerifiedReceipt } from '../../../entries/client.ts'
import { SALT_BYTES, saltedInputHash } from '../../../metrology/rules/attestation.ts'
import { refuseExisting } from '../../../platform/new-file.ts'
import type { Digest, Height } from '../../../protocol/types/index.ts'
import type { SubmitOptions } from '../../command.ts'
import { say, usage } from '../../output.ts'
import { journallingSubmitter, printReceipt } from '../../submit/submit-call.ts'

/** Implements `measure run` for programs. */

interface Measurement {
  readonly system: string
  readonly version: string
  /** The record of the requested version. Absent if the software has no such version. */
  readonly used: SoftwareRecord | undefined
  /**
   * The height at which `used` was read. A replica that is behind waits for this height, instead of reporting the
   * version as missing.
   */
  readonly minHeight: Height
  readonly rawData: Uint8Array
  /** Returns the instrument's counter and signature, or `undefined` if the raw data is unsigned. */
  sign(inputHash: Digest): { readonly counter: number; readonly signature: string } | undefined
}

interface RunOptions extends SubmitOptions {
  readonly salt?: string
  readonly signature?: string
}

export async function measureWithProgram(
  { system, version, used, minHeight, rawData, sign }: Measurement,
  options: RunOptions,
  text: (receipt: VerifiedReceipt) => string,
): Promise<void> {
  refuseExisting(options.out)
  const folder = options.out === undefined ? undefined : new DisputeFolder(options.out)
  const salt = saltOf(options, folder?.earlierSalt(rawData))
  const inputHash = saltedInputHash(nativeSuite, salt, rawData)
  const signed = sign(inputHash)
  const { client, submit } = journallingSubmitter(options)
  const program = folder && used && (await programOf(client, used, minHeight))
  // The intent lets the submission journal recognize a rerun of the same command. It omits the signatures and the salt,
  // because they differ from run to run.
  const intent = [system, version, sha256Of(rawData), signed?.counter]
  const saveAndSubmit = (args: unknown): Promise<VerifiedReceipt> => {
    if (folder !== undefined) folder.write({ rawData, salt, ...defined({ program }) })
    else if (options.salt === undefined)
      say(`keep the raw data with its salt ${toHex(salt)}, or use --out to save both`)
    return submit('measuring', 'measureAttested', args, intent)
  }
  // Do not send the raw data to the voters if the version is not in force, because none of them would run it.
  const isInForce = versionProblem(used, minHeight + 1, () => true) === undefined
  const attempt = isInForce ? undefined : await saveAndSubmit({ system, version, inputHash, ...defined({ signed }) })
  const measurement = { system, version, rawData, salt, ...defined({ signed }) }
  const { receipt, dissent, failures } =
    attempt === undefined || attempt.code === 'measuring/not-attested'
      ? await client.measure(measurement, { minHeight: attempt?.height ?? minHeight, submit: saveAndSubmit })
      : { receipt: attempt, dissent: [], failures: [] }
  for (const { url, error } of failures) say(`${shownAddress(url)} did not attest: ${error.message}`)
  for (const { replica, result } of dissent)
    say(`warning: replica ${replica} signed a different result: ${JSON.stringify(result)}`)
  const { calibration } = (receipt.result ?? {}) as Partial<Measured>
  if (used && program && calibration)
    folder?.replaceParameters(parametersArgument(mergedParameters(used.parameters, calibration.values)))
  const isEarlier = receipt.status === 'done' && !JSON.stringify(receipt.result).includes(inputHash)
  if (isEarlier) {
    if (folder !== undefined) rmSync(folder.salt, { force: true })
    say('warning: this is the result of an earlier run of this command, so keep the salt of that run')
  } else if (folder !== undefined) say(`raw data, salt and program written to ${folder.path}; keep them private`)
  const fields = { ...(isEarlier ? {} : { salt: toHex(salt) }), dissent }
  printReceipt(client, receipt, { ...options, fields }, text)
}

function saltOf({ salt, signature, out }: RunOptions, earlier: Uint8Array | undefined): Uint8Array {
  if (salt === undefined && signature !== undefined)
    throw usage("the instrument's signature covers a salt", 'Pass the salt that the instrument used with --salt.')
  const given = salt === undefined ? undefined : parseSalt(salt, '--salt')
  if (given !== undefined && earlier !== undefined && !equalBytes(given, earlier))
    throw new EtalonError('cli/exists', `${out}.data already exists, and has another salt`)
  return given ?? earlier ?? randomBytes(SALT_BYTES)
}

async function programOf(
  client: EtalonClient,
  record: SoftwareRecord,
  minHeight: Height,
): Promise<DisputeFiles['program']> {
  const kind = programKind(record)
  // A version that was never approved has produced no results, and its file may have been deleted.
  if (kind === undefined || record.approved === null) return undefined
  const content = await provenFile(client, record.organization, record.codeHash)
  const approval = await client.stateFile(measuringKeys.software(record.software, record.version), { minHeight })
  return { kind, content, parameters: parametersArgument(record.parameters), approval }
}
