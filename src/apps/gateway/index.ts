/** Receives signed records, anchors them, and archives them as series. */

export { type Gateway, type GatewayOptions, startGateway } from './gateway.ts'
export { ownTokenPath } from './http/access.ts'
export { callGateway } from './http/call.ts'
export { TokenFile } from './http/token-file.ts'
export { Topics } from './inputs/topics.ts'
export { readingsOfBatches } from './readings.ts'
export { GATEWAY_KEY_BYTES_MAX } from './sorting/judge-pool.ts'
export { checkRecords, damageText } from './store/damage.ts'
export { loadDatabaseCopy } from './store/load-database-copy.ts'
export {
  copyDataFolder,
  DAMAGE_NOTE,
  type DataFolder,
  isDatabase,
  MARKER_FILE,
  openStore,
  STORE_FOLDER,
} from './store/open-store.ts'
export type { Address } from './store/postgres/database.ts'
export { USUAL_WORKERS, usualWorkers } from './workers.ts'
