import type { Row } from '../../src/apps/operations/replica-states.ts'
import { RELEASE } from '../../src/base/release.ts'
import type { NodeStatus } from '../../src/node/api/responses.ts'

const ORGANIZATIONS = ['nmi', 'notified', 'maker', 'utility']

/** Returns the state of a replica in a network of four that works. */
export function stateOf(replica: number, changes: Partial<NodeStatus> = {}): Extract<Row, { status: NodeStatus }> {
  const members = ORGANIZATIONS.map((organization, id) => ({ replica: id, organization }))
  const status: NodeStatus = {
    replica,
    organization: ORGANIZATIONS[replica] ?? '',
    network: 'test',
    health: 'running',
    executed: 40,
    finalized: 40,
    oldest: 1,
    view: 0,
    regency: 5,
    leader: 1,
    waiting: 0,
    bounds: { transactionsMax: 2_048, bytesMax: 2_097_152, costMax: 4_096 },
    connected: [0, 1, 2, 3].filter((id) => id !== replica),
    peers: members
      .filter((member) => member.replica !== replica)
      .map((member) => ({ ...member, connected: true, accepted: 0 })),
    silentMembers: [],
    twins: [],
    voting: 4,
    votesNeeded: 3,
    quorum: 'present',
    release: RELEASE,
    contractVersions: [],
    missingVersions: [],
    withoutSandbox: [],
    pendingSwitches: [],
    takeovers: [],
    ...changes,
  }
  return { url: `http://127.0.0.1:800${replica}`, status }
}
