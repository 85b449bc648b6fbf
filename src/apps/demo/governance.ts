import type { MethodArgs } from '../../client/index.ts'
import type { Scene, Stage } from './stage.ts'

const WEEK_MS = 7 * 24 * 3_600_000
/** Shortest time between two analyses of a fuel region, so that the demo shows a verdict within a minute. */
const ANALYSIS_MS = 5_000

/**
 * The demo scene for governance. The organizations approve two proposals with the roles and settings that the other
 * scenes need. A third proposal stays open.
 */
export const governanceScene: Scene = {
  name: 'governance',
  // The scene is skipped if the network already has this key. It is a setting's key rather than a proposal's, because
  // `etalon up` also creates proposals to deploy code.
  mark: 'governance/parameters/fuel',
  async play(stage) {
    const voters = await votersOf(stage)
    const settings = await stage.clientOf('nmi').query('fuel', 'parameters', {})
    await decide(stage, voters, 'Every organization may enroll vehicles', [
      { kind: 'roles', organization: 'notified', roles: ['notified-body', 'laboratory', 'enroller'] },
      { kind: 'roles', organization: 'maker', roles: ['manufacturer', 'enroller'] },
    ])
    await decide(stage, voters, 'Analyse fuel regions more often', [
      { kind: 'parameters', contract: 'fuel', values: JSON.stringify({ ...settings, analysisMs: ANALYSIS_MS }) },
    ])
    const open = await propose(stage, 'The notified body may watch the market', [
      { kind: 'roles', organization: 'notified', roles: ['notified-body', 'laboratory', 'enroller', 'surveillance'] },
    ])
    // The proposal should stay open. With fewer than four voters, skip the two votes below, because they could decide
    // it.
    const [first, second, ...others] = voters
    if (first === undefined || second === undefined || others.length < 2) return
    await stage.submit(first, 'governance', 'vote', { proposal: open, approve: true })
    await stage.submit(second, 'governance', 'vote', { proposal: open, approve: false })
  },
}

type Changes = MethodArgs<'governance', 'propose'>['changes']

/** Returns the organizations with a replica. */
async function votersOf(stage: Stage): Promise<readonly string[]> {
  const { replicas } = await stage.clientOf('nmi').query('governance', 'view', {})
  return [...new Set(replicas.map(({ organization }) => organization))]
}

async function propose(stage: Stage, title: string, changes: Changes): Promise<number> {
  const expiresMs = Date.now() + WEEK_MS
  const { proposal } = await stage.submit('nmi', 'governance', 'propose', { title, changes, expiresMs })
  return proposal
}

/** Proposes changes, and has the organizations approve them until they take effect. */
async function decide(stage: Stage, voters: readonly string[], title: string, changes: Changes): Promise<void> {
  const proposal = await propose(stage, title, changes)
  for (const organization of voters) {
    const { status } = await stage.submit(organization, 'governance', 'vote', { proposal, approve: true })
    if (status !== 'open') return
  }
}
