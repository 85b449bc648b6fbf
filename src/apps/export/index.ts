/** Exports the ledger as blocks or tables, and streams it into PostgreSQL. */

export { Feed } from './feed/feed.js'
export { FEED_METRICS, healthOf } from './feed/metrics.js'
export { type BlockSource, linesOf, writeExport, writeUnproven } from './file.js'
export { writeReadings } from './readings.js'
export { withStoredBlocks } from './stored-blocks.js'
export type { FileFormat } from './tables/manifest.js'
export { TABLE_NAMES } from './tables/schema.js'
export { addToTables } from './write-tables.js'
