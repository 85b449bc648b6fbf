/** Approves measuring software, runs and attests it, and checks its results. */

export { fetchApproval, type ProvenApproval, readApproval } from './approval.js'
export { profileProblem } from './attestation/profile.js'
export type { ProgramRun } from './attestation/program-process.js'
export { createAttester } from './attestation/service.js'
export { judgeResult, type ResultVerdicts } from './client/result-verdict.js'
export {
  type CalibratedValue,
  calibrationsOf,
  correctedValues,
  highestCounter,
  ignoredValues,
  SEARCHED_MAX,
} from './device-values.js'
export { type DisputeFiles, DisputeFolder, parseSalt } from './dispute-folder.js'
export { demandExpected, type ExpectedResult } from './expected-result.js'
export { checkParameters } from './parameters.js'
export {
  checkProgram,
  defaultProfile,
  isBinaryFile,
  type ProgramFile,
  parametersArgument,
  readProgramFile,
  resultOf,
  runProgram,
  sayDiagnostics,
  sha256Of,
  warnOfLimits,
} from './programs.js'
export { PARTS_AT_ONCE, provenFile } from './proven-file.js'
export { rangeWarnings } from './ranges.js'
export {
  demandCode,
  demandHash,
  evaluateAgain,
  hashOf,
  type Measured,
  type MeasuredReceipt,
  measuredReceipt,
  readAlgorithm,
  readVersion,
} from './results.js'
export { earlierVersions, type NewVersion, parametersToRetire, refuseDropping } from './retired-parameters.js'
export { runVector, type Vector } from './vectors.js'
