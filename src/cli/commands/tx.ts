import { toBase64, toHex } from '../../base/bytes.ts'
import { timeText } from '../../base/time-text.ts'
import { refuseExisting } from '../../platform/new-file.ts'
import { unpackCommands } from '../../protocol/codec/commands.ts'
import { group, reading, submitting } from '../command.ts'
import { readArguments } from '../options/arguments.ts'
import { checkPersonalData, PUBLISH_PERSONAL_DATA } from '../options/personal-data.ts'
import { CheckFailed, printResult, readDuration, say, usage } from '../output.ts'
import { forget, outcomeOf, pendingTransaction } from '../submit/pending-transactions.ts'
import { printReceipt, readerOf, submitCall } from '../submit/submit-call.ts'
import { contentReader } from '../submit/submitter.ts'

/** Submits a transaction, waits until it is final, and verifies the receipt against the genesis. */
export const submit = submitting('submit')
  .description('submit a transaction, wait until it is final, and verify its receipt')
  .argument('<contract>', 'name of the contract')
  .argument('<method>', 'name of the method')
  .argument('[args]', 'arguments as JSON; @FILE reads a file, - standard input', '{}')
  .option(...PUBLISH_PERSONAL_DATA)
  .action((contract, method, argsText, options) => {
    const args = readArguments(argsText)
    checkPersonalData({ contract, method, args }, options)
    return submitCall(contract, method, args, options)
  })

const show = reading('show')
  .description('show the verified receipt of a final transaction')
  .argument('<id>', 'id of the transaction', readId)
  .option('--out <file>', 'write the receipt to a file')
  .action(async (id, options) => {
    refuseExisting(options.out)
    const client = readerOf(options)
    printReceipt(client, await client.receipt(id), options)
  })

const wait = reading('wait')
  .description('find out what happened to a transaction after a transaction/outcome-unknown error')
  .argument('<id>', 'id of the transaction', readId)
  .option('--for <duration>', 'how long to wait', '60s')
  .option('--out <file>', 'write the receipt to a file')
  .action(async (id, options) => {
    refuseExisting(options.out)
    const untilMs = performance.now() + readDuration(options.for)
    const client = readerOf(options)
    const transaction = pendingTransaction(id)
    const receipt =
      transaction === undefined ? await client.receipt(id) : await outcomeOf(client, transaction, untilMs, say)
    forget(id)
    if (receipt !== undefined) return printReceipt(client, receipt, options)
    const text = `transaction ${id} has expired and was not executed`
    printResult(options.json, { transaction: id, status: 'not-executed' }, text)
    throw new CheckFailed()
  })

const content = reading('content')
  .description("show a final transaction's arguments, such as a log entry's text")
  .argument('<id>', 'id of the transaction', readId)
  .addHelpText('after', '\nA replica answers only members and clients of its own organization.')
  .action(async (id, options) => {
    const client = readerOf(options, contentReader(options))
    const { organization, authentication, contract, method, args, rawArgs, validUntilMs } = await client.content(id)
    const who = authentication.mode === 'vouched' ? authentication.client : `key ${authentication.publicKey}`
    const result = { transaction: id, organization, contract, method, args, validUntil: timeText(validUntilMs) }
    const shown = rawArgs === undefined ? JSON.stringify(args, undefined, 2) : bytesText(rawArgs)
    const text = `${contract} ${method}, submitted by ${who} of ${organization}\n${shown}`
    printResult(options.json, { ...result, ...(rawArgs && { rawArgs: toBase64(rawArgs) }), ...authentication }, text)
    say('verified: the transaction id is a hash of this content')
  })

/** Shows arguments that are not JSON in hex, with one line for each command of a log. */
function bytesText(bytes: Uint8Array): string {
  const shown = (some: Uint8Array): string => `${some.length} bytes${some.length > 0 ? `: ${toHex(some)}` : ''}`
  const commands = unpackCommands(bytes)?.map((command, i) => `command ${i + 1}, ${shown(command)}`)
  return commands?.join('\n') ?? `unreadable arguments, ${shown(bytes)}`
}

function readId(text: string): string {
  if (/^[0-9a-f]{64}$/.test(text)) return text
  throw usage(`${text} is not a transaction id`, 'A transaction id has 64 hexadecimal digits.')
}

export const tx = group('tx').addCommand(submit).addCommand(show).addCommand(content).addCommand(wait)
