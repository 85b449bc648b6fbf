import { audit } from '../engine/audit.ts'
import type { Contract } from '../engine/contract.ts'
import { did } from './did.ts'
import { genesisEntries } from './genesis.ts'
import { enroll, retire, rotate } from './methods.ts'
import { member, memberList, organization, organizationList } from './queries.ts'
import { IDENTITY } from './records.ts'
import { refusals } from './refusals.ts'

/**
 * Organizations with their roles, members and keys. Organizations come from the genesis document and from votes
 * (contract `governance`).
 */
export const identity = {
  name: IDENTITY,
  version: '2.0.0',
  summary: 'Organizations, their roles, and the members and keys that act for them.',
  reads: [],
  events: {
    'identity/enrolled': 'A member with a key was added to an organization.',
    'identity/retired': 'A member can no longer act for its organization.',
    'identity/key-rotated': "A member's key was replaced.",
  },
  refusals,
  methods: { enroll, retire, rotate },
  queries: { organization, organizations: organizationList, member, members: memberList, did, audit },
  genesis: genesisEntries,
} satisfies Contract<keyof typeof refusals>
