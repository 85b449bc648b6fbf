import { defined } from '../../../base/defined.js'
import { EtalonError } from '../../../base/errors.js'
import { eventsOfChain, measuringLog, type VerifiedReceipt } from '../../../client/index.js'
import { type Finding, measuringKeys, type SoftwareRecord } from '../../../contracts/index.js'
import { ALGORITHMS } from '../../../contracts/measuring/algorithms.js'
import { quantityText } from '../../../metrology/formats/quantity-text.js'
import { hashOfFile } from '../../../node/files/whole-file.js'
import { readArguments } from '../../arguments.js'
import { reading, submitting } from '../../command.js'
import { LISTED_MAX, printResult, readInteger, say, usage, wholeNumber } from '../../output.js'
import { readerOf, submitCall } from '../../submit-call.js'
import { card, columns } from '../../table.js'
import { RAW_DATA, readRawData, withTableOptions } from './raw-data.js'

export const propose = submitting('propose')
  .description('propose a version of measuring software: an algorithm and its parameters')
  .argument('<software>', 'name of the software')
  .argument('<version>', 'version, such as 1.0.0')
  .argument('<parameters>', 'parameters as JSON; @FILE reads a file, - standard input')
  .requiredOption('--algorithm <name>', 'algorithm of this installation, such as brake-2')
  .requiredOption('--certificate <reference>', 'reference of the approval certificate')
  .option('--certificate-file <file>', 'file of the certificate, whose SHA-256 is recorded')
  .option('--supersedes <version>', 'version that it replaces')
  .option('--allowed-from <height>', 'first height at which it can be used')
  .action(async (software, version, parametersText, options) => {
    const { algorithm, certificate, certificateFile, supersedes, allowedFrom } = options
    const shipped = ALGORITHMS.get(algorithm)
    if (shipped === undefined) {
      throw usage(`there is no algorithm ${algorithm}`, `The algorithms are: ${[...ALGORITHMS.keys()].join(', ')}.`)
    }
    const certificateHash = certificateFile === undefined ? undefined : hashOfFile(certificateFile)
    const args = {
      software,
      version,
      algorithm,
      codeHash: shipped.codeHash,
      parameters: readArguments(parametersText),
      certificate,
      ...defined({ certificateHash, supersedes, allowedFrom: wholeNumber('--allowed-from', allowedFrom) }),
    }
    await submitCall('measuring', 'propose', args, options)
  })

/** Approves a version only if this installation has the same algorithm. */
export const approve = submitting('approve')
  .description('approve a version, if its algorithm is identical to that of this installation')
  .argument('<software>', 'name of the software')
  .argument('<version>', 'version')
  .action(async (software, version, options) => {
    const client = readerOf(options)
    const { value } = await client.state(measuringKeys.software(software, version))
    const record = value as SoftwareRecord | undefined
    if (record === undefined) {
      throw new EtalonError('measure/unknown-version', `${software} has no version ${version}`)
    }
    const { algorithm, codeHash, parametersHash, parameters } = record
    if (ALGORITHMS.get(algorithm)?.codeHash !== codeHash) {
      throw new EtalonError(
        'measure/other-code',
        `${algorithm} has code ${codeHash} on the ledger, and other code in this installation`,
        { remedy: 'Do not approve it. Compare the versions of etalon on both sides.' },
      )
    }
    say(`approving ${algorithm}, code ${codeHash}`)
    say(`  with parameters ${parametersHash}: ${JSON.stringify(parameters)}`)
    await submitCall('measuring', 'approve', { software, version, codeHash, parametersHash }, options)
  })

export const run = withTableOptions(submitting('run'))
  .description('compute a result from raw data with a version of the software of a system')
  .argument('<system>', 'name of the measuring system')
  .argument('<version>', 'version of its software')
  .argument('<inputs>', RAW_DATA)
  .action(async (system, version, inputs, options) => {
    const args = { system, version, inputs: await readRawData(inputs, options) }
    await submitCall('measuring', 'measure', args, options, resultText)
  })

function resultText({ result }: VerifiedReceipt): string {
  const { outcome, reason, finding } = result as { outcome: string; reason?: string; finding?: Finding }
  if (finding === undefined) return `${outcome}: the version is ${reason}; the log of the system records the attempt`
  return findingText(finding)
}

/** Formats a finding for people. */
export function findingText({ values, checks, amounts, verdict, software, version }: Finding): string {
  return card(`${software} ${version}: ${verdict}`, [
    ...values.map(({ name, ...text }) => [name, quantityText(text)] as const),
    ...checks.map(({ rule, demand, holds }) => [holds ? 'holds' : 'VIOLATED', `${rule}: ${demand}`] as const),
    ...amounts.map(({ name, amount, currency }) => [name, `${amount} ${currency}`] as const),
  ])
}

export const identify = reading('identify')
  .description('show the software of a system: versions, hashes, approvals and status')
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
  .description('list the events of a system, newest first, with proofs')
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
    ])
    printResult(options.json, { system, events }, events.length === 0 ? 'no events' : columns(rows))
    const first = events.at(-1)?.counter ?? 1
    say(
      `${events.length} events, proven and complete${first > 1 ? `; a larger --limit shows ${first - 1} earlier events` : ''}`,
    )
  })
