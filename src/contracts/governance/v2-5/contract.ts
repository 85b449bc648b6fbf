import { defineQuery } from '../../engine/contract.ts'
import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { object } from '../../engine/type.ts'
import { observerList } from '../observers/records.ts'
import { Settings } from '../settings.ts'
import { governance24 } from '../v2-4/contract.ts'
import { retireKeys } from './retire-keys.ts'

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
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

/**
 * Adds votes to admit observers and to limit the bytes that each organization adds to the ledger per day. A takeover
 * clears the organization's open proposals and votes. A takeover and a switch back to an older governance version
 * cannot be pending at the same time, because the older version could not complete the takeover safely.
 */
export const governance25 = nextVersion(governance24, changes)
