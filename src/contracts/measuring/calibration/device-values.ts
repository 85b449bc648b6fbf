import type { StateView } from '../../engine/contract.ts'
import type { Problem } from '../arguments.ts'
import type { SoftwareRecord } from '../software/records.ts'
import type { SystemRecord } from '../systems/records.ts'
import {
  type Calibration,
  calibrationId,
  calibrations,
  type DeviceParameter,
  type DeviceValues,
  deviceParametersOf,
} from './records.ts'

/** The rules for device values, which the contract, the attesting replicas and every recomputation share. */

/** Returns why the declared device parameters are invalid or clash with the version's parameters, or `undefined`. */
export function declarationProblem(declared: readonly DeviceParameter[], parameters: object): string | undefined {
  for (const [at, { name, minimum, maximum }] of declared.entries()) {
    if (minimum > maximum) return `the minimum of ${name} is above its maximum`
    if (declared.findIndex((other) => other.name === name) < at) return `${name} is declared twice`
    if (Object.hasOwn(parameters, name)) return `${name} is both a parameter and a device parameter`
  }
  return undefined
}

/**
 * Returns why the values are invalid for the declared parameters, or `undefined` if they are valid. Not every parameter
 * needs a value.
 */
export function valuesProblem(declared: readonly DeviceParameter[], values: object): string | undefined {
  for (const name of Object.keys(values).sort()) {
    const value: unknown = (values as DeviceValues)[name]
    const range = declared.find((parameter) => parameter.name === name)
    if (range === undefined) return `the version declares no device parameter ${JSON.stringify(name.slice(0, 64))}`
    if (typeof value !== 'number') return `${name} must be an integer`
    if (value < range.minimum || value > range.maximum)
      return `${name} is ${value}, but the version permits ${range.minimum} to ${range.maximum}`
  }
  return undefined
}

/** Like `valuesProblem`, but also requires a value for every declared parameter. */
export function completeValuesProblem(declared: readonly DeviceParameter[], values: object): string | undefined {
  const missing = declared.find(({ name }) => !Object.hasOwn(values, name))
  return missing === undefined ? valuesProblem(declared, values) : `${missing.name} has no value`
}

/** Returns the parameters that a program receives: its version's parameters, merged with the device values. */
export const mergedParameters = (parameters: object, values: DeviceValues | undefined): object => ({
  ...parameters,
  ...values,
})

/**
 * Returns the device values with which a version runs in a system. Returns `null` if the version declares no device
 * parameters, or a problem if a value is missing or out of range.
 */
export function calibrationFor(
  state: StateView,
  system: SystemRecord,
  used: SoftwareRecord,
): Calibration | null | Problem {
  const declared = deviceParametersOf(used)
  if (declared.length === 0) return null
  const owner = system.instrument ?? system.system
  const record = calibrations.get(state, calibrationId(system))
  if (record === undefined) return { problem: `${owner} has no device values yet` }
  // Pass on only the values that this version declares. The record may also hold values for another version's
  // parameters.
  const isDeclared = ([name]: [string, number]): boolean => declared.some((parameter) => parameter.name === name)
  const values = Object.fromEntries(Object.entries(record.values).filter(isDeclared))
  const problem = completeValuesProblem(declared, values)
  if (problem !== undefined) return { problem: `${owner} cannot run ${used.version}: ${problem}` }
  return { values, revision: record.revision, entry: record.entry }
}
