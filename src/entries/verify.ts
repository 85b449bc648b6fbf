/**
 * Verifies evidence files offline: receipts, proofs, exports, signed meter records, series and calibration
 * certificates. It runs in Node, and takes a file's contents rather than its path.
 * @example
 * import { verifyEvidence } from 'etalon/verify'
 *
 * const { kind, valid } = await verifyEvidence(await readFile('certificate.xml'), { trust: [await readFile('roots.pem')] })
 * @module etalon/verify
 */
import '../platform/require-node.js'

export type { ChargeDetailVerdict } from '../apps/bills/reports/charge-details.js'
export type { PeriodsFinding } from '../apps/bills/reports/charge-periods.js'
export type { StatedTime } from '../apps/bills/reports/charge-times.js'
export type { RecordsBill } from '../apps/bills/reports/records-bill.js'
export type { KeyAttestation } from '../apps/bills/smart-meter/attestation.js'
export type { CheckedReading, SmartMeterVerdict } from '../apps/bills/smart-meter/verdict.js'
export type { Certificate } from '../apps/certificates/dcc/certificate.js'
export type { CertificateVerdict } from '../apps/certificates/dcc/interface.js'
export type { ReceiptSummary, RecoverySummary } from '../apps/common/receipt-summary.js'
export type { Undecided } from '../apps/common/undecided.js'
export type { Wrapper } from '../apps/common/unwrap/unwrap.js'
export type { SignatureReport, TrustReport, ValidSignature } from '../apps/common/x509/report.js'
export type { ExportSummary } from '../apps/evidence/block-export.js'
export type { DivergenceVerdict } from '../apps/evidence/divergence-verdict.js'
export { verifyEvidence } from '../apps/evidence/evidence.js'
export type { EvidenceOptions, EvidenceProgress, EvidenceVerdict } from '../apps/evidence/interface.js'
export type { AnchoredVerdicts, ReceiptVerdict } from '../apps/evidence/receipt.js'
export type { RecordsVerdict } from '../apps/evidence/record-file.js'
export type { FuelEvidence, StationWithResults } from '../apps/fuel/reports/evidence.js'
export type { OfflineVerdict } from '../apps/records/offline/signatures.js'
export type { Age } from '../apps/timestamp/age/report.js'
export { EtalonError } from '../base/errors.js'
export type { Reading } from '../metrology/formats/frozen/reading.js'
export { parseGenesis } from '../protocol/codec/genesis.js'
export type { BillVerdict, SeriesCharge, SeriesEnergy, SeriesFinding, SeriesVerdict } from './client.js'
