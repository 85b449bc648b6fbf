/**
 * Verifies evidence files offline: receipts, proofs, exports, signed meter records, series and calibration
 * certificates. It runs in Node, and takes a file's contents rather than its path.
 * @example
 * import { verifyEvidence } from 'etalon/verify'
 *
 * const { kind, valid } = await verifyEvidence(await readFile('certificate.xml'), { trust: [await readFile('roots.pem')] })
 * @module etalon/verify
 */
import '../../platform/require-node.js'

export { EtalonError } from '../../base/errors.js'
export type { BillVerdict, SeriesCharge, SeriesEnergy, SeriesFinding, SeriesVerdict } from '../../client/index.js'
export type { Reading } from '../../metrology/formats/frozen/reading.js'
export { parseGenesis } from '../../protocol/codec/genesis.js'
export type { Wrapper } from '../readers/unwrap/unwrap.js'
export type { Age } from './age/report.js'
export type { ChargeDetailVerdict } from './bill/charge-details.js'
export type { PeriodsFinding } from './bill/charge-periods.js'
export type { StatedTime } from './bill/charge-times.js'
export type { RecordsBill } from './bill/records-bill.js'
export type { ExportSummary } from './block-export.js'
export type { Certificate } from './dcc/certificate.js'
export type { DivergenceVerdict } from './divergence-verdict.js'
export { verifyEvidence } from './evidence.js'
export type { FuelEvidence, StationWithResults } from './fuel/evidence.js'
export type { CertificateVerdict, EvidenceOptions, EvidenceVerdict } from './interface.js'
export type { AnchoredVerdicts, ReceiptVerdict } from './receipt.js'
export type { ReceiptSummary, RecoverySummary } from './receipt-summary.js'
export type { RecordsVerdict } from './record-file.js'
export type { OfflineVerdict } from './signatures.js'
export type { KeyAttestation } from './smart-meter/attestation.js'
export type { SmartMeterVerdict } from './smart-meter/verdict.js'
export type { Undecided } from './undecided.js'
export type { SignatureReport, TrustReport, ValidSignature } from './x509/report.js'
