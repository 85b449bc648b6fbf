/**
 * Released contracts reach the parsers in frozen/, so their results never change. Offline verification reads records
 * through this file, which may pass those parsers the parts that it corrects. pki 2.2.0 has adopted all corrections.
 */
export { readWithIsoTimes as readCorrected } from './frozen/records/iso-times.js'
