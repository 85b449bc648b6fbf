import { compareVersions } from '../engine/next-version.ts'
import type { RulesOf, VersionRow } from '../engine/version-table.ts'

export const VERSIONS = [
  { version: '2.2.0' },
  {
    version: '2.3.0',
    rules: {
      /** An admission may prove possession of its admin key, so that no member can void it by enrolling that key. */
      provesPossession: true,
    },
  },
  {
    version: '2.4.0',
    rules: {
      /** Votes can deploy and retire code, cancel a version switch, and replace an organization's lost admins. */
      deploysAndTakesOver: true,
      /** A new switch replaces those that would start at its height or later. */
      replacesSwitches: true,
    },
    methods: ['retireKeys', 'upload'],
    queries: ['code', 'deployments'],
  },
  {
    version: '2.5.0',
    rules: {
      /** Votes can admit replicas that receive the ledger and never vote. */
      admitsObservers: true,
      /** A setting limits the bytes that each organization adds to the ledger per day. */
      limitsDailyBytes: true,
      /** A takeover clears the organization's open proposals and votes. */
      clearsStolenVotes: true,
      /** A takeover and a switch to a version without this rule cannot be pending at the same time. */
      guardsWayBack: true,
    },
    queries: ['observers'],
  },
] as const satisfies readonly VersionRow[]

export type Rules = RulesOf<typeof VERSIONS>

/**
 * Returns whether a version number is high enough for a rule. The rules for checking and applying changes go by the
 * number, so they also apply to a program's own version with that number, whichever version's handlers it inherits.
 */
export const hasRule = (version: string, rule: keyof Rules): boolean =>
  VERSIONS.some((row) => 'rules' in row && rule in row.rules && compareVersions(version, row.version) >= 0)
