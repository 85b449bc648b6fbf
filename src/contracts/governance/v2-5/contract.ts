import { type ContractChanges, nextVersion } from '../../engine/next-version.js'
import { governance24 } from '../v2-4/contract.js'
import { retireKeys } from './retire-keys.js'
import { Settings } from './settings.js'

/** @internal The types of calls are generated from this export. */
export const changes = {
  version: '2.5.0',
  settings: { schema: Settings, defaults: { dailyBytesMax: 0 } },
  methods: { retireKeys },
} satisfies ContractChanges

/** Votes set a daily budget for each organization. A takeover clears open votes, and no switch back can strand it. */
export const governance25 = nextVersion(governance24, changes)
