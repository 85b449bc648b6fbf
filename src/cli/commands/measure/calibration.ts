import { earlierVersions, type NewVersion, parametersToRetire } from '../../../apps/measuring/index.ts'
import { runsVersion } from '../../../apps/operations/index.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import { explain } from '../../../contracts/engine/schema.ts'
import {
  type CalibrationRecord,
  completeValuesProblem,
  type DeviceParameter,
  DeviceParameters,
  type DeviceValues,
  declarationProblem,
  deviceParametersOf,
  deviceValuesKey,
  measuringKeys,
  retiredParametersOf,
  type SoftwareRecord,
  type SystemRecord,
} from '../../../contracts/measuring/model.ts'
import type { EtalonClient, VerifiedReceipt } from '../../../entries/client.ts'
import { submitting } from '../../command.ts'
import { readJsonOrFile } from '../../options/arguments.ts'
import { say, usage, wholeNumber } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { warnOfUnusualCounter } from './device-notices.ts'

/** Commands and options for device parameters, whose values differ between instruments of the same type. */

export const calibrate = submitting('calibrate')
  .description("set an instrument's device values, within the ranges of an approved version")
  .argument('<system>', 'name of the measuring system')
  .argument('<version>', 'version whose ranges apply')
  .argument('<values>', 'the values to set, as JSON; @FILE reads a file, - standard input')
  .requiredOption('--reason <text>', "reason for the system's log, such as a calibration certificate's number")
  .option('--from-counter <n>', "instrument's first counter with the new values; required to change them")
  .action(async (system, version, text, options) => {
    const fromCounter = wholeNumber('--from-counter', options.fromCounter)
    const given = readValues(text)
    const values = JSON.stringify(given)
    const args = { system, version, values, reason: options.reason, ...defined({ fromCounter }) }
    const client = readerOf(options)
    if (fromCounter === undefined) {
      await demandMeasuring(client, '1.3.0', 'device parameters')
      // From 1.5.0 on, the contract checks this, after it has checked who may change the values.
      if (!(await runsVersion(client, 'measuring', '1.5.0'))) await refuseUndatedChange(client, system, given)
    } else {
      await demandMeasuring(client, '1.4.0', 'calibrations from a counter')
      await warnOfUnusualCounter(client, system, fromCounter)
    }
    const summary = ({ result }: VerifiedReceipt): string => `${system}: ${changesText(result as Calibrated)}`
    await submitCall('measuring', 'calibrate', args, options, summary)
  })

/**
 * Throws if the values would change those of an instrument. Without a counter, they would also apply to raw data from
 * before the adjustment that the operator has not submitted yet.
 * @throws EtalonError `measuring/no-counter`
 */
async function refuseUndatedChange(client: EtalonClient, name: string, given: DeviceValues): Promise<void> {
  const minHeight = await client.height()
  const system = (await client.state(measuringKeys.system(name), { minHeight })).value as SystemRecord | undefined
  if (system?.instrument === undefined) return
  const stored = (await client.state(deviceValuesKey(system), { minHeight })).value as CalibrationRecord | undefined
  const changed = Object.keys(given).filter((it) => Object.hasOwn(stored?.values ?? {}, it))
  if (changed.length === 0) return
  const detail = `changing ${changed.join(', ')} of ${system.instrument} needs --from-counter`
  throw EtalonError.reported('measuring/no-counter', detail, 'Read the next counter off the instrument, and pass it.')
}

/**
 * Returns the argument with which a proposal retires device parameters.
 * @throws EtalonError `runtime/unknown-method`, and as `parametersToRetire`
 */
export async function retirementsOf(
  client: EtalonClient,
  next: NewVersion,
): Promise<{ readonly retiredParameters?: readonly string[] }> {
  const retiredParameters = parametersToRetire(await earlierVersions(client, next, say), next)
  if (retiredParameters.length === 0) return {}
  await demandMeasuring(client, '1.5.0', 'retired parameters')
  say(`${next.version} retires ${retiredParameters.join(', ')}, so its results ignore any calibration of that`)
  return { retiredParameters }
}

/**
 * Throws unless the network runs at least this version of `measuring`.
 * @param feature a plural noun that names the feature in the error message
 * @throws EtalonError `runtime/unknown-method`
 */
export async function demandMeasuring(client: EtalonClient, version: string, feature: string): Promise<void> {
  if (await runsVersion(client, 'measuring', version)) return
  const remedy = `Upgrade all replicas, run \`etalon org propose contract measuring ${version}\`, and vote for it.`
  throw EtalonError.reported('runtime/unknown-method', `${feature} need measuring ${version}`, remedy)
}

/** A calibration's result or event. */
export type Calibrated = {
  readonly changes: readonly { readonly name: string; readonly from: number | null; readonly to: number }[]
  readonly fromCounter?: number
}

export function changesText({ changes, fromCounter = 0 }: Calibrated): string {
  const text = changes.map(({ name, from, to }) => `${name} ${from ?? 'unset'} -> ${to}`).join(', ')
  return fromCounter === 0 ? text : `${text} from counter ${fromCounter}`
}

/** Formats the device parameters that a version declares and retires. */
export const parameterRows = (record: SoftwareRecord): readonly (readonly [string, string])[] => [
  ...deviceParametersOf(record).map(
    ({ name, minimum, maximum }) => ['device parameter', `${name} from ${minimum} to ${maximum}`] as const,
  ),
  ...retiredParametersOf(record).map(
    (name) => ['retired parameter', `${name}, whose calibrations this version ignores`] as const,
  ),
]

function readValues(text: string): DeviceValues {
  const values = readJsonOrFile(text)
  const [name] = Object.entries(values).find(([, value]) => !Number.isSafeInteger(value)) ?? []
  if (name === undefined) return values as DeviceValues
  throw usage(`the device value ${name} is not an integer`, 'Use integers without quotes, in a small unit such as ppm.')
}

export interface DeviceOptions {
  readonly deviceParameters?: string
  readonly deviceValues?: readonly string[]
}

const DECLARATION = '{"gainPpm": {"minimum": -5000, "maximum": 5000}}'

/**
 * Reads a proposal's device parameters and each vector's values. It validates them as the contract would, so that
 * mistakes are caught before anything is uploaded.
 */
export function readDeviceOptions(
  { deviceParameters: text, deviceValues = [] }: DeviceOptions,
  parameters: object,
  vectors: number,
): { readonly deviceParameters?: readonly DeviceParameter[]; readonly valuesOfVectors: readonly DeviceValues[] } {
  if (text === undefined && deviceValues.length === 0) return { valuesOfVectors: [] }
  if (text === undefined) throw usage('--device-values needs device parameters', 'Add --device-parameters.')
  const ranges = Object.entries(readJsonOrFile(text))
  const declared = ranges.map(([name, range]) => ({ ...(range as object), name }) as DeviceParameter)
  const problem = explain(DeviceParameters, declared) ?? declarationProblem(declared, parameters)
  if (problem !== undefined)
    throw usage(`--device-parameters: ${problem}`, `Give integer ranges, as in ${DECLARATION}.`)
  const remedy = 'Give --device-values once for all test vectors, or once for each, with a value for every parameter.'
  if (deviceValues.length !== 1 && deviceValues.length !== vectors)
    throw usage(`--device-values is given ${deviceValues.length} times`, remedy)
  const given = deviceValues.map(readValues)
  for (const values of given) {
    const mismatch = completeValuesProblem(declared, values)
    if (mismatch !== undefined) throw usage(`--device-values: ${mismatch}`, remedy)
  }
  const valuesOfVectors = Array.from({ length: vectors }, (_, i) => (given[i] ?? given[0]) as DeviceValues)
  return { deviceParameters: declared, valuesOfVectors }
}
