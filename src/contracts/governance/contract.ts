import { uploadMethod } from '../code/store.ts'
import { audit } from '../engine/audit.ts'
import type { Definition } from '../engine/version-table.ts'
import { code, deploymentList, versions } from './code/queries.ts'
import { events } from './events.ts'
import { genesisEntries } from './genesis.ts'
import { retireKeys } from './organizations/retire-keys.ts'
import { propose } from './proposals/propose.ts'
import { parameters, proposal, proposalList } from './proposals/queries.ts'
import { vote, withdraw } from './proposals/vote.ts'
import { GOVERNANCE } from './records.ts'
import { refusals } from './refusals.ts'
import { settings } from './settings.ts'
import type { Rules } from './versions.ts'
import { announceKey } from './views/announce-key.ts'
import { candidates, observers, view, viewList } from './views/queries.ts'
import { ready } from './views/ready.ts'

const upload = uploadMethod(GOVERNANCE, 'contract', { roles: 'any', kinds: ['admin'] })

/** Lets organizations vote on changes to views, organizations, and contract settings and versions. */
export const governance = (rules: Rules) =>
  ({
    name: GOVERNANCE,
    summary:
      'Voting by replica operators on replicas, organizations, proposal bounds, and contract settings and versions.',
    reads: ['identity'],
    writes: ['identity'],
    events,
    refusals,
    methods: { propose: propose(rules), vote, withdraw, announceKey, ready, retireKeys: retireKeys(rules), upload },
    queries: {
      view,
      views: viewList,
      proposal,
      proposals: proposalList,
      candidates,
      parameters,
      versions,
      audit,
      code,
      deployments: deploymentList,
      observers,
    },
    ...(rules.limitsDailyBytes && { settings }),
    genesis: genesisEntries,
  }) satisfies Definition<keyof typeof refusals>
