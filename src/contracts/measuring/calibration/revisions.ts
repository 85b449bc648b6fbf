import { assert } from '../../../base/assert.ts'
import type { Digest } from '../../../protocol/types/index.ts'
import type { MutableStateView, StateView } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import type { Problem } from '../arguments.ts'
import type { SoftwareRecord } from '../software/records.ts'
import type { SystemRecord } from '../systems/records.ts'
import { completeValuesProblem } from './device-values.ts'
import {
  type Calibration,
  type CalibrationRecord,
  calibrationId,
  calibrations,
  type DeviceValues,
  deviceParametersOf,
} from './records.ts'

/** Selects device values by an instrument's counter. The contract and the attesting replicas both use these rules. */

/**
 * Maximum number of values, including the current one, that the ledger keeps for one device parameter of an instrument.
 * @limit values. Beyond the limit: Raw data from before the oldest one gets `measuring/not-calibrated`.
 */
const TIMELINE_LENGTH_MAX = 64

/** The calibration that set a value, and the first counter to which it applies. */
export type Revision = {
  readonly revision: number
  readonly entry: Digest
  readonly organization: string
  readonly fromCounter: number
}

type DatedValue = Revision & { readonly value: number }

/**
 * The values that one device parameter has had. Both `revision` and `fromCounter` strictly increase along the list. The
 * last value is the one in `calibrations`, unless 1.3.0 has changed it since (see `storedTimeline`).
 */
const timelines = table<readonly DatedValue[], [software: string, owner: string, id: string, name: string]>('timelines')

const timelineId = (system: SystemRecord, name: string): [string, string, string, string] => [
  ...calibrationId(system),
  name,
]

/**
 * Returns a parameter's stored timeline, or `undefined` if there is none or it does not end with the current value.
 * That happens if 1.3.0 changed the value, because that version writes no timelines, whether it runs before an upgrade
 * or after a downgrade.
 */
function storedTimeline(state: StateView, system: SystemRecord, name: string, value: number) {
  const stored = timelines.get(state, timelineId(system, name))
  return stored?.at(-1)?.value === value ? stored : undefined
}

/** Returns the timeline for a value that 1.3.0 set. Such a value applies to every counter. */
function undatedTimeline({ revision, entry, organization }: CalibrationRecord, value: number): readonly DatedValue[] {
  return [{ value, revision, entry, organization, fromCounter: 0 }]
}

/**
 * Adds a calibration to the timelines. For each parameter that it sets, it replaces the earlier values that start at
 * the same counter or a higher one.
 */
export function addRevision(
  state: MutableStateView,
  system: SystemRecord,
  before: CalibrationRecord | undefined,
  given: DeviceValues,
  added: Revision,
): void {
  // First create timelines for values that version 1.3.0 set. This cannot wait, because `before` identifies the
  // calibration that they belong to, and is about to be overwritten.
  for (const [name, value] of Object.entries(before?.values ?? {})) {
    if (before !== undefined && storedTimeline(state, system, name, value) === undefined)
      timelines.set(state, timelineId(system, name), undatedTimeline(before, value))
  }
  for (const [name, value] of Object.entries(given)) {
    const earlier = timelines.get(state, timelineId(system, name)) ?? []
    assert(
      earlier.every(({ revision }) => revision < added.revision),
      'revisions increase',
    )
    const kept = earlier.filter(({ fromCounter }) => fromCounter < added.fromCounter)
    timelines.set(state, timelineId(system, name), [...kept, { ...added, value }].slice(-TIMELINE_LENGTH_MAX))
  }
}

/** Returns the timeline of each value that a system has, by parameter name. */
export function timelinesOf(
  state: StateView,
  system: SystemRecord,
): readonly (readonly [string, readonly DatedValue[]])[] {
  const record = calibrations.get(state, calibrationId(system))
  if (record === undefined) return []
  return Object.entries(record.values).map(([name, value]) => [
    name,
    storedTimeline(state, system, name, value) ?? undatedTimeline(record, value),
  ])
}

/** Returns the lowest counter to which all of a system's current values apply. */
export const currentSinceCounter = (state: StateView, system: SystemRecord): number =>
  Math.max(0, ...timelinesOf(state, system).map(([, timeline]) => timeline.at(-1)?.fromCounter ?? 0))

/**
 * Returns the value that each of a version's device parameters had at a counter. Parameters that were never set are
 * omitted. A value is `undefined` if the counter predates the oldest value that is kept.
 * @param counter the instrument's counter, or `undefined` for unsigned raw data, which gets the newest values
 */
export function valuesAt(
  state: StateView,
  system: SystemRecord,
  used: SoftwareRecord,
  counter = Number.MAX_SAFE_INTEGER,
): readonly (readonly [name: string, value: DatedValue | undefined])[] {
  const declared = deviceParametersOf(used).map(({ name }) => name)
  if (declared.length === 0) return []
  return timelinesOf(state, system)
    .filter(([name]) => declared.includes(name))
    .map(([name, timeline]) => [name, timeline.findLast(({ fromCounter }) => fromCounter <= counter)])
}

/**
 * Returns the device values with which a version runs in a system at a counter. Returns `null` if the version declares
 * no device parameters, or a problem if a value is missing, no longer kept, or out of range.
 * @param counter as for `valuesAt`
 */
export function calibrationAt(
  state: StateView,
  system: SystemRecord,
  used: SoftwareRecord,
  counter: number | undefined,
): Calibration | null | Problem {
  const declared = deviceParametersOf(used)
  if (declared.length === 0) return null
  const owner = system.instrument ?? system.system
  if (!calibrations.has(state, calibrationId(system))) return { problem: `${owner} has no device values yet` }

  const chosen = new Map<string, DatedValue>()
  for (const [name, dated] of valuesAt(state, system, used, counter)) {
    if (dated === undefined) return { problem: `${owner} no longer has the value of ${name} for counter ${counter}` }
    chosen.set(name, dated)
  }

  const values = Object.fromEntries([...chosen].map(([name, { value }]) => [name, value]))
  const problem = completeValuesProblem(declared, values)
  if (problem !== undefined) return { problem: `${owner} cannot run ${used.version}: ${problem}` }
  const { revision, entry, fromCounter } = [...chosen.values()].reduce((a, b) => (b.revision > a.revision ? b : a))
  return { values, revision, entry, fromCounter }
}
