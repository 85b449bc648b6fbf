/** Verifies series of signed records and smart meter exports, judges bills by them, and words the verdicts. */

export { type ChargeDetailVerdict, compareChargeDetails } from './reports/charge-details.js'
export type { StatedTime } from './reports/charge-times.js'
export { energyChart } from './reports/chart.js'
export { findingText } from './reports/finding-text.js'
export { LANGUAGES, type Language, LOCALES } from './reports/languages.js'
export { seriesPage } from './reports/page.js'
export { billOf, energiesIn, type RecordsBill, withoutMatch, withUnconfirmedKey } from './reports/records-bill.js'
export {
  type BillReport,
  billRows,
  findingRows,
  overall,
  partyRows,
  registerText,
  seriesReport,
  sumReport,
} from './reports/report.js'
export { billText, rangeText } from './reports/sentence.js'
export { ENGLISH, type LocalZone, ownZone, Wording } from './reports/wording.js'
export { type BillVerdict, compareBill, parseBilled, total } from './series/bill.js'
export { quantityOf } from './series/billed-register.js'
export {
  archiveStateKey,
  chainTimeOf,
  chainValue,
  closingStateKey,
  entryHash,
  hashBytes,
  nextLink,
} from './series/chain.js'
export { byCounter, isNextCharge } from './series/counters.js'
export { chargeKey, type SeriesCharge } from './series/energy.js'
export {
  bareRecordOf,
  parseSeries,
  SERIES_TIME_MS_MAX,
  type SeriesClosing,
  type SeriesEntry,
  type SeriesFile,
} from './series/file.js'
export { isUndecided, makesIncomplete, type Period, type SeriesFinding } from './series/findings.js'
export { fitsName, fitsOutlet, SESSION_APART_MS } from './series/line.js'
export { cleanAmount, withPlaces } from './series/precision.js'
export type { SignatureCheck } from './series/records.js'
export { SERIES_CLOSINGS_MAX, SERIES_ENTRIES_MAX, SERIES_LENGTH_MAX, tooLarge } from './series/size.js'
export type { BillLine } from './series/sources.js'
export { type SeriesSum, sumSeries } from './series/sum.js'
export { isPlausible, statedTimeOf } from './series/uncertain-time.js'
export { energyValuesOf, exactText } from './series/values.js'
export { checkSession, readSeries, type SeriesOptions, type SeriesVerdict } from './series/verdict.js'
export type { Proofs } from './smart-meter/attestation.js'
export {
  exportTooLarge,
  isSignedData,
  isSmartMeterExport,
  isTrudiExport,
  profileText,
  ROOT_BYTES_MAX,
  SMART_METER_BYTES_MAX,
} from './smart-meter/container.js'
export { type Column, readProfiles } from './smart-meter/profile.js'
export { isUnchecked, smartMeterReport } from './smart-meter/report.js'
export { checkingWith, checkSeal, type SealChecker, type Sealed } from './smart-meter/seals.js'
export { beginSmartMeter, type SmartMeterVerdict } from './smart-meter/verdict.js'
