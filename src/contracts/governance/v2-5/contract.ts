import { nextVersion } from '../../engine/next-version.js'
import { governance24 } from '../v2-4/contract.js'
import { Settings } from './settings.js'

/** Votes set a daily budget for each organization. */
export const governance25 = nextVersion(governance24, {
  version: '2.5.0',
  settings: { schema: Settings, defaults: { dailyBytesMax: 0 } },
})
