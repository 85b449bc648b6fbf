/** What the dashboard uses of this application. Unlike `index.ts`, it loads no Node module. */

export { findNaN, loadProgram, type ProgramInput, type ProgramOutcome } from './attestation/program.js'
export { measuringLog } from './client/measuring.js'
export { judgeResult, type ResultVerdicts } from './client/result-verdict.js'
export { provenFile } from './proven-file.js'
