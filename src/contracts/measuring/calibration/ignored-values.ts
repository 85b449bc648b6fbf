import type { Height } from '../../../protocol/types/index.ts'
import type { StateView } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { type SoftwareRecord, softwareVersions } from '../software/records.ts'
import type { SystemRecord } from '../systems/records.ts'
import { calibrationId, calibrations, type DeviceValues, deviceParametersOf, retiredParametersOf } from './records.ts'

/** Finds the stored values that a version must not ignore. The contract, the attesters and the commands share this. */

/**
 * The version for which a first value was set ahead of its `allowedFrom`. Until then the value corrects nothing, so
 * preparing an instrument for an update does not stop its current version.
 */
export const preparedFor = table<string, [software: string, owner: string, id: string, name: string]>('prepared-values')

function isDue(state: StateView, system: SystemRecord, name: string, height: Height): boolean {
  const version = preparedFor.get(state, [...calibrationId(system), name])
  const awaited = version === undefined ? undefined : softwareVersions.get(state, [system.software, version])
  // A version that is withdrawn before its first height never takes effect.
  return awaited === undefined || awaited.allowedFrom <= Math.min(height, awaited.withdrawn?.height ?? height)
}

/** Returns a system's stored values that a version neither declares nor retires, sorted by name. */
export function ignoredValuesAt(
  state: StateView,
  system: SystemRecord,
  used: SoftwareRecord,
  height: Height,
): DeviceValues {
  const covered = [...deviceParametersOf(used).map(({ name }) => name), ...retiredParametersOf(used)]
  const stored = Object.entries(calibrations.get(state, calibrationId(system))?.values ?? {})
  const ignored = stored.filter(([name]) => !covered.includes(name) && isDue(state, system, name, height))
  return Object.fromEntries(ignored.sort(([a], [b]) => (a < b ? -1 : 1)))
}

/** Returns a problem if a version ignores a stored value, although it was not approved as retiring that parameter. */
export function unretiredValueProblem(
  state: StateView,
  system: SystemRecord,
  used: SoftwareRecord,
  height: Height,
): string | undefined {
  const [name] = Object.keys(ignoredValuesAt(state, system, used, height))
  if (name === undefined) return undefined
  return `${used.version} ignores the device value ${name}; have a version approved that declares it, or that retires it with --retire-parameter`
}
