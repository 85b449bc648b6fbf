/** Approves measuring software, runs and attests it, and checks its results. */

export { fetchApproval, type ProvenApproval, readApproval } from './approval.ts'
export { profileProblem } from './attestation/profile.ts'
export type { ProgramRun } from './attestation/program-process.ts'
export { createAttester } from './attestation/service.ts'
export { judgeResult, type ResultVerdicts } from './client/result-verdict.ts'
export {
  type CalibratedValue,
  calibrationsOf,
  correctedValues,
  highestCounter,
  ignoredValues,
  SEARCHED_MAX,
} from './device-values.ts'
export { type DisputeFiles, DisputeFolder, parseSalt } from './dispute-folder.ts'
export { demandExpected, type ExpectedResult } from './expected-result.ts'
export { checkParameters } from './parameters.ts'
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
} from './programs.ts'
export { PARTS_AT_ONCE, provenFile } from './proven-file.ts'
export { rangeWarnings } from './ranges.ts'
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
} from './results.ts'
export { earlierVersions, type NewVersion, parametersToRetire, refuseDropping } from './retired-parameters.ts'
export { runVector, type Vector } from './vectors.ts'
