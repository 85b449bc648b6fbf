import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import {
  BUILT_IN_CONTRACTS,
  type Contract,
  codeHashOf,
  defineMethod,
  foundingVersions,
  nextVersion,
  object,
  Type,
} from '../../src/contracts/index.ts'
import { parseGenesis } from '../../src/protocol/codec/genesis.ts'
import type { Genesis } from '../../src/protocol/types/index.ts'
import { Chain, genesisOf, transaction, VIEW } from './support.ts'

const Digit = Type.Integer({ minimum: 0, maximum: 9 })
const REFUSAL = { title: 'No', remedy: 'Wait.' }

const method = (says: string, cost: number, refusals: readonly string[] = []) =>
  defineMethod({
    summary: 'Answers.',
    args: object({}),
    roles: 'any',
    cost,
    events: [],
    refusals,
    handler: (ctx) => ({ says, settings: ctx.settings() }),
  })

const FIRST = {
  name: 'dial',
  version: '1.9.0',
  summary: 'A dial.',
  reads: [],
  events: {},
  refusals: { 'dial/stuck': REFUSAL },
  methods: { kept: method('kept', 2), changed: method('old', 3, ['dial/stuck']) },
  queries: {},
  settings: { schema: object({ limits: object({ low: Digit }) }), defaults: { limits: { low: 1 } } },
} satisfies Contract

const SECOND = nextVersion(FIRST, {
  version: '1.10.0',
  refusals: { 'dial/loose': REFUSAL },
  methods: { changed: method('new', 4), added: method('added', 7, ['dial/loose']) },
  settings: {
    schema: object({ limits: object({ low: Digit, high: Digit }) }),
    defaults: { limits: { low: 1, high: 8 } },
  },
})

const start = (contracts: readonly Contract[], named?: Genesis['contracts']) =>
  new Chain([...BUILT_IN_CONTRACTS, ...contracts], genesisOf({ replicas: VIEW, ...(named && { contracts: named }) }))

const call = (chain: Chain, name: string) => chain.send(`dial.${name}`, { from: 'grid', client: 'c' })

function decide(chain: Chain, change: object): void {
  const args = { title: 'a change', changes: [change], expiresMs: chain.timeMs + 1_000_000 }
  const { proposal } = chain.send('governance.propose', { from: 'maker', args }).value
  for (const from of ['inmetro', 'ptb']) chain.send('governance.vote', { from, args: { proposal, approve: true } })
}

const SWITCH = 30

function switchTo(chain: Chain, contract: Contract): void {
  const { name, version } = contract
  decide(chain, { kind: 'contract', contract: name, version, code: codeHashOf(contract, nativeSuite), from: SWITCH })
  while (chain.height < SWITCH - 1) chain.block()
}

const costs = (costOf: (it: ReturnType<typeof transaction>) => number) =>
  ['kept', 'changed', 'added'].map((name) => costOf(transaction(`dial.${name}`, { from: 'grid', client: 'c' })))

describe('the next version of a contract', () => {
  it('keeps, replaces and adds methods from its activation height onward', () => {
    const chain = start([FIRST, SECOND])
    expect(call(chain, 'changed').value.says).toBe('old')
    expect(call(chain, 'added').code).toBe('runtime/unknown-method')
    switchTo(chain, SECOND)
    expect(['kept', 'changed', 'added'].map((name) => call(chain, name).value.says)).toEqual(['kept', 'new', 'added'])
  })

  it('does not change the contract set hash or the method costs before it is approved by vote', () => {
    const [old, next] = [start([FIRST]), start([FIRST, SECOND])]
    expect(next.runtime.contractSetHash).toBe(old.runtime.contractSetHash)
    expect(costs((it) => next.runtime.costOf(it))).toEqual(costs((it) => old.runtime.costOf(it)))
    expect(costs(next.runtime.inForce(1, next.state).costOf)).toEqual([2, 3, 1])
  })

  it("has its own method costs in execution, while block proposals keep using the first version's costs", () => {
    const chain = start([FIRST, SECOND])
    switchTo(chain, SECOND)
    expect(costs(chain.runtime.inForce(SWITCH - 1, chain.state).costOf)).toEqual([2, 3, 1])
    expect(costs(chain.runtime.inForce(SWITCH, chain.state).costOf)).toEqual([2, 4, 7])
    expect(costs((it) => chain.runtime.costOf(it))).toEqual([2, 3, 1])
    expect(costs((it) => chain.runtime.highestCostOf(it))).toEqual([2, 4, 7])
  })

  it("keeps the first version's method costs if it is defined without `nextVersion`, as in release 0.1.0", () => {
    const { follows: _, ...whole } = SECOND
    const chain = start([FIRST, whole])
    switchTo(chain, whole)
    expect(costs(chain.runtime.inForce(SWITCH, chain.state).costOf)).toEqual([2, 3, 1])
  })

  it('keeps settings that were voted for, and fills in the defaults of new ones', () => {
    const chain = start([FIRST, SECOND])
    decide(chain, { kind: 'parameters', contract: 'dial', values: '{"limits":{"low":5}}' })
    expect(call(chain, 'kept').value.settings).toEqual({ limits: { low: 5 } })
    switchTo(chain, SECOND)
    expect(call(chain, 'kept').value.settings).toEqual({ limits: { low: 5, high: 8 } })
  })

  it('drops refusal codes that no method uses any more, but the runtime can still explain those codes', () => {
    expect(Object.keys(SECOND.refusals)).toEqual(['dial/loose'])
    const { runtime } = start([FIRST, SECOND])
    expect(['dial/stuck', 'dial/loose', 'dial/other'].map((code) => runtime.explain(code))).toEqual([
      REFUSAL,
      REFUSAL,
      undefined,
    ])
  })

  it('must have a higher version number', () => {
    for (const version of ['1.9.0', '1.8.9', 'two'])
      expect(() => nextVersion(FIRST, { version })).toThrow('above 1.9.0')
  })

  it("appears in the runtime's description of active contracts only after the switch", () => {
    const chain = start([FIRST, SECOND])
    const { runtime, state } = chain
    const described = (...at: Parameters<typeof runtime.describe>) => runtime.describe(...at).contracts.at(-1)?.version
    expect([described(), described(runtime.inForce(1, state).versions)]).toEqual(['1.10.0', '1.9.0'])
    switchTo(chain, SECOND)
    expect(described(runtime.inForce(SWITCH, state).versions)).toBe('1.10.0')
  })
})

describe('call arguments', () => {
  it('get the same validation error after a module has extended Object.prototype', () => {
    const send = () =>
      start([]).send('logbook.append', { from: 'grid', client: 'c', args: { extra: 1 } }).receipt.detail
    const expected = send()
    Object.defineProperty(Object.prototype, 'extra', { value: 1, configurable: true, writable: true })
    try {
      expect(send()).toBe(expected)
    } finally {
      Reflect.deleteProperty(Object.prototype, 'extra')
    }
  })
})

describe('a contract added by vote', () => {
  it('is inactive again when a block below its activation height is re-executed', () => {
    const late = { ...FIRST, byVotes: true } as const
    const chain = start([late])
    switchTo(chain, late)
    const setAt = (height: number) => chain.runtime.execute({ height, timeMs: 1 }, [], chain.state).contractSet
    expect(setAt(SWITCH)).not.toBe(chain.runtime.contractSetHash)
    expect(setAt(SWITCH - 1)).toBe(chain.runtime.contractSetHash)
  })
})

describe('the contract versions in a genesis file', () => {
  it('are the newest versions for a new network, and are active from its start', () => {
    const named = foundingVersions([...BUILT_IN_CONTRACTS, FIRST, SECOND])
    expect(named).toMatchObject({ dial: '1.10.0', identity: '2.1.0' })
    const chain = start([FIRST, SECOND], named)
    expect(call(chain, 'changed').value.says).toBe('new')
    expect(costs((it) => chain.runtime.costOf(it))).toEqual([2, 4, 7])
  })

  it('default to those of release 0.1.0 if the file lists none', () => {
    const logbook = BUILT_IN_CONTRACTS.findLast(({ name }) => name === 'logbook') as Contract
    const { runtime, state } = start([nextVersion(logbook, { version: '99.0.0' })])
    expect(runtime.inForce(1, state).versions.map(({ name, version }) => `${name} ${version}`)).toEqual([
      ...['fuel 1.0.0', 'governance 2.2.0', 'identity 2.0.0', 'logbook 2.0.0'],
      ...['measuring 1.0.0', 'pki 2.0.0', 'privacy 1.0.0'],
    ])
  })

  it('activate a contract that would otherwise need a vote', () => {
    expect(call(start([{ ...FIRST, byVotes: true }], { dial: '1.9.0' }), 'kept').code).toBe('')
    expect(call(start([{ ...FIRST, byVotes: true }], {}), 'kept').code).toBe('runtime/unknown-contract')
  })

  it('make the contract set hash independent of the order in which custom modules are loaded', () => {
    const other = { ...FIRST, name: 'knob', refusals: {}, methods: {} }
    const hash = (...contracts: Contract[]) => start(contracts, foundingVersions()).runtime.contractSetHash
    expect(hash(FIRST, other)).toBe(hash(other, FIRST))
  })

  it.each([
    [{ dial: '1.10.0' }, 'dial 1.10.0'],
    [{ pki: '99.0.0' }, 'pki 99.0.0'],
    [{ constructor: '1.0.0' }, 'constructor 1.0.0'],
  ])('are rejected if this release lacks them: %j', (named, missing) => {
    const error = { code: 'runtime/contract-missing', message: expect.stringContaining(missing) }
    expect(() => start([FIRST], named)).toThrow(expect.objectContaining(error))
  })

  it('may include a built-in contract that the embedding program leaves out', () => {
    const contracts = BUILT_IN_CONTRACTS.filter(({ name }) => name !== 'fuel')
    const { runtime } = new Chain(contracts, genesisOf({ contracts: foundingVersions() }))
    expect(runtime.versions.map(({ name }) => name)).not.toContain('fuel')
  })

  describe('when the embedding program passes its own list of contracts', () => {
    const NAMES = ['governance', 'identity', 'pki']
    const named = (name: string) => BUILT_IN_CONTRACTS.filter((it) => it.name === name)
    const [first, newest] = [named('pki')[0], named('pki').at(-1)] as [Contract, Contract]
    const pkiOf = (pki: readonly Contract[], contracts?: Readonly<Record<string, string>>) => {
      const chain = new Chain(
        [...named('governance'), ...named('identity'), ...pki],
        genesisOf(contracts && { contracts }),
      )
      const inForce = chain.runtime.inForce(1, chain.state).versions
      expect(inForce.map(({ name }) => name)).toEqual(NAMES)
      return inForce.at(-1)
    }

    it.each([first, newest])(
      'are looked up among all built-in versions, even if the list contains only pki $version',
      (found) => {
        expect(pkiOf([found], foundingVersions())?.version).toBe(newest.version)
        expect(pkiOf([found], { pki: '2.1.0' })?.version).toBe('2.1.0')
        expect(pkiOf([found])?.version).toBe('2.0.0')
      },
    )

    it('do not override a modified copy of a built-in contract', () => {
      expect(pkiOf([{ ...first, queries: { ...first.queries } }], foundingVersions())?.version).toBe('2.0.0')
    })

    it('select a custom version over a built-in one with the same number', () => {
      const own = nextVersion(first, { version: newest.version })
      expect(pkiOf([...named('pki'), own], foundingVersions())?.code).toBe(codeHashOf(own, nativeSuite))
    })
  })

  it.each([[[]], [null], [{ pki: 2 }], [{ pki: '2' }], [{ 'P K I': '2.0.0' }]])(
    'are rejected if they are malformed: %j',
    (contracts) => {
      const replicas = [{ ...VIEW[0], peerId: `12D3KooW${'a'.repeat(44)}` }]
      const text = (value: unknown) => JSON.stringify({ ...genesisOf(), replicas, contracts: value })
      expect(parseGenesis(text({ pki: '2.0.0' })).contracts).toEqual({ pki: '2.0.0' })
      expect(() => parseGenesis(text(contracts))).toThrow('genesis/contracts')
    },
  )
})
