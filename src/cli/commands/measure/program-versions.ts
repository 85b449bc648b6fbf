import {
  checkProgram,
  defaultProfile,
  demandExpected,
  type ExpectedResult,
  PARTS_AT_ONCE,
  type ProgramFile,
  provenFile,
  rangeWarnings,
  readProgramFile,
  runVector,
  sha256Of,
  type Vector,
} from '../../../apps/measuring/index.ts'
import { runsVersion } from '../../../apps/operations/index.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { DeviceValues, ProfiledRecord } from '../../../contracts/measuring/model.ts'
import {
  type FileRecord,
  files,
  mergedParameters,
  PROGRAM_BYTES_MAX,
  uploadFileCalls,
  VECTORS_MAX,
} from '../../../contracts/measuring/model.ts'
import type { EtalonClient, MethodArgs, VerifiedReceipt } from '../../../entries/client.ts'
import { refuseExisting } from '../../../platform/new-file.ts'
import { hashOfFile, readBinaryFile } from '../../../platform/whole-file.ts'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import type { SubmitOptions } from '../../command.ts'
import { confirm } from '../../confirm.ts'
import { readJsonOrFile } from '../../options/arguments.ts'
import { say, usage } from '../../output.ts'
import { printReceipt, readerOf, submitCall, submittingClient } from '../../submit/submit-call.ts'
import { card } from '../../table.ts'
import { resultRows } from '../../text/code-text.ts'
import { deviceValuesRows } from '../../text/receipt-text.ts'
import { type DeviceOptions, demandMeasuring, readDeviceOptions, retirementsOf } from './calibration.ts'

/** Implements `measure propose` and `measure approve` for programs. */

type Terms = Omit<MethodArgs<'measuring', 'proposeProgram'>, 'codeHash' | 'parameters' | 'sourceHash' | 'vectors'>

interface ProgramOptions extends SubmitOptions, DeviceOptions {
  readonly vector?: readonly string[]
  readonly expect?: readonly string[]
  readonly source?: string
  readonly profile: boolean
  readonly retireParameter?: readonly string[]
}

export async function proposeProgram(
  code: string,
  parameters: object,
  terms: Terms,
  options: ProgramOptions,
): Promise<void> {
  const { vector: paths = [], source } = options
  if (paths.length === 0 || source === undefined) {
    const remedy = 'Give raw data with --vector, and the archive of its sources and build instructions with --source.'
    throw usage('a program needs a test vector and its sources', remedy)
  }
  if (paths.length > VECTORS_MAX) throw usage(`${paths.length} test vectors are too many`, `Give up to ${VECTORS_MAX}.`)
  refuseExisting(options.out)
  const file = readProgramFile(code)
  const sourceHash = hashOfFile(source)
  const expected = readExpected(options.expect, paths.length)
  const { deviceParameters, valuesOfVectors } = readDeviceOptions(options, parameters, paths.length)

  const client = readerOf(options)
  if (deviceParameters === undefined) await demandMeasuring(client, '1.2.0', 'programs')
  else await demandMeasuring(client, '1.3.0', 'device parameters')
  const retirements = await retirementsOf(client, {
    ...terms,
    deviceParameters,
    retiredParameters: options.retireParameter,
  })
  const wanted = options.profile ? defaultProfile(file) : undefined
  const profile = wanted !== undefined && (await runsVersion(client, 'measuring', '1.3.0')) ? wanted : undefined
  if (profile !== wanted) say('warning: profiles need measuring 1.3.0, which is not in force')
  const program = { ...file, profile }
  checkVersion(program)

  const tried: Vector[] = []
  const vectors = []
  for (const [i, path] of paths.entries()) {
    const name = path.replace(/^@/, '')
    const rawData = readBinaryFile(name, PROGRAM_BYTES_MAX)
    const values = valuesOfVectors[i]
    const vector = { name, rawData, parameters: mergedParameters(parameters, values) }
    const result = await tryVector(program, `test vector ${name}`, vector, values, expected[i])
    tried.push(vector)
    const deviceValues = values && JSON.stringify(values)
    vectors.push({ rawData: sha256Of(rawData), result, ...defined({ deviceValues }) })
  }
  const { warnings } = await rangeWarnings(program, deviceParameters ?? [], tried)
  for (const warning of warnings) say(`warning: ${warning}`)
  say(`uploading the program ${program.hash} and its test vectors, which every organization can read`)
  for (const content of [program.content, ...tried.map(({ rawData }) => rawData)]) await uploadFile(content, options)
  const args = {
    ...terms,
    ...retirements,
    codeHash: program.hash,
    parameters: JSON.stringify(parameters),
    sourceHash,
    vectors,
  }
  await submitCall('measuring', 'proposeProgram', { ...args, ...defined({ profile, deviceParameters }) }, options)
}

function checkVersion(program: ProgramFile): void {
  checkProgram(program, say)
  if (program.kind === 'wasi' && program.profile === undefined)
    say('warning: this version has no profile, so the same raw data may give different results on different replicas')
}

function readExpected(texts: readonly string[] | undefined, vectors: number): readonly ExpectedResult[] {
  if (texts !== undefined && texts.length > vectors)
    throw usage('there are more expected results than test vectors', 'Give --expect at most once for each vector.')
  return (texts ?? []).map((text) => ({
    source: /^\s*\{/.test(text) ? 'the expected result' : text.replace(/^@/, ''),
    document: readJsonOrFile(text),
  }))
}

/** Runs a vector with its device values, compares it with the expected result, and shows the outcome. */
async function tryVector(
  program: ProgramFile,
  title: string,
  vector: Vector,
  values: DeviceValues | undefined,
  expected: ExpectedResult | undefined,
): Promise<Computed> {
  const result = await runVector(program, vector, say)
  const rows = [...resultRows(result), ...deviceValuesRows(values && { values })]
  if (expected !== undefined) {
    const compared = demandExpected(vector.name, result, expected)
    rows.push(['as expected', `${compared} of ${resultRows(result).length} entries, compared with ${expected.source}`])
  }
  for (const line of card(title, rows).split('\n')) say(line)
  return result
}

async function uploadFile(content: Uint8Array, options: SubmitOptions): Promise<void> {
  const { client, submitter } = submittingClient(options)
  const hash = sha256Of(content)
  const failIfRefused = (receipt: VerifiedReceipt): void => {
    if (receipt.status === 'refused') printReceipt(client, receipt, { json: options.json })
  }
  const { value } = await readerOf(options).state(`measuring/${files.key([submitter.identity.organization, hash])}`)
  const isThere = value !== undefined && (value as FileRecord).status !== 'uploading'
  const calls = isThere ? [] : uploadFileCalls(content, hash)
  while (calls.length > 0) {
    const sent = calls.splice(0, PARTS_AT_ONCE).map((args) => client.submit('measuring', 'uploadFile', args))
    for (const receipt of await Promise.all(sent)) failIfRefused(receipt)
  }
  // If the file was already uploaded, this makes it the newest draft, so that the next uploads do not evict it.
  failIfRefused(await client.submit('measuring', 'completeFile', { hash }))
}

/**
 * Checks that the approver has the proposed program, and that it reproduces its test vectors. The source archive is
 * checked only if `--source` is given.
 */
export async function examineProgram(
  client: EtalonClient,
  { codeHash, sourceHash, organization, parameters, vectors, profile, deviceParameters = [] }: ProfiledRecord,
  options: { readonly code?: string; readonly yes?: boolean } & Pick<ProgramOptions, 'source' | 'expect'>,
): Promise<void> {
  const { code, source, expect } = options
  const expected = readExpected(expect, vectors.length)
  const program = code === undefined ? undefined : { ...readProgramFile(code, codeHash), profile }
  if (program?.hash !== codeHash) {
    const found = program === undefined ? 'no file was given' : `${code} has ${program.hash}`
    const remedy = "Rebuild it from the manufacturer's source archive, and pass the result with --code."
    throw new EtalonError('measure/other-code', `the program has the hash ${codeHash}, but ${found}`, { remedy })
  }
  if (source === undefined) say(`the source archive should have the hash ${sourceHash}; --source checks that`)
  else if (hashOfFile(source) !== sourceHash) {
    const remedy = 'Ask the manufacturer for the archive that it proposed.'
    throw new EtalonError('measure/other-code', `${source} does not have the hash ${sourceHash}`, { remedy })
  }
  checkVersion(program)
  const tried: Vector[] = []
  for (const [i, { rawData: hash, result: proposed, deviceValues }] of vectors.entries()) {
    const name = `test vector ${i + 1}`
    const rawData = await provenFile(client, organization, hash)
    const vector = { name, rawData, parameters: mergedParameters(parameters, deviceValues), proposed }
    await tryVector(program, `${name}: reproduced`, vector, deviceValues, expected[i])
    tried.push(vector)
  }
  const { warnings, mayIgnoreValues } = await rangeWarnings(program, deviceParameters, tried)
  for (const warning of warnings) say(`warning: ${warning}`)
  // Its results would list the device values as applied, and recorded results never change.
  if (mayIgnoreValues)
    await confirm({ question: 'Approve it anyway?', otherwise: 'the version was not approved' }, options)
}
