/** A node's configuration, and the files of a new network or observer. */

export {
  API_ADDRESS,
  FORWARD_URLS_MAX,
  isPeerAddress,
  type NodeConfig,
  type NodeConfigFile,
  readConfig,
  readStoredConfig,
} from './config.ts'
export { attestationOptions, DEFAULTS, verifyWorkersDefault, withDefaults } from './config-defaults.ts'
export { importModule, loadContracts } from './contract-modules.ts'
export { likelyDataFolder } from './invalid-config.ts'
export { LiveOptions } from './live-options.ts'
export {
  createDevelopmentNetwork,
  type DevelopmentOptions,
  developmentOrganization,
  generateMemberKey,
  tokenHash,
} from './network-files.ts'
export { networkOf } from './network-id.ts'
export { createObserver } from './observer-files.ts'
