import { codeText, uploadMethod, uploadRefusals } from '../../code/store.ts'
import { Hash, Name } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { object } from '../../engine/type.ts'
import { DeployingChangeArgument } from '../arguments.ts'
import { deployments } from '../code/records.ts'
import { retireKeysWith } from '../organizations/retire-keys.ts'
import { proposeWith } from '../proposals/propose.ts'
import type { refusals } from '../refusals.ts'
import { governance23 } from '../v2-3/contract.ts'

const added = {
  ...uploadRefusals('governance'),
  'governance/bad-deployment': {
    title: 'The code cannot be deployed under this name and version, or the contract cannot be retired',
    remedy: 'Fix the problem in the detail. A new file needs a higher version than the last one with that name.',
  },
  'governance/bad-takeover': {
    title: 'The organization cannot be given this admin, or has no takeover to cancel',
    remedy: 'Fix the problem in the detail. `etalon keys admin` creates the file for a new admin.',
  },
  'governance/not-due': {
    title: 'The organization has no approved new admin, or the delay has not elapsed',
    remedy: 'No action is needed. Replicas retire the old keys automatically.',
  },
  'governance/unknown-code': {
    title: 'The ledger has no code file with this hash',
    remedy: 'Check the hash. An unapproved file is removed once its organization uploads four more.',
  },
}

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '2.4.0',
  refusals: added,
  events: {
    'governance/keys-retired': "An organization's members were retired because a vote gave it a new admin.",
    'governance/admin-replaced': 'All old keys of an organization are retired, and its new admin has taken over.',
  },
  methods: {
    propose: proposeWith(DeployingChangeArgument, ['governance/bad-deployment', 'governance/bad-takeover']),
    retireKeys: retireKeysWith(),
    upload: uploadMethod('governance', 'contract', { roles: 'any', kinds: ['admin'] }),
  },
  queries: {
    code: defineQuery({
      summary: 'The text of an uploaded code file. Compare its SHA-256 with the hash.',
      args: object({ code: Hash }),
      refusals: ['governance/unknown-code'],
      handler: (ctx, { code }) => codeText(ctx.state, code) ?? ctx.refuse('governance/unknown-code', `no file ${code}`),
    }),
    deployments: defineQuery({
      summary: 'The decisions to deploy or retire code under a name, oldest first.',
      args: object({ contract: Name }),
      refusals: [],
      handler: (ctx, { contract }) => deployments.get(ctx.state, contract) ?? [],
    }),
  },
} satisfies ContractChanges<keyof typeof refusals | keyof typeof added>

/**
 * Adds votes to deploy, replace or retire code on the ledger, to cancel a version switch, and to replace lost admins.
 */
export const governance24 = nextVersion(governance23, changes)
