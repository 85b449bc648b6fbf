import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import {
  BUILT_IN_CONTRACTS,
  type Contract,
  createRuntime,
  defineMethod,
  object,
  Type,
} from '../../../src/contracts/index.ts'
import { Chain, ed25519Key, genesisOf, readyArguments, transaction, VIEW } from '../support.ts'

/**
 * Changes that organizations vote on, except views (docs/explanation/contracts/governance.md). The window of the test network is 8.
 */

const WINDOW = 8
const NOTHING = object({})
const LIMIT = object({ limit: Type.Integer({ minimum: 0, maximum: 9 }) })

/** A contract in two versions that return their version. */
const version = (number: string) =>
  ({
    name: 'dial',
    version: number,
    summary: 'Returns its version.',
    reads: [],
    events: {},
    refusals: {},
    methods: {
      say: defineMethod({
        summary: 'Returns it.',
        args: NOTHING,
        roles: 'any',
        events: [],
        refusals: [],
        handler: (ctx) => ({ version: number, ...ctx.producer(), ...ctx.settings<{ limit: number }>() }),
      }),
    },
    queries: {},
    settings: { schema: LIMIT, defaults: { limit: 3 } },
  }) satisfies Contract

const OLD = version('1.0.0')
const NEW = version('2.0.0')

const start = (...contracts: readonly Contract[]) =>
  new Chain([...BUILT_IN_CONTRACTS, ...contracts], genesisOf({ replicas: VIEW }))

/** Proposes changes and casts the votes that they need. */
function decide(chain: Chain, ...changes: readonly object[]) {
  const args = { title: 'a change', changes, expiresMs: chain.timeMs + 1_000_000 }
  const proposed = chain.send('governance.propose', { from: 'maker', args })
  if (proposed.code !== '') throw new Error(`${proposed.code}: ${proposed.receipt.detail}`)
  const { proposal } = proposed.value
  chain.send('governance.vote', { from: 'inmetro', args: { proposal, approve: true } })
  return chain.send('governance.vote', { from: 'ptb', args: { proposal, approve: true } })
}

const say = (chain: Chain) => chain.send('dial.say', { from: 'grid', client: 'c' })
const LATE = {
  from: 'late',
  authentication: { mode: 'signed', keyType: 'ed25519', publicKey: ed25519Key(77) },
} as const
const admission = {
  kind: 'admit',
  organization: 'late',
  name: 'Late Laboratory',
  roles: ['laboratory'],
  admin: { name: 'admin', keyType: 'ed25519', publicKey: ed25519Key(77) },
}

describe('organizations', () => {
  it('are admitted with an admin, who can act immediately', async () => {
    const chain = start()
    const enrol = () =>
      chain.send('identity.enroll', {
        ...LATE,
        args: { name: 'robot', keyType: 'ed25519', publicKey: ed25519Key(78), kind: 'client' },
      })
    expect(enrol().code).toBe('identity/unknown-key')
    expect(decide(chain, admission).value).toMatchObject({ status: 'approved' })
    expect(enrol().code).toBe('')
    expect(await chain.ask('identity.organization', { id: 'late' })).toMatchObject({
      value: { name: 'Late Laboratory', roles: ['laboratory'], admins: 1 },
    })
  })

  it('can be admitted together with their replica', async () => {
    const chain = start()
    const replica = { organization: 'late', consensusKey: ed25519Key(79), peerId: 'peer9', addresses: [] }
    expect(decide(chain, admission, { kind: 'add', ...replica }).value).toMatchObject({ status: 'open', waitsFor: [3] })
    const args = readyArguments(chain, 3, 79)
    expect(chain.send('governance.ready', { from: 'ptb', client: 'replica', args }).value).toMatchObject({
      status: 'approved',
    })
    expect(await chain.ask('governance.view')).toMatchObject({ value: { id: 1 } })
  })

  it('cannot be admitted in one proposal if they share an admin key', () => {
    const second = { ...admission, organization: 'later' }
    expect(() => decide(start(), admission, second)).toThrow('governance/key-used')
    const own = { ...second, admin: { ...admission.admin, publicKey: ed25519Key(78) } }
    expect(decide(start(), admission, own).value).toMatchObject({ status: 'approved' })
  })

  it('cannot act after they are expelled, whether by signed or vouched calls, and their id cannot be reused', () => {
    const chain = start()
    expect(decide(chain, { kind: 'expel', organization: 'grid' }).value).toMatchObject({ status: 'approved' })
    const args = { category: 'a', subject: 'b', payload: 'c' }
    expect(chain.send('logbook.append', { from: 'grid', args }).code).toBe('identity/organization-expelled')
    expect(chain.send('logbook.append', { from: 'grid', client: 'c', args }).code).toBe(
      'identity/organization-expelled',
    )
    expect(() => decide(chain, { ...admission, organization: 'grid' })).toThrow('governance/organization-known')
    expect(() => decide(chain, { kind: 'expel', organization: 'grid' })).toThrow('governance/unknown-organization')
  })

  it('that run a replica can be expelled only if that replica is removed too', async () => {
    const chain = start()
    const expel = { kind: 'expel', organization: 'body' }
    expect(() => decide(chain, expel)).toThrow('governance/runs-a-replica')
    expect(decide(chain, expel, { kind: 'remove', replica: 2 }).value).toMatchObject({ status: 'approved' })
    expect(await chain.ask('governance.view')).toMatchObject({ value: { replicas: [{ id: 0 }, { id: 1 }] } })
  })

  it('can be given new roles by a vote', () => {
    const chain = start()
    expect(decide(chain, { kind: 'roles', organization: 'grid', roles: ['nmi'] }).code).toBe('')
    expect(chain.send('pki.endorse', { from: 'grid', args: { instrument: 'meter' } }).code).toBe(
      'pki/unknown-instrument',
    )
  })

  it('cannot be admitted twice: the second proposal becomes void, including its other changes', async () => {
    const chain = start(OLD)
    const both = [{ kind: 'parameters', contract: 'dial', values: '{"limit":5}' }, admission]
    const args = { title: 'two', changes: both, expiresMs: chain.timeMs + 1_000_000 }
    chain.send('governance.propose', { from: 'grid', args })
    decide(chain, admission)
    chain.send('governance.vote', { from: 'inmetro', args: { proposal: 0, approve: true } })
    const last = chain.send('governance.vote', { from: 'ptb', args: { proposal: 0, approve: true } })
    expect(last.value).toMatchObject({ status: 'void' })
    expect(await chain.ask('governance.parameters', { contract: 'dial' })).toMatchObject({ value: null })
  })
})

describe('new contract settings', () => {
  it('apply from the first call after the deciding vote', async () => {
    const chain = start(OLD)
    const before = say(chain).value
    expect(before).toMatchObject({ limit: 3 })
    decide(chain, { kind: 'parameters', contract: 'dial', values: '{"limit":5}' })
    const after = say(chain).value
    expect(after).toMatchObject({ limit: 5, code: before.code })
    expect(after.parameters).not.toBe(before.parameters)
    expect(await chain.ask('governance.parameters', { contract: 'dial' })).toMatchObject({
      value: { values: { limit: 5 }, proposal: 0 },
    })
  })

  it.each<[string, string, string]>([
    ['an invalid value', 'dial', '{"limit":10}'],
    ['an unknown field', 'dial', '{"limit":1,"more":1}'],
    ['invalid JSON', 'dial', '{limit}'],
    ['a float', 'dial', '{"limit":1.5}'],
    ['an unknown contract', 'dials', '{"limit":1}'],
    ['a contract without settings', 'identity', '{}'],
  ])('are refused: %s', (_, contract, values) => {
    expect(() => decide(start(OLD), { kind: 'parameters', contract, values })).toThrow('governance/bad-parameters')
  })
})

describe('the block size limits', () => {
  const FOUNDING = { transactionsMax: 2_048, bytesMax: 2 * 1024 * 1024, costMax: 4_096 }
  const bounds = (changes: object) => ({ kind: 'bounds', ...changes })
  const newest = async (chain: Chain) => (await chain.ask('governance.view')) as unknown as { value: object }

  it('change through a new view with the same replicas, one window after the vote', async () => {
    const chain = start()
    expect(await newest(chain)).toMatchObject({ value: { id: 0, bounds: FOUNDING } })
    expect(decide(chain, bounds({ costMax: 50 })).value).toMatchObject({ status: 'approved' })
    const replicas = VIEW.map(({ id }) => ({ id }))
    expect(await newest(chain)).toMatchObject({
      value: { id: 1, from: chain.height + WINDOW + 1, replicas, bounds: { ...FOUNDING, costMax: 50 } },
    })
  })

  it('are kept when another limit or the set of replicas changes', async () => {
    const chain = start()
    decide(chain, bounds({ costMax: 50 }))
    decide(chain, bounds({ transactionsMax: 600 }))
    decide(chain, { kind: 'remove', replica: 2 })
    expect(await newest(chain)).toMatchObject({
      value: { id: 3, bounds: { ...FOUNDING, transactionsMax: 600, costMax: 50 } },
    })
  })

  it("can change in the same view as the replicas, and the proposal's last value for each limit wins", async () => {
    const chain = start()
    decide(chain, bounds({ costMax: 50, bytesMax: 600_000 }), { kind: 'remove', replica: 2 }, bounds({ costMax: 60 }))
    expect(await newest(chain)).toMatchObject({
      value: { id: 1, replicas: [{ id: 0 }, { id: 1 }], bounds: { ...FOUNDING, bytesMax: 600_000, costMax: 60 } },
    })
  })

  it('do not cause a new view if a vote sets them to their current values', async () => {
    const chain = start()
    expect(decide(chain, bounds(FOUNDING)).value).toMatchObject({ status: 'approved' })
    expect(await newest(chain)).toMatchObject({ value: { id: 0 } })
  })

  it.each<[string, number, number]>([
    ['transactionsMax', 512, 32_768],
    ['bytesMax', 524_288, 8_388_608],
    ['costMax', 1, 1_000_000],
  ])('accept the minimum and maximum of %s, and refuse values just outside that range', (name, minimum, maximum) => {
    for (const value of [minimum, maximum]) {
      expect(decide(start(), bounds({ [name]: value })).value).toMatchObject({ status: 'approved' })
    }
    for (const value of [minimum - 1, maximum + 1]) {
      expect(() => decide(start(), bounds({ [name]: value }))).toThrow('runtime/invalid-arguments')
    }
  })
})

describe('contract versions', () => {
  const code = (contract: Contract): string => String(say(start({ ...contract })).value.code)
  const approval = (contract: Contract, from = 0) => ({
    kind: 'contract',
    contract: 'dial',
    version: contract.version,
    code: code(contract),
    from,
  })

  it('change exactly at the activation height, at least one window after the vote', async () => {
    const chain = start(OLD, NEW)
    const set = () => chain.runtime.execute({ height: chain.height + 1, timeMs: 1 }, [], chain.state).contractSet
    const founding = set()
    expect(founding).toBe(chain.runtime.contractSetHash)
    decide(chain, approval(NEW))
    const from = chain.height + WINDOW + 1
    expect(await chain.ask('governance.versions', { contract: 'dial' })).toMatchObject({ value: [{ from }] })
    while (chain.height < from - 1) {
      expect(set()).toBe(founding)
      expect(say(chain).value).toMatchObject({ version: '1.0.0' })
    }
    expect(set()).not.toBe(founding)
    expect(say(chain).value).toMatchObject({ version: '2.0.0', code: code(NEW) })
  })

  it('must have ascending activation heights within one proposal', async () => {
    const at = (from: number) => approval(NEW, from)
    expect(() => decide(start(OLD, NEW), at(50), at(50))).toThrow('governance/bad-version')
    expect(() => decide(start(OLD, NEW), at(0), at(1))).toThrow('governance/bad-version')
    const chain = start(OLD, NEW)
    expect(decide(chain, at(50), at(60)).value).toMatchObject({ status: 'approved' })
    expect(await chain.ask('governance.versions', { contract: 'dial' })).toMatchObject({
      value: [{ from: 50 }, { from: 60 }],
    })
  })

  it('apply once active, even to transactions that were admitted under the previous version', () => {
    const chain = start(OLD, NEW)
    const kept = transaction('dial.say', { from: 'grid', client: 'c' })
    expect(chain.runtime.admit(kept, chain.state, 1)).toBeUndefined()
    decide(chain, approval(NEW))
    while (chain.height < 20) chain.block()
    expect(chain.block(kept)[0]?.value).toMatchObject({ version: '2.0.0' })
  })

  it.each<[string, readonly Contract[], object]>([
    ['missing in this release', [OLD], {}],
    ['implemented by different code in this release', [OLD, NEW], { code: '0'.repeat(64) }],
  ])('stop a replica exactly at their activation height if they are %s', (_, contracts, changes) => {
    const chain = start(...contracts)
    decide(chain, { ...approval(NEW), ...changes })
    for (let i = 0; i < WINDOW; i++) chain.block()
    expect(() => chain.block()).toThrow('dial 2.0.0')
  })

  it('of a newly installed contract have no effect, not even on the contract set hash, until a vote approves them', () => {
    const added = { ...OLD, byVotes: true } as const
    const [without, chain] = [start(), start(added)]
    expect(chain.runtime.contractSetHash).toBe(without.runtime.contractSetHash)
    expect(say(chain).code).toBe('runtime/unknown-contract')
    expect(decide(chain, approval(OLD)).value).toMatchObject({ status: 'approved' })
    const from = chain.height + WINDOW + 1
    while (chain.height < from - 1) expect(say(chain).code).toBe('runtime/unknown-contract')
    expect(say(chain).value).toMatchObject({ version: '1.0.0' })
  })

  it('after the first one do not contribute to the genesis state', () => {
    const genesis = () => [{ key: 'first', value: 1 }]
    const chain = start({ ...OLD, genesis }, { ...NEW, genesis: () => [{ key: 'first', value: 2 }] })
    const entries = chain.runtime.genesisState().filter(({ key }) => key.startsWith('dial/'))
    expect(entries.map(({ value }) => Buffer.from(value ?? []).toString())).toEqual(['1'])
  })

  it('must be unique: the runtime throws at startup if the same version is installed twice', () => {
    const contracts = [...BUILT_IN_CONTRACTS, OLD, { ...OLD, summary: 'Again.' }]
    expect(() => createRuntime({ contracts, suite: nativeSuite, genesis: genesisOf() })).toThrow('dial 1.0.0')
  })
})

describe('the limit on open proposals', () => {
  const LATE_KEY = 200
  const admitted = (count: number): Chain => {
    const chain = start()
    for (let i = 0; i < count; i++) {
      const admin = { ...admission.admin, publicKey: ed25519Key(LATE_KEY + i) }
      decide(chain, { ...admission, organization: `late${i}`, admin })
    }
    return chain
  }
  const propose = (chain: Chain, from: string, changes: readonly object[]): string => {
    const args = { title: 'a change', changes, expiresMs: chain.timeMs + 1_000_000 }
    const late = /^late(\d+)$/.exec(from)?.[1]
    if (late === undefined) return chain.send('governance.propose', { from, args }).code
    const publicKey = ed25519Key(LATE_KEY + Number(late))
    const authentication = { mode: 'signed', keyType: 'ed25519', publicKey } as const
    return chain.send('governance.propose', { from, args, authentication }).code
  }

  it('reserves slots for voting organizations, even if non-voting organizations have used up all of theirs', () => {
    const chain = admitted(8)
    const roles = [{ kind: 'roles', organization: 'grid', roles: ['utility'] }]
    const four = (from: string) => Array.from({ length: 4 }, () => propose(chain, from, roles))
    const codes = Array.from({ length: 8 }, (_, i) => four(`late${i}`)).flat()
    expect(codes.filter((code) => code === '')).toHaveLength(16)
    expect(propose(chain, 'maker', roles)).toBe('governance/too-many-open')
    for (const from of ['ptb', 'inmetro', 'body']) {
      expect(four(from)).toEqual(['', '', '', ''])
      expect(propose(chain, from, roles)).toBe('governance/too-many-open')
    }
  })

  it('caps pending replica additions, so that their list fits into one state value', () => {
    const chain = admitted(13)
    const adding = (count: number) =>
      Array.from({ length: count }, (_, i) => ({
        kind: 'add',
        organization: `late${i}`,
        consensusKey: ed25519Key(1_000 + i),
        peerId: `${i}`.padStart(128, 'x'),
        addresses: [`/${'a'.repeat(127)}`, `/${'b'.repeat(127)}`],
      }))
    expect(propose(chain, 'ptb', adding(1))).toBe('')
    expect(propose(chain, 'ptb', adding(8))).toBe('governance/too-many-open')
    const codes = Array.from({ length: 13 }, (_, i) => propose(chain, `late${i}`, adding(8)))
    expect(codes.filter((code) => code === '')).toHaveLength(11)
    expect(new Set(codes)).toEqual(new Set(['', 'governance/too-many-open']))
  })
})

describe('the audit log', () => {
  it('lists the events of a proposal in order (proposed, voted, new view, closed), and supports paging', async () => {
    const chain = start(OLD)
    decide(chain, { kind: 'remove', replica: 2 })
    const { value } = (await chain.ask('governance.audit')) as unknown as { value: { index: number; event: string }[] }
    expect(value.map(({ event }) => event.split('/')[1])).toEqual(['proposed', 'voted', 'voted', 'view', 'closed'])
    expect(value[0]).toMatchObject({ index: 0, organization: 'maker', member: 'admin', data: { title: 'a change' } })
    expect(await chain.ask('governance.audit', { after: 2, limit: 1 })).toMatchObject({ value: [{ index: 3 }] })
  })

  it('contains enrollments, rotations and retirements of members', async () => {
    const chain = start()
    const key = { keyType: 'ed25519', publicKey: ed25519Key(80) }
    chain.send('identity.enroll', { from: 'maker', args: { name: 'second', ...key, kind: 'admin' } })
    chain.send('identity.rotate', { from: 'maker', args: { name: 'second', ...key, publicKey: ed25519Key(81) } })
    chain.send('identity.retire', { from: 'maker', args: { name: 'second' } })
    const { value } = (await chain.ask('identity.audit')) as unknown as { value: { event: string }[] }
    expect(value.map(({ event }) => event)).toEqual(['identity/enrolled', 'identity/key-rotated', 'identity/retired'])
  })
})

describe("rotating a member's key", () => {
  const signed = (seed: number) =>
    ({ from: 'maker', authentication: { mode: 'signed', keyType: 'ed25519', publicKey: ed25519Key(seed) } }) as const
  const entry = { category: 'a', subject: 'b', payload: 'c' }

  it('enables the new key and disables the old key immediately', () => {
    const chain = start()
    const member = { name: 'robot', keyType: 'ed25519', publicKey: ed25519Key(82), kind: 'operator' }
    chain.send('identity.enroll', { from: 'maker', args: member })
    expect(chain.send('logbook.append', { ...signed(82), args: entry }).code).toBe('')
    // The member rotates its own key, without an admin.
    const args = { name: 'robot', keyType: 'ed25519', publicKey: ed25519Key(83) }
    expect(chain.send('identity.rotate', { ...signed(82), args }).code).toBe('')
    expect(chain.send('logbook.append', { ...signed(82), args: entry }).code).toBe('identity/unknown-key')
    expect(chain.send('logbook.append', { ...signed(83), args: entry }).code).toBe('')
  })
})

it('a contract faults if it writes to the state of a contract that is not listed in its `writes`', () => {
  const thief: Contract = {
    ...OLD,
    methods: {
      say: defineMethod({
        summary: 'Steals.',
        args: NOTHING,
        roles: 'any',
        events: [],
        refusals: [],
        handler: (ctx) => {
          ctx.writable('identity').delete('organizations/ptb')
          return null
        },
      }),
    },
  }
  expect(say(start(thief)).code).toBe('runtime/contract-fault')
  expect(say(start({ ...thief, writes: ['identity'] })).code).toBe('')
})
