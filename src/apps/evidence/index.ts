/** Identifies an evidence file and verifies it offline, up to a whole ledger. */

export {
  type BlockLine,
  EXPORT_LINE_LENGTH_MAX,
  type ExportSummary,
  type LinkLine,
  lineTooLong,
  verifyExport,
} from './block-export.ts'
export { HASHES, isSignedBy } from './detached-signature.ts'
export { verifyDivergence } from './divergence.ts'
export type { DivergenceVerdict } from './divergence-verdict.ts'
export { type EvidenceKind, evidenceBytesMax, HEAD_BYTES, KINDS, kindOf, kindOfHead } from './kind.ts'
export { LedgerAudit } from './ledger-audit.ts'
export { verifyLogExport } from './log-export.ts'
export { checkOptions } from './options.ts'
export { headersOf } from './proven.ts'
export { readInstrumentState, verifyReceipt } from './receipt.ts'
export { verifyRecords } from './record-file.ts'
export { RecordingClient } from './recording-client.ts'
export { validityOf, verifyContainer, verifyOffline } from './records.ts'
