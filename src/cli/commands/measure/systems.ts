import type { Measured } from '../../../apps/measuring/results.js'
import { readInstrumentSigner } from '../../../apps/readers/instrument-key.js'
import { toHex } from '../../../base/bytes.js'
import { defined } from '../../../base/defined.js'
import { rawDataStatement, type SignedRawData, type VerifiedReceipt } from '../../../client/index.js'
import { explain } from '../../../contracts/engine/schema.js'
import { isCode, measuringKeys, type SoftwareRecord, type SystemRecord } from '../../../contracts/measuring/records.js'
import { Inputs } from '../../../contracts/measuring/schemas.js'
import { resultRows } from '../../code-text.js'
import { submitting } from '../../command.js'
import { say, usage, wholeNumber } from '../../output.js'
import { originRow } from '../../receipt-text.js'
import { readerOf, submitCall } from '../../submit-call.js'
import { card } from '../../table.js'
import { RAW_DATA, readRawData, withTableOptions } from './raw-data.js'

export const register = submitting('register')
  .description('register a measuring system')
  .argument('<system>', 'name of the measuring system')
  .argument('<software>', 'name of its software')
  .option('--operator <organization>', 'organization that submits its raw data (default: your own)')
  .option('--instrument <id>', 'instrument that must sign its raw data')
  .action(async (system, software, options) => {
    const { operator, instrument } = options
    await submitCall('measuring', 'register', { system, software, ...defined({ operator, instrument }) }, options)
  })

export const run = withTableOptions(submitting('run'))
  .description("compute a result from raw data, using a version of a system's software")
  .argument('<system>', 'name of the measuring system')
  .argument('<version>', 'version of its software')
  .argument('<inputs>', RAW_DATA)
  .option('--counter <n>', 'counter that the instrument signs with the raw data')
  .option('--signature <base64>', 'signature of the instrument')
  .option('--instrument-key <file>', "the instrument's private key (PEM), to sign the raw data")
  .action(async (system, version, inputsText, options) => {
    const inputs = await readRawData(inputsText, options)
    const client = readerOf(options)
    const record = (await client.state(measuringKeys.system(system))).value as SystemRecord | undefined
    const used = record && (await client.state(measuringKeys.software(record.software, version))).value
    const about = { network: toHex(client.light.networkId), instrument: record?.instrument ?? '', system, inputs }
    const args = { system, version, ...defined({ signed: signedOf(options, about) }) }
    say('warning: the raw data goes on the ledger, where every organization can read it and nobody can erase it')
    // Without a version, only this method takes raw data of any shape, so that the log can record the attempt.
    const isOwnShape = used === undefined ? explain(Inputs, inputs) !== undefined : isCode(used as SoftwareRecord)
    if (isOwnShape)
      return submitCall('measuring', 'measureCode', { ...args, inputs: JSON.stringify(inputs) }, options, resultText)
    await submitCall(
      'measuring',
      'signed' in args ? 'measureSigned' : 'measure',
      { ...args, inputs },
      options,
      resultText,
    )
  })

/** Returns the counter and the signature that the options give, and signs if they give a private key. */
function signedOf(
  options: { readonly counter?: string; readonly signature?: string; readonly instrumentKey?: string },
  about: Omit<SignedRawData, 'counter'>,
): { readonly counter: number; readonly signature: string } | undefined {
  const { signature, instrumentKey } = options
  const counter = wholeNumber('--counter', options.counter)
  if (counter === undefined && signature === undefined && instrumentKey === undefined) return undefined
  if (counter !== undefined && signature !== undefined) return { counter, signature }
  if (counter === undefined || instrumentKey === undefined)
    throw usage(
      'signed raw data needs both a counter and a signature',
      'Give --counter, and --signature or --instrument-key.',
    )
  return { counter, signature: readInstrumentSigner(instrumentKey).signText(rawDataStatement({ ...about, counter })) }
}

function resultText({ result }: VerifiedReceipt): string {
  const { outcome, reason } = result as { outcome: string; reason?: string }
  if (outcome === 'measured') return measuredText(result as Measured)
  return `${outcome}: the version is ${reason}; the attempt is recorded in the system's log`
}

/** Formats a result for people. No name from an algorithm has a space, so none can pass for the row of the origin. */
export function measuredText(measured: Measured): string {
  const { verdict, software, version } = measured.finding
  return card(`${software} ${version}: ${verdict}`, [...resultRows(measured.finding), originRow(measured)])
}
