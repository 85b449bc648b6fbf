import { defineQuery } from '../../engine/contract.js'
import { type ContractChanges, nextVersion } from '../../engine/next-version.js'
import { object } from '../../engine/type.js'
import { governance24 } from '../v2-4/contract.js'
import { observerList } from './records.js'
import { retireKeys } from './retire-keys.js'
import { Settings } from './settings.js'

/** @internal The types of calls are generated from this export. */
export const changes = {
  version: '2.5.0',
  settings: { schema: Settings, defaults: { dailyBytesMax: 0 } },
  methods: { retireKeys },
  queries: {
    observers: defineQuery({
      summary: 'Replicas that receive the ledger and never vote, in order of admission.',
      args: object({}),
      refusals: [],
      handler: (ctx) => observerList.get(ctx.state),
    }),
  },
} satisfies ContractChanges

/** Votes admit observers, and set a daily budget. A takeover clears open votes, and no switch back can strand it. */
export const governance25 = nextVersion(governance24, changes)
