/** Obtains time stamps for blocks, and verifies the age of evidence by them. */

export type { Age } from './age/report.js'
export { judgeAge } from './age/verdict.js'
export { attachments, writeAttachments } from './attach.js'
export { Authority } from './authority.js'
export { StampFolder } from './folder.js'
export { healthOf, TIMESTAMP_METRICS } from './metrics.js'
export { Stamper, type StamperOptions } from './stamper.js'
