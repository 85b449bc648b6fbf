/** Lists, exports and verifies the entries of the logbook. */

export { type LogExport, listLog, readLogExport } from './logbook.ts'
