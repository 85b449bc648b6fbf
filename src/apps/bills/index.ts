/** Verifies series of signed records and smart meter exports, judges bills by them, and words the verdicts. */

export { type ChargeDetailVerdict, compareChargeDetails } from './reports/charge-details.ts'
export type { StatedTime } from './reports/charge-times.ts'
export { energyChart } from './reports/chart.ts'
export { findingText } from './reports/finding-text.ts'
export { LANGUAGES, type Language, LOCALES } from './reports/languages.ts'
export { seriesPage } from './reports/page.ts'
export { billOf, energiesIn, type RecordsBill, withoutMatch, withUnconfirmedKey } from './reports/records-bill.ts'
export {
  type BillReport,
  billRows,
  findingRows,
  overall,
  partyRows,
  registerText,
  seriesReport,
  sumReport,
} from './reports/report.ts'
export { billText, rangeText } from './reports/sentence.ts'
export { ENGLISH, type LocalZone, ownZone, Wording } from './reports/wording.ts'
export { type BillVerdict, compareBill, parseBilled, total } from './series/bill.ts'
export { quantityOf } from './series/billed-register.ts'
export {
  archiveStateKey,
  chainTimeOf,
  chainValue,
  closingStateKey,
  entryHash,
  hashBytes,
  nextLink,
} from './series/chain.ts'
export { byCounter, isNextCharge } from './series/counters.ts'
export { chargeKey, type SeriesCharge } from './series/energy.ts'
export {
  bareRecordOf,
  parseSeries,
  SERIES_TIME_MS_MAX,
  type SeriesClosing,
  type SeriesEntry,
  type SeriesFile,
} from './series/file.ts'
export { isUndecided, makesIncomplete, type Period, type SeriesFinding } from './series/findings.ts'
export { fitsName, fitsOutlet, SESSION_APART_MS } from './series/line.ts'
export { cleanAmount, withPlaces } from './series/precision.ts'
export type { SignatureCheck } from './series/records.ts'
export { SERIES_CLOSINGS_MAX, SERIES_ENTRIES_MAX, SERIES_LENGTH_MAX, tooLarge } from './series/size.ts'
export type { BillLine } from './series/sources.ts'
export { type SeriesSum, sumSeries } from './series/sum.ts'
export { isPlausible, statedTimeOf } from './series/uncertain-time.ts'
export { energyValuesOf, exactText } from './series/values.ts'
export { checkSession, readSeries, type SeriesOptions, type SeriesVerdict } from './series/verdict.ts'
export type { Proofs } from './smart-meter/attestation.ts'
export {
  exportTooLarge,
  isSignedData,
  isSmartMeterExport,
  isTrudiExport,
  profileText,
  ROOT_BYTES_MAX,
  SMART_METER_BYTES_MAX,
} from './smart-meter/container.ts'
export { type Column, readProfiles } from './smart-meter/profile.ts'
export { isUnchecked, smartMeterReport } from './smart-meter/report.ts'
export { checkingWith, checkSeal, type SealChecker, type Sealed } from './smart-meter/seals.ts'
export { beginSmartMeter, type SmartMeterVerdict } from './smart-meter/verdict.ts'
