/** Builds and tries contracts and algorithms, and reads deployed ones with proof. */

export { buildCode } from './build.ts'
export { isBuiltFile, readBuiltFile, readSavedCode, writeBuiltFile } from './built-file.ts'
export { checkInitialState, sampleGenesisWarnings } from './initial-state.ts'
export { type CodeFile, provenCode } from './proven-code.ts'
export { readSourceMap, writeSourceMap } from './source-map-file.ts'
export { callsIn, type TrialOutcome, tryAlgorithm, tryContract } from './try-code.ts'
