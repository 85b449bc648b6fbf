import { readProgramFile, runVector, sha256Of } from '../../../apps/measuring/programs.js'
import { PARTS_AT_ONCE, provenFile } from '../../../apps/measuring/proven-file.js'
import { runsVersion } from '../../../apps/operations/governance.js'
import { EtalonError } from '../../../base/errors.js'
import type { EtalonClient, MethodArgs, VerifiedReceipt } from '../../../client/index.js'
import { uploadFileCalls } from '../../../contracts/measuring/v1-2/files.js'
import {
  type FileRecord,
  files,
  PROGRAM_BYTES_MAX,
  type ProgramRecord,
  type TestVector,
} from '../../../contracts/measuring/v1-2/records.js'
import { VECTORS_MAX } from '../../../contracts/measuring/v1-2/software.js'
import { refuseExisting } from '../../../node/files/new-file.js'
import { hashOfFile, readBinaryFile } from '../../../node/files/whole-file.js'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.js'
import { resultRows } from '../../code-text.js'
import type { SubmitOptions } from '../../command.js'
import { say, usage } from '../../output.js'
import { printReceipt, readerOf, submitCall, submittingClient } from '../../submit-call.js'
import { card } from '../../table.js'

/** What `measure propose` and `measure approve` do for a program. */

type Terms = Omit<MethodArgs<'measuring', 'proposeProgram'>, 'codeHash' | 'parameters' | 'sourceHash' | 'vectors'>

interface ProgramOptions extends SubmitOptions {
  readonly vector?: readonly string[]
  readonly source?: string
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
  const program = readProgramFile(code)
  const sourceHash = hashOfFile(source)
  const contents = [program.content]
  const vectors: TestVector[] = []
  for (const name of paths.map((path) => path.replace(/^@/, ''))) {
    const rawData = readBinaryFile(name, PROGRAM_BYTES_MAX)
    const result = await runVector(program, parameters, { name, rawData }, say)
    sayResult(`test vector ${name}`, result)
    contents.push(rawData)
    vectors.push({ rawData: sha256Of(rawData), result })
  }
  if (!(await runsVersion(readerOf(options), 'measuring', '1.2.0'))) {
    const remedy = 'Upgrade all replicas, run `etalon org propose contract measuring 1.2.0`, and vote for it.'
    throw EtalonError.reported('runtime/unknown-method', 'programs need measuring 1.2.0', remedy)
  }
  say(`uploading the program ${program.hash} and its test vectors, which every organization can read`)
  for (const content of contents) await uploadFile(content, options)
  const args = { ...terms, codeHash: program.hash, parameters: JSON.stringify(parameters), sourceHash, vectors }
  await submitCall('measuring', 'proposeProgram', args, options)
}

function sayResult(title: string, result: Computed): void {
  for (const line of card(title, resultRows(result)).split('\n')) say(line)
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
  // For a file that was there, this keeps the uploads that follow from removing it.
  failIfRefused(await client.submit('measuring', 'completeFile', { hash }))
}

/** Checks that the approver has the proposed program and sources, and that the program reproduces its test vectors. */
export async function examineProgram(
  client: EtalonClient,
  { codeHash, sourceHash, organization, parameters, vectors }: ProgramRecord,
  { code, source }: { readonly code?: string; readonly source?: string },
): Promise<void> {
  const program = code === undefined ? undefined : readProgramFile(code, codeHash)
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
  for (const [i, { rawData: hash, result: expected }] of vectors.entries()) {
    const name = `test vector ${i + 1}`
    const rawData = await provenFile(client, organization, hash)
    sayResult(`${name}: reproduced`, await runVector(program, parameters, { name, rawData, expected }, say))
  }
}
