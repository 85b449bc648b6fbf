/** Identifies an evidence file and verifies it offline, up to a whole ledger. */

export {
  type BlockLine,
  EXPORT_LINE_LENGTH_MAX,
  type ExportSummary,
  type LinkLine,
  lineTooLong,
  verifyExport,
} from './block-export.js'
export { HASHES, isSignedBy } from './detached-signature.js'
export { verifyDivergence } from './divergence.js'
export type { DivergenceVerdict } from './divergence-verdict.js'
export { type EvidenceKind, evidenceBytesMax, HEAD_BYTES, KINDS, kindOf, kindOfHead } from './kind.js'
export { LedgerAudit } from './ledger-audit.js'
export { verifyLogExport } from './log-export.js'
export { checkOptions } from './options.js'
export { headersOf } from './proven.js'
export { readInstrumentState, verifyReceipt } from './receipt.js'
export { verifyRecords } from './record-file.js'
export { RecordingClient } from './recording-client.js'
export { validityOf, verifyContainer, verifyOffline } from './records.js'
