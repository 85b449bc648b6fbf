import { describe, expect, it } from 'vitest'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { announcementArguments, Chain, ed25519Key, genesisOf, readyArguments, transaction, VIEW } from './support.ts'

/** Changes of the view by votes (consensus.md, rule V1). The window of the test network is 8. */

const WINDOW = 8
const FOURTH = { organization: 'maker', consensusKey: ed25519Key(21), peerId: 'peer3', addresses: ['/ip4/127.0.0.1'] }

const start = () => new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW }))

const propose = (chain: Chain, changes: readonly object[], from = 'maker', validForMs = 1_000_000) =>
  chain.send('governance.propose', { from, args: { title: 'a change', changes, expiresMs: chain.timeMs + validForMs } })
const vote = (chain: Chain, from: string, proposal: number, approve = true) =>
  chain.send('governance.vote', { from, args: { proposal, approve } })
/** A member forwards the statement that the joining replica signed. */
const ready = (chain: Chain, replica = 3, seed = 21, said: object = {}) =>
  chain.send('governance.ready', { from: 'ptb', client: 'replica', args: readyArguments(chain, replica, seed, said) })
function announce(chain: Chain, from: string, seed: number, signedFor = from) {
  const args = announcementArguments(
    VIEW.findIndex(({ organization }) => organization === signedFor),
    seed,
  )
  return chain.send('governance.announceKey', { from, client: 'replica', args })
}
const view = async (chain: Chain, id?: number) => {
  const answer = await chain.ask('governance.view', id === undefined ? {} : { id })
  return (
    answer as unknown as { value: { id: number; from: number; replicas: { id: number; consensusKey: string }[] } }
  ).value
}

describe('a proposal', () => {
  it('adds a replica, with a new id, one window after the deciding vote', async () => {
    const chain = start()
    expect(propose(chain, [{ kind: 'add', ...FOURTH }]).value).toEqual({ proposal: 0, replicas: [3] })
    expect(await chain.ask('governance.candidates')).toMatchObject({ value: [{ replica: { id: 3 } }] })
    expect(vote(chain, 'inmetro', 0).value).toMatchObject({ status: 'open', approvals: 1, needed: 2, waitsFor: [3] })
    expect(ready(chain).value).toEqual({ proposal: 0, status: 'open', waitsFor: [] })
    const { value, events } = vote(chain, 'ptb', 0)
    expect(value).toMatchObject({ status: 'approved' })
    expect(events.map(({ name }) => name)).toEqual(['governance/voted', 'governance/view', 'governance/closed'])
    const newest = await view(chain)
    expect(newest).toMatchObject({ id: 1, from: chain.height + WINDOW + 1 })
    expect(newest.replicas.map(({ id }) => id)).toEqual([0, 1, 2, 3])
    expect(await chain.ask('governance.candidates')).toMatchObject({ value: [] })
    expect(vote(chain, 'body', 0).code).toBe('governance/not-open')
  })

  it.each([
    [99_999_998, ''],
    [99_999_999, 'runtime/invalid-arguments'],
  ])('can add a replica only if its id, which follows the founder %d, has at most eight digits', (id, code) => {
    const replicas = VIEW.map((replica, i) => (i === 2 ? { ...replica, id } : replica))
    const chain = new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas }))
    expect(propose(chain, [{ kind: 'add', ...FOURTH }]).value).toEqual({ proposal: 0, replicas: [id + 1] })
    expect(ready(chain, id + 1).code ?? '').toBe(code)
  })

  it('accepts votes only from organizations that run a replica, and only one vote from each', () => {
    const chain = start()
    propose(chain, [{ kind: 'remove', replica: 2 }])
    expect(vote(chain, 'maker', 0).code).toBe('governance/no-vote')
    expect(vote(chain, 'ptb', 0).code).toBe('')
    expect(vote(chain, 'ptb', 0).code).toBe('governance/voted-before')
  })

  it('is rejected when a quorum is no longer possible', () => {
    const chain = start()
    propose(chain, [{ kind: 'remove', replica: 2 }])
    expect(vote(chain, 'inmetro', 0, false).value).toMatchObject({ status: 'open' })
    expect(vote(chain, 'ptb', 0, false).value).toMatchObject({ status: 'rejected' })
  })

  it('accepts no votes once it has expired, and its candidate replicas are gone after the next proposal', async () => {
    const chain = start()
    propose(chain, [{ kind: 'add', ...FOURTH }], 'maker', 2_000)
    chain.block()
    chain.block()
    expect(vote(chain, 'ptb', 0).code).toBe('governance/not-open')
    propose(chain, [{ kind: 'remove', replica: 2 }])
    expect(await chain.ask('governance.candidates')).toMatchObject({ value: [] })
  })

  it('can replace a replica, and the replacement gets a new id', async () => {
    const chain = start()
    const added = { ...FOURTH, organization: 'body' }
    expect(propose(chain, [{ kind: 'add', ...added }]).code).toBe('governance/no-view')
    propose(chain, [
      { kind: 'remove', replica: 2 },
      { kind: 'add', ...added },
    ])
    ready(chain)
    vote(chain, 'inmetro', 0)
    vote(chain, 'ptb', 0)
    expect((await view(chain)).replicas.map(({ id }) => id)).toEqual([0, 1, 3])
  })

  it('becomes void if a view change has made its changes impossible', () => {
    const chain = start()
    propose(chain, [{ kind: 'remove', replica: 2 }])
    propose(chain, [{ kind: 'remove', replica: 2 }], 'grid')
    for (const from of ['inmetro', 'ptb']) vote(chain, from, 0)
    expect(vote(chain, 'inmetro', 1).value).toMatchObject({ status: 'open' })
    expect(vote(chain, 'ptb', 1).value).toMatchObject({ status: 'void' })
  })

  it('results in a single combined view if another proposal that changes the view passes in the same block', async () => {
    const chain = start()
    propose(chain, [{ kind: 'add', ...FOURTH }])
    propose(chain, [{ kind: 'rotate', replica: 0, consensusKey: ed25519Key(31) }], 'grid')
    ready(chain)
    ready(chain, 0, 31)
    vote(chain, 'inmetro', 0)
    vote(chain, 'inmetro', 1)
    chain.block(
      transaction('governance.vote', { from: 'ptb', args: { proposal: 0, approve: true } }),
      transaction('governance.vote', { from: 'ptb', args: { proposal: 1, approve: true } }),
      // Now four organizations vote, and three approvals are needed.
      transaction('governance.vote', { from: 'body', args: { proposal: 1, approve: true } }),
    )
    const newest = await view(chain)
    expect(newest).toMatchObject({ id: 1 })
    expect(newest.replicas.map(({ id }) => id)).toEqual([0, 1, 2, 3])
    expect(newest.replicas[0]?.consensusKey).toBe(ed25519Key(31))
  })
})

describe('V4: a proposal to add replicas', () => {
  const approved = (chain: Chain) => {
    propose(chain, [{ kind: 'add', ...FOURTH }])
    vote(chain, 'inmetro', 0)
    return vote(chain, 'ptb', 0)
  }

  it('stays open despite enough votes until the new replica reports that it is ready', async () => {
    const chain = start()
    expect(approved(chain).value).toMatchObject({ status: 'open', approvals: 2, needed: 2, waitsFor: [3] })
    expect(await view(chain)).toMatchObject({ id: 0 })
    const { value, events } = ready(chain)
    expect(value).toEqual({ proposal: 0, status: 'approved', waitsFor: [] })
    expect(events.map(({ name }) => name)).toEqual(['governance/ready', 'governance/view', 'governance/closed'])
    expect(await view(chain)).toMatchObject({ id: 1, from: chain.height + WINDOW + 1 })
  })

  it('passes only if every new replica has reported that it is ready within the last minute of block time', () => {
    const chain = start()
    const fifth = { ...FOURTH, organization: 'grid', consensusKey: ed25519Key(22), peerId: 'peer4' }
    propose(chain, [
      { kind: 'add', ...FOURTH },
      { kind: 'add', ...fifth },
    ])
    vote(chain, 'inmetro', 0)
    expect(vote(chain, 'ptb', 0).value).toMatchObject({ status: 'open', waitsFor: [3, 4] })
    expect(ready(chain).value).toMatchObject({ status: 'open', waitsFor: [4] })
    for (let i = 0; i < 60; i++) chain.block()
    expect(ready(chain, 4, 22).value).toMatchObject({ status: 'open', waitsFor: [3] })
    expect(ready(chain).value).toMatchObject({ status: 'approved' })
  })

  it('ignores votes from organizations that have since left the view', () => {
    const chain = start()
    approved(chain)
    propose(chain, [{ kind: 'remove', replica: 1 }])
    vote(chain, 'inmetro', 1)
    expect(vote(chain, 'body', 1).value).toMatchObject({ status: 'approved' })
    expect(ready(chain).value).toMatchObject({ status: 'open', waitsFor: [] })
    expect(vote(chain, 'body', 0).value).toMatchObject({ status: 'approved' })
  })

  it('accepts no readiness statement after the proposal has expired', () => {
    const chain = start()
    propose(chain, [{ kind: 'add', ...FOURTH }], 'maker', 2_000)
    chain.block()
    chain.block()
    expect(ready(chain).code).toBe('governance/not-open')
  })

  it('accepts another readiness statement from the same replica only if the statement is newer', () => {
    const chain = start()
    propose(chain, [{ kind: 'add', ...FOURTH }])
    const said = { height: chain.height, timeMs: chain.timeMs }
    expect(ready(chain).code).toBe('')
    expect(ready(chain, 3, 21, said).code).toBe('governance/ready-before')
    expect(ready(chain).code).toBe('')
  })
})

describe('V4: a key rotation', () => {
  const rotation = (seed: number) => ({ kind: 'rotate', replica: 0, consensusKey: ed25519Key(seed) })

  it('takes effect only after the replica proves that it holds the proposed key', async () => {
    const chain = start()
    propose(chain, [rotation(31)])
    expect(ready(chain, 0, 11).code).toBe('governance/bad-statement')
    vote(chain, 'inmetro', 0)
    expect(vote(chain, 'ptb', 0).value).toMatchObject({ status: 'open', waitsFor: [0] })
    expect(ready(chain, 0, 31).value).toEqual({ proposal: 0, status: 'approved', waitsFor: [] })
    expect((await view(chain)).replicas[0]?.consensusKey).toBe(ed25519Key(31))
    expect(await chain.ask('governance.candidates')).toMatchObject({ value: [] })
  })

  it('needs a separate proof of possession for each proposed key', () => {
    const chain = start()
    propose(chain, [rotation(31)], 'grid')
    propose(chain, [rotation(32), rotation(33)])
    for (const from of ['inmetro', 'ptb']) for (const proposal of [0, 1]) vote(chain, from, proposal)
    expect(ready(chain, 0, 32).value).toEqual({ proposal: 1, status: 'open', waitsFor: [0] })
    expect(ready(chain, 0, 33).value).toEqual({ proposal: 1, status: 'approved', waitsFor: [] })
  })
})

describe('consensus keys', () => {
  it('cannot be announced by a replica that does not hold them, so no replica can void a proposal by claiming the proposed key', () => {
    const chain = start()
    propose(chain, [{ kind: 'add', ...FOURTH }])
    const args = { ...announcementArguments(1, 41), consensusKey: FOURTH.consensusKey }
    expect(chain.send('governance.announceKey', { from: 'ptb', client: 'replica', args }).code).toBe(
      'governance/bad-key',
    )
    ready(chain)
    vote(chain, 'inmetro', 0)
    expect(vote(chain, 'body', 0).value).toMatchObject({ status: 'approved' })
  })

  it("cannot be claimed by copying another replica's key announcement", () => {
    const chain = start()
    expect(announce(chain, 'body', 41, 'ptb').code).toBe('governance/bad-key')
    expect(announce(chain, 'ptb', 41).code).toBe('')
  })

  it('take effect in the first view after their announcement, and cannot be announced twice', async () => {
    const chain = start()
    expect(announce(chain, 'ptb', 41).value).toEqual({ replica: 1 })
    expect(announce(chain, 'ptb', 42).code).toBe('')
    propose(chain, [{ kind: 'remove', replica: 2 }])
    for (const from of ['inmetro', 'ptb']) vote(chain, from, 0)
    expect((await view(chain)).replicas[1]?.consensusKey).toBe(ed25519Key(42))
    expect((await view(chain, 0)).replicas[1]?.consensusKey).toBe(VIEW[1]?.consensusKey)
    expect(announce(chain, 'ptb', 42).code).toBe('governance/key-used')
    expect(announce(chain, 'inmetro', 41).code).toBe('governance/key-used')
  })

  it('cannot be used by two replicas, whether they were proposed or announced', () => {
    const chain = start()
    expect(propose(chain, [{ kind: 'rotate', replica: 0, consensusKey: VIEW[1]?.consensusKey }]).code).toBe(
      'governance/key-used',
    )
    propose(chain, [{ kind: 'rotate', replica: 0, consensusKey: ed25519Key(51) }])
    ready(chain, 0, 51)
    announce(chain, 'body', 51)
    vote(chain, 'inmetro', 0)
    expect(vote(chain, 'ptb', 0).value).toMatchObject({ status: 'void' })
  })
})
