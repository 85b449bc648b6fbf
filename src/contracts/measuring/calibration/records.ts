import type { Digest } from '../../../protocol/types/index.ts'
import type { Moment } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import type { Profile, ProgramRecord, SoftwareRecord, TestVector } from '../software/records.ts'
import type { SystemRecord } from '../systems/records.ts'

/** What a software version declares about devices, and each instrument's device values. */

/** A parameter whose value differs between instruments of one type, and its permitted range, including both ends. */
export type DeviceParameter = { readonly name: string; readonly minimum: number; readonly maximum: number }

/** Values of device parameters, by name. */
export type DeviceValues = { readonly [name: string]: number }

/** A test vector. It has `deviceValues` if its version declares device parameters. */
export type DeviceTestVector = TestVector & { readonly deviceValues?: DeviceValues }

/** A version whose algorithm is a program, with its profile and device parameters. */
export type ProfiledRecord = Omit<ProgramRecord, 'vectors'> & {
  readonly vectors: readonly DeviceTestVector[]
  readonly profile?: Profile
  readonly deviceParameters?: readonly DeviceParameter[]
}

export const profileOf = (record: SoftwareRecord): Profile | undefined => (record as ProfiledRecord).profile

export const deviceParametersOf = (record: SoftwareRecord): readonly DeviceParameter[] =>
  (record as ProfiledRecord).deviceParameters ?? []

/** A version that may retire device parameters. */
export type RetiringRecord = SoftwareRecord & {
  /** The device parameters whose stored values the version may ignore. Its approvals cite them. */
  readonly retiredParameters?: readonly string[]
}

export const retiredParametersOf = (record: SoftwareRecord): readonly string[] =>
  (record as RetiringRecord).retiredParameters ?? []

/** The device values behind a result. */
export type Calibration = {
  readonly values: DeviceValues
  /** The number of this revision of the values. It is 1 for the first values, and grows by one with each change. */
  readonly revision: number
  /** The transaction that created this revision. */
  readonly entry: Digest
  /** The instrument's first counter to which this revision applies. Absent before `measuring` 1.4.0. */
  readonly fromCounter?: number
}

/** The current values of one instrument or system for one software, and the organization that last changed them. */
export type CalibrationRecord = Calibration & Moment & { readonly organization: string }

type CalibrationId = [software: string, owner: 'instrument' | 'system', id: string]

/**
 * The current device values. Each software has its own, so that a manufacturer cannot set or block the values for
 * another manufacturer's software.
 */
export const calibrations = table<CalibrationRecord, CalibrationId>('device-values')

/**
 * Returns the id of a system's record in `calibrations`. The values belong to the system's instrument if it has one, so
 * registering another system for that instrument does not reset them.
 */
export const calibrationId = ({ software, system, instrument }: SystemRecord): CalibrationId =>
  instrument === undefined ? [software, 'system', system] : [software, 'instrument', instrument]

/** Returns the full state key of a system's device values, for proven reads. */
export const deviceValuesKey = (system: SystemRecord): string => `measuring/${calibrations.key(calibrationId(system))}`
