/** Obtains time stamps for blocks, and verifies the age of evidence by them. */

export type { Age } from './age/report.ts'
export { judgeAge } from './age/verdict.ts'
export { attachments, writeAttachments } from './attach.ts'
export { Authority } from './authority.ts'
export { StampFolder } from './folder.ts'
export { healthOf, TIMESTAMP_METRICS } from './metrics.ts'
export { Stamper, type StamperOptions } from './stamper.ts'
