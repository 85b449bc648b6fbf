import type { RulesOf, VersionRow } from '../engine/version-table.ts'

export const VERSIONS = [
  { version: '2.0.0' },
  {
    version: '2.1.0',
    rules: {
      /** A member can be limited to some calls. The runtime enforces the stored limits under every version. */
      limitsMembers: true,
    },
    methods: ['limit'],
    arguments: { enroll: ['allow'] },
  },
] as const satisfies readonly VersionRow[]

export type Rules = RulesOf<typeof VERSIONS>
