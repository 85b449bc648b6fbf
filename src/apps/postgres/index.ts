/** Connects to PostgreSQL. */

export { tlsWarningOf } from './credentials.ts'
export { isPermanent, Pool } from './pool.ts'
export { type Settings, settingsOf } from './settings.ts'
export { ownTimeouts, queryWithoutTimeouts } from './timeouts.ts'
