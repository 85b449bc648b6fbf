/** Exports the ledger as blocks or tables, and streams it into PostgreSQL. */

export { Feed } from './feed/feed.ts'
export { FEED_METRICS, healthOf } from './feed/metrics.ts'
export { type BlockSource, linesOf, writeExport, writeUnproven } from './file.ts'
export { writeReadings } from './readings.ts'
export { withStoredBlocks } from './stored-blocks.ts'
export type { FileFormat } from './tables/manifest.ts'
export { TABLE_NAMES } from './tables/schema.ts'
export { addToTables } from './write-tables.ts'
