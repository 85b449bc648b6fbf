/**
 * Reads ledgers written by the format-2 release. The CLI imports this folder only when it encounters such data.
 * src/protocol/codec/format-2.ts defines that release's genesis and signed statements.
 */
export type { ArchiveCheck, StateLine, UnprovenLine } from './archive.ts'
export { withArchive } from './export.ts'
export { verifyLedger } from './verify-ledger.ts'
