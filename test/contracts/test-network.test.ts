import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import {
  type Contract,
  codeHashOf,
  defineMethod,
  defineQuery,
  nextVersion,
  object,
  TestNetwork,
  Type,
} from '../../src/contracts/index.ts'

const Key = Type.String({ maxLength: 8 })
const plain = { summary: 'A probe.', roles: 'any', events: [], refusals: [] } as const

const probe: Contract = {
  name: 'probe',
  version: '1.0.0',
  summary: 'Shows what a handler sees.',
  reads: [],
  events: {},
  refusals: {},
  methods: {
    look: defineMethod({ ...plain, args: object({}), handler: ({ caller, timeMs }) => ({ ...caller, timeMs }) }),
    halve: defineMethod({
      ...plain,
      args: object({ key: Key, whole: Type.Integer({ minimum: 0, maximum: 9 }) }),
      handler({ state }, { key, whole }) {
        if (whole === 0) state.delete(key)
        else state.set(key, whole)
        return { half: whole / 2 }
      },
    }),
  },
  queries: {
    keys: defineQuery({
      ...plain,
      args: object({ after: Type.Optional(Key) }),
      handler: async (ctx, { after }) => (await ctx.list('', 2, after)).map(({ key }) => key),
    }),
    third: defineQuery({ ...plain, args: object({}), handler: () => [1 / 3] }),
  },
}

describe('a test network', () => {
  it('can make calls as an admin, another member or a vouched client, with the roles of the organization', () => {
    const network = new TestNetwork([probe], { organizations: [{ id: 'lab', roles: ['laboratory'] }] })
    const callers = ['lab', { organization: 'lab', kind: 'operator' }, { organization: 'lab', client: 'shop' }] as const
    expect(callers.map((caller) => network.submit(caller, 'probe', 'look', {}).result)).toMatchObject([
      { organization: 'lab', roles: ['laboratory'], kind: 'admin', mode: 'signed' },
      { kind: 'operator', mode: 'signed' },
      { member: 'shop', kind: 'client', mode: 'vouched' },
    ])
    expect(() => network.submit('maker', 'probe', 'look', {})).toThrow('the test network has no keys of maker')
  })

  it('gives each call its own block and transaction id, and only lets time move forward', () => {
    const network = new TestNetwork([probe], { timeMs: 1_000 })
    const look = () => network.submit('nmi', 'probe', 'look', {})
    const [first, second] = [look(), look()]
    network.advance(500)
    expect([first, second, look()]).toMatchObject([
      { height: 1, timeMs: 1_000 },
      { height: 2, timeMs: 1_000 },
      { height: 3, timeMs: 1_500, result: { timeMs: 1_500 } },
    ])
    expect(first.transaction).not.toBe(second.transaction)
    for (const ms of [-1, 0.5]) expect(() => network.advance(ms)).toThrow('expected a whole number')
  })

  it('rejects a call that costs more than a block allows', () => {
    const look = defineMethod({ ...plain, cost: 1_000_000, args: object({}), handler: () => null })
    const network = new TestNetwork([{ ...probe, methods: { look } }])
    expect(() => network.submit('nmi', 'probe', 'look', {})).toThrow('probe/look costs more than a block')
  })

  it('lists keys in the order of their UTF-8 bytes, as a ledger does', async () => {
    const network = new TestNetwork([probe])
    for (const key of ['\u{1F4CF}', '\uFF21', 'b', 'a']) network.submit('nmi', 'probe', 'halve', { key, whole: 2 })
    network.submit('nmi', 'probe', 'halve', { key: 'a', whole: 0 })
    expect(await network.query('probe', 'keys')).toEqual(['b', '\uFF21'])
    expect(await network.query('probe', 'keys', { after: '\uFF21' })).toEqual(['\u{1F4CF}'])
  })

  it('reports the cause of a fault, but not of an ordinary refusal', async () => {
    const network = new TestNetwork([probe])
    expect(network.submit('nmi', 'probe', 'halve', { key: 'a', whole: 1 })).toMatchObject({
      code: 'runtime/contract-fault',
      fault: { message: 'the field half cannot be stored: a number is not an integer', cause: expect.any(Error) },
    })
    expect(await network.query('probe', 'keys')).toEqual([])
    expect(network.submit('nmi', 'probe', 'look', {})).not.toHaveProperty('fault')
    const refused = network.submit('nmi', 'identity', 'retire', { name: 'nobody' })
    expect(refused.code).toBe('identity/unknown-member')
    expect(refused).not.toHaveProperty('fault')
    await expect(network.query('probe', 'third')).rejects.toMatchObject({
      code: 'runtime/contract-fault',
      cause: { message: 'the field 0 cannot be stored: a number is not an integer' },
    })
  })

  it("starts with a contract's newest version by default, and can switch to it from an older version by vote", () => {
    const look = defineMethod({ ...plain, args: object({}), handler: () => 'new' })
    const next = nextVersion(probe, { version: '1.1.0', methods: { look } })
    expect(new TestNetwork([probe, next]).submit('nmi', 'probe', 'look', {}).result).toBe('new')
    const network = new TestNetwork([probe, next], { versions: { probe: '1.0.0' } })
    const change = {
      kind: 'contract',
      contract: 'probe',
      version: '1.1.0',
      code: codeHashOf(next, nativeSuite),
      from: 40,
    }
    network.submit('nmi', 'governance', 'propose', {
      title: 'Next',
      changes: [change],
      expiresMs: network.timeMs + 1e6,
    })
    for (const voter of ['nmi', 'maker', 'utility'])
      network.submit(voter, 'governance', 'vote', { proposal: 0, approve: true })
    const receipts = Array.from({ length: 40 }, () => network.submit('nmi', 'probe', 'look', {}))
    expect(receipts.find(({ result }) => result === 'new')?.height).toBe(40)
  })
})
