import { describe, expect, it } from 'vitest'
import type { Status, WitnessedMember } from '../../src/protocol/codec/peer-status.ts'
import { PeerStatuses } from '../../src/replica/peering/peer-statuses.ts'
import { STATUS_MS_MAX } from '../../src/replica/peering/timing.ts'
import { Bridges } from '../../src/replica/status/bridges.ts'
import { networkView } from '../../src/replica/status/network-view.ts'
import { statusOf } from '../support/in-process.ts'

const unheard = (...ids: number[]) => ({ links: { broken: ids.map((replica) => ({ replica, via: replica })) } })
const member = (replica: number, changes: Partial<WitnessedMember> = {}): WitnessedMember => ({
  replica,
  abstention: undefined,
  abstainsUntil: 0,
  diskHung: false,
  ...changes,
})

/** Replica `self` in a view of `n` members. */
function setUp(n = 4, self = 0) {
  const replicas = Array.from({ length: n }, (_, id) => ({ id, organization: `org${id}` }))
  const view = { id: 0, replicas }
  const context = { self, views: { current: { view, members: new Map(replicas.map((it) => [it.id, it])) } } }
  const world = { nowMs: 0, twins: [], signers: [] }
  const chain = { final: 1, certificate: () => ({ signatures: world.signers.map((replica) => ({ replica })) }) }
  const peers = new PeerStatuses()
  const clock = { monotonicMs: () => world.nowMs }
  const bridges = new Bridges({
    context,
    execution: { chain },
    clock,
    peering: { peers, twins: { replicas: () => world.twins } },
  })
  bridges.check()
  return {
    world,
    bridges,
    hear: (from: number, changes: Partial<Status> = {}) =>
      peers.note(from, statusOf({ final: 1, ...unheard(), ...changes }), world.nowMs),
    finalize(...signers: number[]) {
      world.signers = signers
      chain.final += 1
      bridges.check()
    },
    seen: () =>
      networkView(view, { id: self, silentUntil: 0 }, { statuses: peers.all, bridged: bridges.members() }, world.nowMs),
  }
}

describe('T4: what a replica reports about other members', () => {
  it('covers only the members that it hears itself, and that another member does not', () => {
    const { bridges, hear, world } = setUp()
    hear(2, { abstention: 'barred', abstainsUntil: 9 })
    hear(1)
    expect(bridges.witnessed(unheard())).toEqual([])
    hear(1, { ...unheard(2, 3), witnessed: [member(3)] })
    expect(bridges.witnessed(unheard())).toEqual([member(2, { abstention: 'barred', abstainsUntil: 9 })])
    expect(bridges.witnessed(unheard(2))).toEqual([])
    world.twins = [2]
    expect(bridges.witnessed(unheard())).toMatchObject([{ abstention: 'twin' }])
    world.nowMs += STATUS_MS_MAX + 1
    hear(1, unheard(2))
    expect(bridges.witnessed(unheard())).toEqual([])
  })
})

describe('T4: a member that only a peer hears', () => {
  it("counts until that peer's status expires", () => {
    const { hear, seen, world } = setUp()
    hear(1, { witnessed: [member(2)] })
    expect(seen()).toMatchObject({ quorum: 'present', voting: 3, relayed: [{ replica: 2, via: 1 }] })
    world.nowMs += STATUS_MS_MAX + 1
    expect(seen()).toMatchObject({ quorum: 'forming', voting: 1 })
  })

  it.each([
    ['barred', { abstention: 'barred' }],
    ['lost', { abstention: 'lost' }],
    ['disk-hung', { diskHung: true }],
  ])('does not count while it is %s, even if it signed the last block', (why, changes) => {
    const { finalize, hear, seen } = setUp()
    finalize(0, 1, 2)
    hear(1, { witnessed: [member(2, changes)] })
    expect(seen()).toMatchObject({ quorum: 'forming', silent: [{ replica: 2, why, via: 1 }, { why: 'away' }] })
  })

  it('counts without a witness only for a while after signing a block, and only if a relay hears it', () => {
    const { finalize, hear, seen, world } = setUp()
    hear(1)
    expect(seen().voting).toBe(2)
    finalize(0, 1, 2)
    expect(seen()).toMatchObject({ quorum: 'present', relayed: [{ replica: 2, via: 1 }] })
    hear(1, unheard(2))
    expect(seen().voting).toBe(2)
    world.nowMs += STATUS_MS_MAX + 1
    hear(1)
    expect(seen().voting).toBe(2)
  })

  it('gets another relay if a second member depends on the first one', () => {
    const { hear, seen } = setUp(7)
    hear(1, { witnessed: [member(3), member(4)] })
    hear(2, { witnessed: [member(3)] })
    expect(seen().relayed).toMatchObject([
      { replica: 3, via: 2 },
      { replica: 4, via: 1 },
    ])
  })

  it('does not count at an observer, or on the word of a non-member or of a member in another view', () => {
    const observer = setUp(4, 99)
    observer.hear(1, { witnessed: [member(2)] })
    expect(observer.seen().voting).toBe(1)
    const { hear, seen } = setUp()
    hear(99, { witnessed: [member(2)] })
    hear(1, { view: 1, witnessed: [member(3)] })
    expect(seen().voting).toBe(2)
  })
})

describe('T4: one lying peer', () => {
  it('adds at most one member to the count', () => {
    const { hear, seen } = setUp(7)
    hear(1, { witnessed: [2, 3, 4, 5, 6].map((id) => member(id)) })
    expect(seen()).toMatchObject({ quorum: 'forming', voting: 3 })
  })

  it('cannot discredit a member that this replica or another peer hears', () => {
    const { hear, seen } = setUp()
    hear(1, { witnessed: [0, 2, 3].map((id) => member(id, { abstention: 'barred' })) })
    hear(2, { witnessed: [member(3)] })
    expect(seen().voting).toBe(4)
  })

  it('cannot make the replica advise a recovery', () => {
    const { hear, seen } = setUp()
    hear(1, { abstention: 'lost', witnessed: [2, 3].map((id) => member(id, { abstention: 'lost' })) })
    expect(seen().quorum).toBe('forming')
  })
})
