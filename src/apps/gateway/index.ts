/** Receives signed records, anchors them, and archives them as series. */

export { type Gateway, type GatewayOptions, startGateway } from './gateway.js'
export { ownTokenPath } from './http/access.js'
export { callGateway } from './http/call.js'
export { TokenFile } from './http/token-file.js'
export { Topics } from './inputs/topics.js'
export { readingsOfBatches } from './readings.js'
export { GATEWAY_KEY_BYTES_MAX } from './sorting/judge-pool.js'
export { checkRecords, damageText } from './store/damage.js'
export { loadDatabaseCopy } from './store/load-database-copy.js'
export {
  copyDataFolder,
  DAMAGE_NOTE,
  type DataFolder,
  isDatabase,
  MARKER_FILE,
  openStore,
  STORE_FOLDER,
} from './store/open-store.js'
export type { Address } from './store/postgres/database.js'
export { USUAL_WORKERS, usualWorkers } from './workers.js'
