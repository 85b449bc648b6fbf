import type { Height } from '../../../protocol/types/index.ts'
import type { MethodContext, StateView } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { versionProblem } from '../algorithms/evaluation.ts'
import { canRun } from '../software/can-run.ts'
import { type SoftwareRecord, softwareVersions } from '../software/records.ts'
import type { SystemRecord } from '../systems/records.ts'
import { calibrationId, calibrations, deviceParametersOf } from './records.ts'

/**
 * Keeps an operator from avoiding a device value by choosing a version that does not read it. Instruments do not sign
 * the version, so the operator can pick any that is in force.
 */

/**
 * Maximum number of versions with device parameters tracked per software. Each is tracked until it is withdrawn or
 * superseded.
 * @limit versions. Beyond the limit: The oldest is dropped, so operators may again use versions that lack its device
 * parameters.
 */
const TRACKED_VERSIONS_MAX = 16

/**
 * The approved versions that declare device parameters, by software. This index exists because methods cannot iterate
 * over `softwareVersions`.
 */
const correctingVersions = table<readonly string[]>('correcting-versions')

const statusAt = (state: StateView, record: SoftwareRecord, height: Height) =>
  versionProblem(record, height, (it) => canRun(state, it))

/**
 * Adds an approved version to `correctingVersions` if it declares device parameters. Contract versions before 1.4.0 did
 * not do this on approval, so calibrations and measurements call this function too.
 */
export function trackVersion(ctx: Pick<MethodContext, 'state' | 'height'>, record: SoftwareRecord): void {
  const { software, version, approved } = record
  if (approved === null || deviceParametersOf(record).length === 0) return
  const tracked = correctingVersions.get(ctx.state, software) ?? []
  if (tracked.includes(version)) return
  const current = tracked.filter((it) => {
    const status = statusAt(ctx.state, softwareVersions.expect(ctx.state, [software, it]), ctx.height)
    return status !== 'withdrawn' && status !== 'superseded'
  })
  correctingVersions.set(ctx.state, software, [...current, version].slice(-TRACKED_VERSIONS_MAX))
}

/** Returns whether a tracked version that is in force declares a device parameter. */
export const isApplied = (state: StateView, software: string, name: string, height: Height): boolean =>
  (correctingVersions.get(state, software) ?? [])
    .map((version) => softwareVersions.expect(state, [software, version]))
    .some((it) => statusAt(state, it, height) === undefined && deviceParametersOf(it).some((own) => own.name === name))

/**
 * Returns a problem if a version ignores one of the system's device values while another version in force applies it.
 * Only the versions in `correctingVersions` are considered. If no version in force declares the parameter any more, its
 * value may be ignored, because the authorities then allow only versions without it.
 */
export function ignoredValueProblem(
  state: StateView,
  system: SystemRecord,
  used: SoftwareRecord,
  height: Height,
): string | undefined {
  const declares = (record: SoftwareRecord, name: string): boolean =>
    deviceParametersOf(record).some((parameter) => parameter.name === name)
  const names = Object.keys(calibrations.get(state, calibrationId(system))?.values ?? {})
  const ignored = names.filter((name) => !declares(used, name)).sort()
  if (ignored.length === 0) return undefined
  for (const version of correctingVersions.get(state, system.software) ?? []) {
    const other = softwareVersions.expect(state, [system.software, version])
    const name = statusAt(state, other, height) === undefined ? ignored.find((it) => declares(other, it)) : undefined
    if (name !== undefined) return `${used.version} ignores the device value ${name}, which ${version} applies`
  }
  return undefined
}
