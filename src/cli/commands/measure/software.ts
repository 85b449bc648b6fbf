import type { CodeFile } from '../../../apps/code/index.ts'
import { readBuiltFile } from '../../../apps/code/index.ts'
import {
  checkParameters,
  demandCode,
  earlierVersions,
  isBinaryFile,
  provenFile,
  readAlgorithm,
  readVersion,
  refuseDropping,
} from '../../../apps/measuring/index.ts'
import { readApproval } from '../../../apps/meters/index.ts'
import { warnOfMissingSandbox } from '../../../apps/operations/index.ts'
import { defined } from '../../../base/defined.ts'
import { uploadCalls } from '../../../contracts/code/store.ts'
import type { ProfiledRecord, RetiringRecord, SoftwareRecord } from '../../../contracts/measuring/model.ts'
import { ALGORITHMS, isProgram } from '../../../contracts/measuring/model.ts'
import { Approval } from '../../../contracts/pki/model.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { hashOfFile, readTextFile } from '../../../platform/whole-file.ts'
import { collect, reading, type SubmitOptions, submitting } from '../../command.ts'
import { YES } from '../../confirm.ts'
import { urlsOf } from '../../network.ts'
import { readArguments } from '../../options/arguments.ts'
import { printResult, say, usage, wholeNumber } from '../../output.ts'
import { printReceipt, readerOf, submitCall, submittingClient } from '../../submit/submit-call.ts'
import { card } from '../../table.ts'
import { warnOfWithdrawal } from '../meter/approval-warnings.ts'
import { parameterRows, retirementsOf } from './calibration.ts'
import { examineProgram, proposeProgram } from './program-versions.ts'

const EXPECT = [
  '--expect <file>',
  "a test vector's result from a native build or a reference table, as JSON; repeat it in the order of the vectors",
] as const

export const propose = submitting('propose')
  .description('propose a version of measuring software: an algorithm and its parameters')
  .argument('<software>', 'name of the software')
  .argument('<version>', 'version, such as 1.0.0')
  .argument('<parameters>', 'parameters as JSON; @FILE reads a file, - standard input')
  .option('--algorithm <name>', 'built-in algorithm, such as brake-2')
  .option('--code <file>', 'custom algorithm to upload: a WASI program, or a file from `etalon code build`')
  .option(
    '--vector <file>',
    'raw data to test it with, which makes it a program that voters attest; may be repeated',
    collect,
  )
  .option(...EXPECT, collect)
  .option('--device-parameters <file>', "a program's parameters per instrument, as JSON: {NAME: {minimum, maximum}}")
  .option('--device-values <file>', 'their values as JSON, once for all test vectors or once for each', collect)
  .option(
    '--retire-parameter <name>',
    'device parameter of an earlier version whose stored values this one ignores; may be repeated',
    collect,
  )
  .option('--no-profile', 'propose a program without a profile, which runs as under measuring 1.2.0')
  .option('--source <archive>', "a program's sources and build instructions; their SHA-256 is recorded")
  .requiredOption('--certificate <reference>', 'reference of the approval certificate')
  .option('--certificate-file <file>', 'certificate file; its SHA-256 is recorded')
  .option('--supersedes <version>', 'version that it replaces')
  .option('--allowed-from <height>', 'first height at which it can be used')
  .action(async (software, version, parametersText, options) => {
    const { algorithm, code, certificate, certificateFile, supersedes, allowedFrom } = options
    const certificateHash = certificateFile === undefined ? undefined : hashOfFile(certificateFile)
    const parameters = readArguments(parametersText)
    const terms = {
      software,
      version,
      certificate,
      ...defined({ certificateHash, supersedes, allowedFrom: wholeNumber('--allowed-from', allowedFrom) }),
    }
    const { vector, source, expect, deviceParameters, deviceValues, profile } = options
    const hasProgramOptions = !profile || [vector, source, expect, deviceParameters, deviceValues].some(Boolean)
    if (hasProgramOptions && code === undefined)
      throw usage('test vectors, sources, device parameters and profiles need a program', 'Add --code.')
    const retirements = () => retirementsOf(readerOf(options), { ...terms, retiredParameters: options.retireParameter })
    if (algorithm !== undefined && code === undefined) {
      const args = { ...terms, ...shippedAlgorithm(algorithm), parameters, ...(await retirements()) }
      return submitCall('measuring', 'propose', args, options)
    }
    if (algorithm !== undefined || code === undefined)
      throw usage('a version needs exactly one algorithm', 'Give either --algorithm or --code.')
    if (hasProgramOptions || isBinaryFile(code)) return proposeProgram(code, parameters, terms, options)
    const file = readBuiltFile(code, 'algorithm')
    checkParameters(file.text, parameters)
    const retired = await retirements()
    await upload(file, options)
    await submitCall(
      'measuring',
      'proposeCode',
      { ...terms, ...retired, codeHash: file.hash, parameters: JSON.stringify(parameters) },
      options,
    )
  })

/** Looks up a built-in algorithm, and returns its name and code hash. */
function shippedAlgorithm(algorithm: string): { readonly algorithm: string; readonly codeHash: string } {
  const shipped = ALGORITHMS.get(algorithm)
  if (shipped === undefined) {
    throw usage(`there is no algorithm ${algorithm}`, `The algorithms are: ${[...ALGORITHMS.keys()].join(', ')}.`)
  }
  return { algorithm, codeHash: shipped.codeHash }
}

async function upload({ text, hash, declaration }: CodeFile, options: SubmitOptions): Promise<void> {
  refuseExisting(options.out)
  const { client } = submittingClient(options)
  await warnOfMissingSandbox(urlsOf(options), say)
  say(`uploading ${declaration.name}, code ${hash}`)
  for (const part of uploadCalls(text, hash)) {
    const receipt = await client.submit('measuring', 'upload', part)
    if (receipt.status === 'refused') printReceipt(client, receipt, { json: options.json })
  }
}

export const show = reading('show')
  .description('show a version with its hashes, and save its code and its parameters')
  .argument('<software>', 'name of the software')
  .argument('<version>', 'version')
  .option('--code <file>', 'write its code to a file, if it is on the ledger')
  .option('--parameters <file>', 'write its parameters to a file')
  .action(async (software, version, options) => {
    const client = readerOf(options)
    const record = await readVersion(client, software, version)
    const { algorithm, codeHash, parameters, parametersHash, certificate, organization } = record
    refuseExisting(options.parameters)
    if (options.code !== undefined) {
      const code = isProgram(record)
        ? await provenFile(client, organization, codeHash)
        : await readAlgorithm(client, record)
      if (code === undefined)
        throw usage(
          `${algorithm} is not on the ledger`,
          '`etalon measure algorithms --verify` shows where its source files are.',
        )
      writeNewFile(options.code, code)
    }
    if (options.parameters !== undefined)
      writeNewFile(options.parameters, `${JSON.stringify(parameters, undefined, 2)}\n`)
    const text = card(`${software} ${version} of ${organization}`, [
      ['algorithm', algorithm],
      ['code', codeHash],
      ['parameters', parametersHash],
      ['certificate', certificate],
      ...(isProgram(record) ? programRows(record) : parameterRows(record)),
    ])
    printResult(options.json, record, text)
  })

const programRows = (record: ProfiledRecord): readonly (readonly [string, string])[] => [
  ['profile', `${record.profile ?? 'none'}`],
  ...parameterRows(record),
  ['sources', record.sourceHash],
  ...record.vectors.map(({ rawData }) => ['test vector', rawData] as const),
]

/** Approves a version only if the approver has its code: in this installation, or in the file that was examined. */
export const approve = submitting('approve')
  .description('approve a version, if its algorithm matches the built-in one or the given file')
  .argument('<software>', 'name of the software')
  .argument('<version>', 'version')
  .option('--code <file>', 'the file that you examined or rebuilt, if the algorithm is code on the ledger')
  .option('--source <archive>', 'the source archive that you examined, if the algorithm is a program')
  .option(...EXPECT, collect)
  .option(...YES)
  .action(async (software, version, options) => {
    const client = readerOf(options)
    const record = await readVersion(client, software, version)
    const { algorithm, codeHash, parametersHash, parameters } = record
    if (record.approved === null) refuseDropping(await earlierVersions(client, record, say), record)
    await (isProgram(record) ? examineProgram(client, record, options) : examineAlgorithm(record, options))
    say(`approving ${algorithm}, code ${codeHash}`)
    say(`  with parameters ${parametersHash}: ${JSON.stringify(parameters)}`)
    for (const row of parameterRows(record)) say(`  and ${row.join(' ')}`)
    const { deviceParameters, retiredParameters } = record as ProfiledRecord & RetiringRecord
    const args = { software, version, codeHash, parametersHash, ...defined({ deviceParameters, retiredParameters }) }
    // A certificate's reference is free text, which is a valid state key only if it has the form of an approval's id.
    if (new RegExp(Approval.pattern ?? '').test(record.certificate))
      warnOfWithdrawal(`the certificate of ${software} ${version} is`, await readApproval(client, record.certificate))
    await submitCall('measuring', 'approve', args, options)
  })

async function examineAlgorithm(
  record: SoftwareRecord,
  options: SubmitOptions & { readonly code?: string; readonly source?: string; readonly expect?: readonly string[] },
): Promise<void> {
  if (options.source !== undefined) throw usage('only a program has a source archive', 'Leave out --source.')
  if (options.expect !== undefined) throw usage('only a program has test vectors', 'Leave out --expect.')
  const code = options.code === undefined ? undefined : readTextFile(options.code)
  demandCode(record, code)
  if (code === undefined) return
  checkParameters(code, record.parameters)
  await warnOfMissingSandbox(urlsOf(options), say)
}

export const withdraw = submitting('withdraw')
  .description('withdraw a version for good; a manufacturer can withdraw only its own pending proposal')
  .argument('<software>', 'name of the software')
  .argument('<version>', 'version')
  .option('--reason <text>', 'reason to record', 'no reason given')
  .action((software, version, options) =>
    submitCall('measuring', 'withdraw', { software, version, reason: options.reason }, options),
  )
