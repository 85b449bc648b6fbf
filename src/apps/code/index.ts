/** Builds and tries contracts and algorithms, and reads deployed ones with proof. */

export { buildCode } from './build.js'
export { isBuiltFile, readBuiltFile, readSavedCode, writeBuiltFile } from './built-file.js'
export { checkInitialState, sampleGenesisWarnings } from './initial-state.js'
export { type CodeFile, provenCode } from './proven-code.js'
export { readSourceMap, writeSourceMap } from './source-map-file.js'
export { callsIn, type TrialOutcome, tryAlgorithm, tryContract } from './try-code.js'
