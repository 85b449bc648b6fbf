/**
 * Verifies evidence files offline: receipts, proofs, exports, signed meter records, series and calibration
 * certificates. It runs in Node, and takes a file's contents rather than its path.
 * @example
 * import { verifyEvidence } from 'etalon/verify'
 *
 * const { kind, valid } = await verifyEvidence(await readFile('certificate.xml'), { trust: [await readFile('roots.pem')] })
 * @module etalon/verify
 */
import '../platform/require-node.ts'

export type { ChargeDetailVerdict } from '../apps/bills/reports/charge-details.ts'
export type { PeriodsFinding } from '../apps/bills/reports/charge-periods.ts'
export type { StatedTime } from '../apps/bills/reports/charge-times.ts'
export type { RecordsBill } from '../apps/bills/reports/records-bill.ts'
export type { KeyAttestation } from '../apps/bills/smart-meter/attestation.ts'
export type { CheckedReading, SmartMeterVerdict } from '../apps/bills/smart-meter/verdict.ts'
export type { Certificate } from '../apps/certificates/dcc/certificate.ts'
export type { CertificateVerdict } from '../apps/certificates/dcc/interface.ts'
export type { ExportSummary } from '../apps/evidence/block-export.ts'
export type { DivergenceVerdict } from '../apps/evidence/divergence-verdict.ts'
export { verifyEvidence } from '../apps/evidence/evidence.ts'
export type { EvidenceOptions, EvidenceProgress, EvidenceVerdict } from '../apps/evidence/interface.ts'
export type { AnchoredVerdicts, ReceiptVerdict } from '../apps/evidence/receipt.ts'
export type { RecordsVerdict } from '../apps/evidence/record-file.ts'
export type { FuelEvidence, StationWithResults } from '../apps/fuel/reports/evidence.ts'
export type { OfflineVerdict } from '../apps/records/offline/signatures.ts'
export type { Age } from '../apps/timestamp/age/report.ts'
export type { Wrapper } from '../apps/unwrap/unwrap.ts'
export type { ReceiptSummary, RecoverySummary } from '../apps/verdicts/receipt-summary.ts'
export type { Undecided } from '../apps/verdicts/undecided.ts'
export type { SignatureReport, TrustReport, ValidSignature } from '../apps/x509/report.ts'
export { EtalonError } from '../base/errors.ts'
export type { Reading } from '../metrology/formats/frozen/reading.ts'
export { parseGenesis } from '../protocol/codec/genesis.ts'
export type { BillVerdict, SeriesCharge, SeriesEnergy, SeriesFinding, SeriesVerdict } from './client.ts'
