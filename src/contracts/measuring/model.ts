/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { ALGORITHMS } from './algorithms/built-in.ts'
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
} from './algorithms/evaluation.ts'
export { PROGRAM_RESULT_BYTES_MAX, ProgramResult } from './algorithms/output.ts'
export { type AlgorithmRun, evaluateCode, parseObject, Result, runAlgorithm } from './algorithms/run-code.ts'
export { calibrationFor, completeValuesProblem, mergedParameters } from './calibration/device-values.ts'
export { ignoredValuesAt, unretiredValueProblem } from './calibration/ignored-values.ts'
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
} from './calibration/records.ts'
export { calibrationAt, type Revision, timelinesOf, valuesAt } from './calibration/revisions.ts'
export { canRun, VECTORS_MAX } from './files/keep.ts'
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
} from './files/records.ts'
export { fileContent, joinParts, kindOfFile, uploadFileCalls } from './files/upload.ts'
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
export { INPUTS_LENGTH_MAX, lastCounters } from './results/measure.ts'
export type { Origin } from './results/records.ts'
export { INTERVALS_MAX, Inputs, type InputsOf, type ParametersOf } from './schemas.ts'
export { DeviceParameters, declarationProblem } from './software/approve.ts'
export { proposeCode } from './v1-1/software.ts'
export { type RetiringRecord, retiredParametersOf } from './v1-5/records.ts'
