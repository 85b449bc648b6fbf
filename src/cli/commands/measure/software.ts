import { readBuiltFile } from '../../../apps/code/built-file.js'
import type { CodeFile } from '../../../apps/code/proven-code.js'
import { checkParameters } from '../../../apps/measuring/parameters.js'
import { isBinaryFile } from '../../../apps/measuring/programs.js'
import { provenFile } from '../../../apps/measuring/proven-file.js'
import { demandCode, readAlgorithm, readVersion } from '../../../apps/measuring/results.js'
import { warnOfMissingSandbox } from '../../../apps/operations/versions.js'
import { defined } from '../../../base/defined.js'
import { eventsOfChain, measuringLog } from '../../../client/index.js'
import { uploadCalls } from '../../../contracts/code/store.js'
import { ALGORITHMS } from '../../../contracts/measuring/algorithms.js'
import type { SoftwareRecord } from '../../../contracts/measuring/records.js'
import { isProgram, type ProgramRecord } from '../../../contracts/measuring/v1-2/records.js'
import { refuseExisting, writeNewFile } from '../../../node/files/new-file.js'
import { hashOfFile, readTextFile } from '../../../node/files/whole-file.js'
import { readArguments } from '../../arguments.js'
import { collect, reading, type SubmitOptions, submitting } from '../../command.js'
import { urlsOf } from '../../network.js'
import { LISTED_MAX, printResult, readInteger, say, usage, wholeNumber } from '../../output.js'
import { computedByRow } from '../../receipt-text.js'
import { printReceipt, readerOf, submitCall, submittingClient } from '../../submit-call.js'
import { card, columns } from '../../table.js'
import { examineProgram, proposeProgram } from './program-versions.js'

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
    const hasProgramOptions = options.vector !== undefined || options.source !== undefined
    if (hasProgramOptions && code === undefined) throw usage('--vector and --source need a program', 'Add --code.')
    if (algorithm !== undefined && code === undefined)
      return submitCall('measuring', 'propose', { ...terms, ...shippedAlgorithm(algorithm), parameters }, options)
    if (algorithm !== undefined || code === undefined)
      throw usage('a version needs exactly one algorithm', 'Give either --algorithm or --code.')
    if (hasProgramOptions || isBinaryFile(code)) return proposeProgram(code, parameters, terms, options)
    const file = readBuiltFile(code, 'algorithm')
    checkParameters(file.text, parameters)
    await upload(file, options)
    await submitCall(
      'measuring',
      'proposeCode',
      { ...terms, codeHash: file.hash, parameters: JSON.stringify(parameters) },
      options,
    )
  })

/** Returns the algorithm of this installation with its hash. */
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
      ...(isProgram(record) ? programRows(record) : []),
    ])
    printResult(options.json, record, text)
  })

const programRows = ({ sourceHash, vectors }: ProgramRecord): readonly (readonly [string, string])[] => [
  ['sources', sourceHash],
  ...vectors.map(({ rawData }) => ['test vector', rawData] as const),
]

/** Approves a version only if the approver has its code: in this installation, or in the file that was examined. */
export const approve = submitting('approve')
  .description('approve a version, if its algorithm matches the built-in one or the given file')
  .argument('<software>', 'name of the software')
  .argument('<version>', 'version')
  .option('--code <file>', 'the file that you examined or rebuilt, if the algorithm is code on the ledger')
  .option('--source <archive>', 'the source archive that you examined, if the algorithm is a program')
  .action(async (software, version, options) => {
    const client = readerOf(options)
    const record = await readVersion(client, software, version)
    const { algorithm, codeHash, parametersHash, parameters } = record
    await (isProgram(record) ? examineProgram(client, record, options) : examineAlgorithm(record, options))
    say(`approving ${algorithm}, code ${codeHash}`)
    say(`  with parameters ${parametersHash}: ${JSON.stringify(parameters)}`)
    await submitCall('measuring', 'approve', { software, version, codeHash, parametersHash }, options)
  })

async function examineAlgorithm(
  record: SoftwareRecord,
  options: SubmitOptions & { readonly code?: string; readonly source?: string },
): Promise<void> {
  if (options.source !== undefined) throw usage('only a program has a source archive', 'Leave out --source.')
  const code = options.code === undefined ? undefined : readTextFile(options.code)
  demandCode(record, code)
  if (code === undefined) return
  checkParameters(code, record.parameters)
  await warnOfMissingSandbox(urlsOf(options), say)
}

export const identify = reading('identify')
  .description("show a system's software: versions, hashes, approvals and status")
  .argument('<system>', 'name of the measuring system')
  .action(async (system, options) => {
    const client = readerOf(options)
    const answer = await client.query('measuring', 'identify', { system, height: await client.height() })
    const { software, contract, versions } = answer
    const rows = versions.map(({ version, status, algorithm, codeHash, parametersHash, certificate, approvedBy }) => [
      version,
      status,
      algorithm,
      codeHash.slice(0, 16),
      parametersHash.slice(0, 16),
      certificate,
      approvedBy.join(' '),
    ])
    const head = ['version', 'status', 'algorithm', 'code', 'parameters', 'certificate', 'approved by']
    printResult(
      options.json,
      answer,
      `${system} runs ${software}, contract ${contract.code}\n${columns([head, ...rows])}`,
    )
  })

export const showLog = reading('log')
  .description("list a system's events, newest first, with proofs")
  .argument('<system>', 'name of the measuring system')
  .option('--limit <n>', 'maximum number of events', '20')
  .action(async (system, options) => {
    const limit = readInteger('--limit', options.limit, 1, LISTED_MAX)
    const client = readerOf(options)
    const events = []
    for await (const { counter, name, data, receipt } of eventsOfChain(client, measuringLog(system))) {
      const time = new Date(receipt.timeMs).toISOString()
      events.push({ counter, time, height: receipt.height, name, transaction: receipt.transaction, data })
      if (events.length >= limit) break
    }
    const rows = events.map(({ counter, time, name, data }) => [
      String(counter),
      time,
      name,
      [data.version, data.verdict ?? data.reason ?? data.software].filter((it) => it !== undefined).join(' '),
      name === 'measuring/measured' ? computedByRow(data).join(' ') : '',
    ])
    printResult(options.json, { system, events }, events.length === 0 ? 'no events' : columns(rows))
    const first = events.at(-1)?.counter ?? 1
    say(
      `${events.length} events, proven and complete${first > 1 ? `; a larger --limit shows ${first - 1} earlier events` : ''}`,
    )
  })
