/**
 * Released contracts depend on the parsers in frozen/, so their results must never change. Offline verification reads
 * records through this file instead, where a parsing mistake can be corrected without changing the frozen code. pki
 * 2.2.0 includes all current corrections.
 */
export { readWithIsoTimes as readCorrected } from './frozen/records/iso-times.js'
