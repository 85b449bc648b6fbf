import { codeText, uploadMethod, uploadRefusals } from '../../code/store.js'
import { Hash, Name } from '../../engine/argument-types.js'
import { defineQuery } from '../../engine/contract.js'
import { type ContractChanges, nextVersion } from '../../engine/next-version.js'
import { object } from '../../engine/type.js'
import { DeployingChangeArgument } from '../change-arguments.js'
import { proposeWith } from '../methods/propose.js'
import type { refusals } from '../refusals.js'
import { governance23 } from '../v2-3/contract.js'
import { deployments } from './records.js'

const added = {
  ...uploadRefusals('governance'),
  'governance/bad-deployment': {
    title: 'The code cannot be deployed under this name and version, or the contract cannot be retired',
    remedy: 'Correct what the detail names. A new file needs a higher version than the last one of its name.',
  },
  'governance/unknown-code': {
    title: 'The ledger has no file of code with this hash',
    remedy: 'Check the hash. A file that is not approved is removed when its organization uploads four more.',
  },
}

/** @internal The types of calls are generated from this export. */
export const changes = {
  version: '2.4.0',
  refusals: added,
  methods: {
    propose: proposeWith(DeployingChangeArgument, ['governance/bad-deployment']),
    upload: uploadMethod('governance', 'contract', { roles: 'any', kinds: ['admin'] }),
  },
  queries: {
    code: defineQuery({
      summary: 'The text of an uploaded file of code. Compare its SHA-256 with the hash.',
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

/** Votes deploy code that is on the ledger, and replace or retire it. */
export const governance24 = nextVersion(governance23, changes)
