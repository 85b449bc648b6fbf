import { describe, expect, it } from 'vitest'
import type { Status } from '../../src/protocol/codec/peer-status.ts'
import type { Abstention, ReplicaInfo } from '../../src/protocol/types/index.ts'
import { type Heard, networkView, type OwnState } from '../../src/replica/status/network-view.ts'

const NOW_MS = 100_000
const MEMBERS = ['nmi', 'notified', 'maker', 'utility']
const view = { id: 0, replicas: MEMBERS.map((organization, id) => ({ id, organization }) as ReplicaInfo) }
const SELF: OwnState = { id: 0, silentUntil: 0 }

const status = (abstention?: Abstention, abstainsUntil = 0) =>
  ({ abstainsUntil, ...(abstention && { abstention }) }) as Status

/** Statuses of replicas 1 to 3, received a second ago unless undefined. */
const heard = (...peers: readonly (Status | undefined)[]): Heard => ({
  statuses: new Map(
    peers.flatMap((peer, i) => (peer === undefined ? [] : [[i + 1, { status: peer, atMs: NOW_MS - 1_000 }]])),
  ),
})

describe("T4: the network's quorum status", () => {
  it('is `present` while enough members vote, and comes with a list of the members that abstain', () => {
    const seen = networkView(view, SELF, heard(status(), status(), status('barred', 33)), NOW_MS)
    expect(seen).toEqual({
      voting: 3,
      needed: 3,
      quorum: 'present',
      silent: [{ replica: 3, organization: 'utility', why: 'barred', until: 33 }],
    })
  })

  it('is `forming` while too few members vote, but the absent members may return', () => {
    const seen = networkView(view, SELF, heard(status(), undefined, undefined), NOW_MS)
    expect(seen).toMatchObject({ voting: 2, quorum: 'forming' })
    expect(seen.advice).toContain('missing: maker, utility.')
  })

  it('is `lost` when too many disks are lost to ever reach a quorum, and explains how to recover', () => {
    const seen = networkView(view, SELF, heard(status(), status('lost'), status('lost')), NOW_MS)
    expect(seen).toMatchObject({ voting: 2, quorum: 'lost' })
    expect(seen.advice).toContain('etalon recovery')
  })

  it('counts a member as offline when its last status is old', () => {
    const { statuses } = heard(status(), status(), status())
    const old = { statuses: new Map([...statuses].map(([id, { status }]) => [id, { status, atMs: 0 }])) }
    expect(networkView(view, SELF, old, NOW_MS)).toMatchObject({ voting: 1, quorum: 'forming' })
  })

  it('does not count a member as voting while two processes use its key', () => {
    const seen = networkView(view, SELF, { ...heard(status(), status(), status('lost')), twins: [2] }, NOW_MS)
    expect(seen).toMatchObject({ voting: 2, quorum: 'forming' })
    expect(seen.advice).toContain('abstaining: maker (twin), utility (lost).')
  })

  it('lists members on another network, and advises a replica without a quorum to compare genesis files', () => {
    const alone = networkView(view, SELF, { statuses: new Map(), strangers: [1, 2, 3] }, NOW_MS)
    expect(alone.silent.map(({ why }) => why)).toEqual(['other-network', 'other-network', 'other-network'])
    expect(alone.advice).toMatch(
      /^3 peers run another network .*\(notified, maker, utility\): compare .*`etalon genesis`/,
    )
    const most = networkView(view, SELF, { ...heard(status(), status()), strangers: [3] }, NOW_MS)
    expect(most).toMatchObject({ quorum: 'present', silent: [{ replica: 3, why: 'other-network' }] })
    expect(most.advice).toBeUndefined()
  })
})
