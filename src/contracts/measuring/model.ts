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
export { PROGRAM_RESULT_BYTES_MAX, ProgramResult, Result } from './algorithms/output.ts'
export { type AlgorithmRun, evaluateCode, runAlgorithm } from './algorithms/run-code.ts'
export { DeviceParameters, INPUTS_LENGTH_MAX, ParametersText, parseObject, VECTORS_MAX } from './arguments.ts'
export {
  calibrationFor,
  completeValuesProblem,
  declarationProblem,
  mergedParameters,
} from './calibration/device-values.ts'
export { ignoredValuesAt, unretiredValueProblem } from './calibration/ignored-values.ts'
export {
  type Calibration,
  type CalibrationRecord,
  type DeviceParameter,
  type DeviceValues,
  deviceParametersOf,
  deviceValuesKey,
  type ProfiledRecord,
  profileOf,
  type RetiringRecord,
  retiredParametersOf,
} from './calibration/records.ts'
export { calibrationAt, type Revision, timelinesOf, valuesAt } from './calibration/revisions.ts'
export { fileContent, joinParts, kindOfFile, uploadFileCalls } from './files/content.ts'
export { type FileRecord, fileParts, files, PROGRAM_BYTES_MAX, type ProgramKind, partCount } from './files/records.ts'
export { type Attestation, lastCounters, type Origin } from './results/records.ts'
export { INTERVALS_MAX, Inputs, type InputsOf, type ParametersOf } from './schemas.ts'
export {
  type Approval,
  isCode,
  isProgram,
  makers,
  NEWEST_PROFILE,
  type Profile,
  programKind,
  type SoftwareRecord,
  softwareVersions,
} from './software/records.ts'
export { type LogRecord, measuringKeys, type SystemRecord, systems } from './systems/records.ts'
