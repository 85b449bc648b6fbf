import type { Measured, ResultVerdicts } from '../../../apps/measuring/index.ts'
import { readInstrumentSigner } from '../../../apps/meters/index.ts'
import { runsVersion } from '../../../apps/operations/index.ts'
import { toHex } from '../../../base/bytes.ts'
import { defined } from '../../../base/defined.ts'
import { PAGE_MAX } from '../../../contracts/engine/argument-types.ts'
import { explain } from '../../../contracts/engine/schema.ts'
import {
  Inputs,
  isCode,
  isProgram,
  measuringKeys,
  programKind,
  type SoftwareRecord,
  type SystemRecord,
} from '../../../contracts/measuring/model.ts'
import {
  type EtalonClient,
  inputHashStatement,
  rawDataStatement,
  type VerifiedReceipt,
  type VerifiedState,
} from '../../../entries/client.ts'
import { submitting } from '../../command.ts'
import { checkPersonalData, PUBLISH_PERSONAL_DATA } from '../../options/personal-data.ts'
import { usage, wholeNumber } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { card } from '../../table.ts'
import { resultRows } from '../../text/code-text.ts'
import { provenanceRows } from '../../text/receipt-text.ts'
import { findingRows, verdictRows } from '../../text/verdict-text.ts'
import { refuseIgnoredValues } from './device-notices.ts'
import { measureWithProgram } from './program-results.ts'
import { RAW_DATA, readRawBytes, readRawData, withTableOptions } from './raw-data.ts'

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
  .option('--salt <hex>', "salt that the instrument hashed with a program's raw data (default: random)")
  .option(...PUBLISH_PERSONAL_DATA)
  .addHelpText(
    'after',
    '\nUnless the version is a program, the raw data goes on the ledger, where every organization keeps it.',
  )
  .action(async (system, version, inputsText, options) => {
    const client = readerOf(options)
    const record = (await currentState(client, measuringKeys.system(system))).value as SystemRecord | undefined
    const found = record && (await currentState(client, measuringKeys.software(record.software, version)))
    const used = found?.value as SoftwareRecord | undefined
    const about = { network: toHex(client.light.networkId), instrument: record?.instrument ?? '', system }
    // The system is unknown, so the call will be refused. Get that refusal from `measureAttested`, which does not put
    // the raw data on the ledger.
    if (record === undefined && (await runsVersion(client, 'measuring', '1.2.0')))
      return submitCall('measuring', 'measureAttested', { system, version, inputHash: '0'.repeat(64) }, options)
    if (record && used) await refuseIgnoredValues(client, record, used, await client.height())
    if (used === undefined ? record !== undefined && (await hasProgram(client, system)) : isProgram(used)) {
      const sign = (inputHash: string) =>
        signedOf(options, (counter) => inputHashStatement({ ...about, counter, inputHash }))
      const rawData = readRawBytes(inputsText, options)
      const minHeight = found?.height ?? 0
      return measureWithProgram({ system, version, used, minHeight, rawData, sign }, options, resultText)
    }
    if (options.salt !== undefined) throw usage('only a program uses a salt', 'Leave out --salt.')
    const inputs = await readRawData(inputsText, options)
    const signed = signedOf(options, (counter) => rawDataStatement({ ...about, counter, inputs }))
    const args = { system, version, ...defined({ signed }) }
    // If the version is unknown, the attempt must still be logged, and only `measureCode` accepts raw data of any
    // shape.
    const isOwnShape = used === undefined ? explain(Inputs, inputs) !== undefined : isCode(used)
    const method = isOwnShape ? 'measureCode' : 'signed' in args ? 'measureSigned' : 'measure'
    const all = { ...args, inputs: isOwnShape ? JSON.stringify(inputs) : inputs }
    checkPersonalData({ contract: 'measuring', method, args: all }, options)
    await submitCall('measuring', method, all, options, resultText)
  })

/**
 * Reads a state key. If it is absent, reads it again at the network's height, because the first replica may be behind.
 */
async function currentState(client: EtalonClient, key: string): Promise<VerifiedState> {
  const state = await client.state(key)
  return state.value === undefined ? client.state(key, { minHeight: await client.height() }) : state
}

/**
 * Returns whether any version of a system's software might be a program. If so, a mistyped version number must not put
 * the raw data on the ledger.
 */
async function hasProgram(client: EtalonClient, system: string): Promise<boolean> {
  const { versions } = await client.query('measuring', 'identify', { system, height: 0 })
  return versions.length >= PAGE_MAX || versions.some((it) => programKind(it) !== undefined)
}

/**
 * Returns the counter and signature from the options, or `undefined` for unsigned raw data. If the options name a
 * private key instead of a signature, it signs with that key.
 */
function signedOf(
  options: { readonly counter?: string; readonly signature?: string; readonly instrumentKey?: string },
  statementOf: (counter: number) => string,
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
  return { counter, signature: readInstrumentSigner(instrumentKey).signText(statementOf(counter)) }
}

function resultText({ result }: VerifiedReceipt): string {
  const { outcome, reason } = result as { outcome: string; reason?: string }
  if (outcome === 'measured') return measuredText(result as Measured)
  return `${outcome}: the version is ${reason}; the attempt is recorded in the system's log`
}

interface Shown {
  /** Whether this machine computed the result instead of the replicas. */
  readonly isLocal?: boolean
  /** Verdicts on the instrument that may be newer than the result's own findings. */
  readonly verdicts?: ResultVerdicts | undefined
}

/** Formats a result for display. */
export function measuredText(measured: Measured, { isLocal = false, verdicts }: Shown = {}): string {
  const { verdict, software, version } = measured.finding
  const findings = (verdicts ?? measured).quality?.findings ?? []
  const ownRows = findings.length === 0 ? [] : findingRows(findings)
  const rows = [
    ...resultRows(measured.finding),
    ...provenanceRows(measured, isLocal),
    ...(verdicts === undefined ? ownRows : verdictRows(verdicts)),
  ]
  return card(`${software} ${version}: ${verdict}${reservation(findings, verdicts)}`, rows)
}

/**
 * Returns a caveat for the headline if the instrument's key was not entitled or its verification had expired. The
 * algorithm's own verdict covers only the calculation.
 */
function reservation(findings: readonly string[], verdicts: ResultVerdicts | undefined): string {
  if (verdicts?.legal.verdict === 'not-entitled') return ", but the instrument's key was not entitled to sign"
  return findings.includes('verification-expired') ? ", but the instrument's verification had expired" : ''
}
