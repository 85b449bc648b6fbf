export { REQUESTS_PER_SECOND_MAX } from './access.js'
export type { ApiModules, ApiOptions, BlockTimes } from './modules.js'
export { type Api, createApi } from './server.js'
export { provenReceipt } from './transactions.js'
