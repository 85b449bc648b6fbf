import { audit } from '../engine/audit.ts'
import type { Definition } from '../engine/version-table.ts'
import { did } from './did.ts'
import { genesisEntries } from './genesis.ts'
import { enroll, limit, retire, rotate } from './methods.ts'
import { member, memberList, organization, organizationList } from './queries.ts'
import { IDENTITY } from './records.ts'
import { refusals } from './refusals.ts'
import type { Rules } from './versions.ts'

/**
 * Organizations with their roles, members and keys. Organizations come from the genesis document and from votes
 * (contract `governance`).
 */
export const identity = (rules: Rules) =>
  ({
    name: IDENTITY,
    summary: 'Organizations, their roles, and the members and keys that act for them.',
    reads: [],
    events: {
      'identity/enrolled': 'A member with a key was added to an organization.',
      'identity/retired': 'A member can no longer act for its organization.',
      'identity/key-rotated': "A member's key was replaced.",
      'identity/limited': 'An admin replaced the calls that a member may make: `allow`, which is `["*"]` for all.',
    },
    refusals,
    methods: { enroll: enroll(rules), retire, rotate, limit },
    queries: { organization, organizations: organizationList, member, members: memberList, did, audit },
    genesis: genesisEntries,
  }) satisfies Definition<keyof typeof refusals>
