/** What the dashboard uses of this application. Unlike `index.ts`, it loads no Node module. */

export { findNaN, loadProgram, type ProgramInput, type ProgramOutcome } from './attestation/program.ts'
export { measuringLog } from './client/measuring.ts'
export { judgeResult, type ResultVerdicts } from './client/result-verdict.ts'
export { provenFile } from './proven-file.ts'
