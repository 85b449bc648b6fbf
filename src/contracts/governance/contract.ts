import type { Contract } from '../engine/contract.ts'
import { genesisEntries } from './genesis.ts'
import { propose } from './proposals/propose.ts'
import { vote, withdraw } from './proposals/vote.ts'
import { queries } from './queries.ts'
import { GOVERNANCE } from './records.ts'
import { refusals } from './refusals.ts'
import { announceKey } from './views/announce-key.ts'
import { ready } from './views/ready.ts'

/** Lets organizations vote on changes to views, organizations, and contract settings and versions. */
export const governance = {
  name: GOVERNANCE,
  version: '2.2.0',
  summary:
    'Voting by replica operators on replicas, organizations, proposal bounds, and contract settings and versions.',
  reads: ['identity'],
  writes: ['identity'],
  events: {
    'governance/proposed': 'An organization proposed changes.',
    'governance/voted': 'An organization voted on a proposal.',
    'governance/closed': 'A proposal was approved, rejected or withdrawn, or it became void.',
    'governance/view': 'A new view was created, with its first height.',
    'governance/ready': 'A replica has caught up with the network and proven the key that a proposal gives it.',
    'governance/key-announced': 'A replica announced its consensus key for the next view.',
  },
  refusals,
  methods: { propose, vote, withdraw, announceKey, ready },
  queries,
  genesis: genesisEntries,
} satisfies Contract<keyof typeof refusals>
