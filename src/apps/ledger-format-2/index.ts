/**
 * Reads the ledger of the format-2 release. The command line imports this folder only for such data.
 * src/protocol/codec/format-2.ts has the genesis and the signed bytes of that release.
 */
export type { StateLine, UnprovenLine } from './archive.js'
export { withArchive } from './export.js'
export { verifyLedger } from './verify-ledger.js'
