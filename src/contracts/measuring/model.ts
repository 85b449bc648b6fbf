/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { ALGORITHMS } from './algorithms.ts'
export {
  type Evaluated,
  evaluateMeasurement,
  type Finding,
  findingHash,
  findingWith,
  inputHash,
  isShipped,
  type VersionProblem,
  versionProblem,
} from './evaluation.ts'
export {
  type Approval,
  isCode,
  type LogRecord,
  makers,
  measuringKeys,
  type SoftwareRecord,
  type SystemRecord,
  softwareVersions,
  systems,
} from './records.ts'
export { INTERVALS_MAX, Inputs, type InputsOf, type ParametersOf } from './schemas.ts'
export { type AlgorithmDefinition, defineAlgorithm } from './v1-1/define-algorithm.ts'
export type { Origin } from './v1-1/origin.ts'
export { type AlgorithmRun, evaluateCode, parseObject, Result, runAlgorithm } from './v1-1/run.ts'
export { proposeCode } from './v1-1/software.ts'
export { INPUTS_LENGTH_MAX, lastCounters } from './v1-1/systems.ts'
export { fileContent, joinParts, kindOfFile, uploadFileCalls } from './v1-2/files.ts'
export {
  type Attestation,
  type FileRecord,
  fileParts,
  files,
  isProgram,
  PROGRAM_BYTES_MAX,
  type ProgramKind,
  partCount,
  programKind,
} from './v1-2/records.ts'
export { canRun, VECTORS_MAX } from './v1-2/software.ts'
export { calibrationFor, completeValuesProblem, mergedParameters } from './v1-3/device-values.ts'
export {
  type Calibration,
  type CalibrationRecord,
  type DeviceParameter,
  type DeviceValues,
  deviceParametersOf,
  deviceValuesKey,
  NEWEST_PROFILE,
  type Profile,
  type ProfiledRecord,
  profileOf,
} from './v1-3/records.ts'
export { PROGRAM_RESULT_BYTES_MAX, ProgramResult } from './v1-3/result.ts'
export { DeviceParameters, declarationProblem } from './v1-3/software.ts'
export { calibrationAt, type Revision, timelinesOf, valuesAt } from './v1-4/revisions.ts'
export { ignoredValuesAt, unretiredValueProblem } from './v1-5/ignored-values.ts'
export { type RetiringRecord, retiredParametersOf } from './v1-5/records.ts'
