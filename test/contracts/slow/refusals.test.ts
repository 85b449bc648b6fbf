import { beforeAll, describe, expect, it } from 'vitest'
import { toHex, utf8 } from '../../../src/base/bytes.ts'
import { ed25519Signer } from '../../../src/client/keys.ts'
import type { Contract } from '../../../src/contracts/index.ts'
import {
  BUILT_IN_CONTRACTS,
  defineMethod,
  defineQuery,
  foundingVersions,
  object,
  TestNetwork,
} from '../../../src/contracts/index.ts'
import { takeoverStatement } from '../../../src/protocol/codec/key-statement.ts'
import { FUEL_CASES } from '../fuel/refusal-cases.ts'
import { SURVEY_CASES } from '../fuel/survey-refusals.ts'
import { LOGBOOK_CASES } from '../logbook-cases.ts'
import { CODE_AND_INSTRUMENT_CASES, MEASURING_CASES } from '../measuring-cases.ts'
import { DEVICE_CASES } from '../measuring-devices.ts'
import { PROGRAM_CASES } from '../measuring-programs.ts'
import { type Case, PKI_CASES } from '../pki-refusals.ts'
import { MeterChain } from '../pki-support.ts'
import { PRIVACY_CASES } from '../privacy-cases.ts'
import {
  Chain,
  didOf,
  ed25519Key,
  genesisOf,
  type InstrumentKey,
  keyOf,
  p256Key,
  readyArguments,
  VIEW,
} from '../support.ts'

/** Produces every refusal that a method or query documents. `describe()` returns the complete list. */

let one: InstrumentKey
let two: InstrumentKey
let other: InstrumentKey

beforeAll(() => {
  one = p256Key(1)
  two = p256Key(2)
  other = p256Key(3)
})

const code = async (answer: ReturnType<Chain['ask']>): Promise<string> => {
  const it = await answer
  return it.ok ? '' : it.code
}

const enroll = (chain: Chain, args: object) =>
  chain.send('identity.enroll', {
    from: 'maker',
    args: { name: 'robot', keyType: 'p256', publicKey: other.compressed, kind: 'operator', ...args },
  }).code
const retire = (chain: Chain, name: string) => chain.send('identity.retire', { from: 'maker', args: { name } }).code
const limiting = () => new Chain(BUILT_IN_CONTRACTS, genesisOf({ contracts: { identity: '2.1.0' } }))
const limit = (chain: Chain, name: string) =>
  chain.send('identity.limit', { from: 'maker', args: { name, allow: [] } }).code
const rotate = (chain: Chain, args: object, kind: 'admin' | 'operator' = 'admin') =>
  chain.send('identity.rotate', {
    from: 'maker',
    kind,
    args: { name: 'operator', keyType: 'p256', publicKey: other.compressed, ...args },
  }).code

const CONSENSUS_KEYS = [11, 12, 13, 14].map((seed) => ed25519Key(seed))

const proposal = (chain: Chain, from: string, changes: readonly object[], expiresMs = chain.timeMs + 100_000) =>
  chain.send('governance.propose', { from, args: { title: 'a change', changes, expiresMs } }).code
const removal = (replica: number) => [{ kind: 'remove', replica }]
const addition = (change: object = {}) => [
  { kind: 'add', organization: 'maker', consensusKey: CONSENSUS_KEYS[3], peerId: 'peer3', addresses: [], ...change },
]
const ADMISSION = {
  kind: 'admit',
  organization: 'late',
  name: 'Late',
  roles: ['utility'],
  admin: { name: 'admin', keyType: 'ed25519', publicKey: CONSENSUS_KEYS[3] },
}
const onNewNetwork = (method: string, args: object) =>
  new TestNetwork([], { timeMs: 0 }).submit('nmi', 'governance', method, args).code
const RETIREMENT = { title: 'Retire', changes: [{ kind: 'retire', contract: 'pki' }], expiresMs: 1 }
const NO_TAKEOVER = { ...RETIREMENT, changes: [{ kind: 'keep-admins', organization: 'nmi' }] }
const newChain = () => new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW, contracts: foundingVersions() }))
const retiring = (client: string) =>
  newChain().send('governance.retireKeys', {
    from: 'ptb',
    client,
    args: { organization: 'grid', proposal: 0, members: [], isLast: true },
  }).code
const PART = { code: '0'.repeat(64), part: 0, parts: 1, text: 'no code' }
const ballot = (chain: Chain, from: string, id: number, approve = true) =>
  chain.send('governance.vote', { from, args: { proposal: id, approve } }).code
const withdrawal = (chain: Chain, from: string, id: number) =>
  chain.send('governance.withdraw', { from, args: { proposal: id } }).code
const announcement = (chain: Chain, from: string, consensusKey = CONSENSUS_KEYS[3]) =>
  chain.send('governance.announceKey', { from, client: 'replica', args: { consensusKey, signature: '0'.repeat(128) } })
    .code

const statement = (chain: Chain, said: object = {}, seed = 14) =>
  chain.send('governance.ready', { from: 'ptb', client: 'replica', args: readyArguments(chain, 3, seed, said) }).code

const CASES: Readonly<Record<string, Case>> = {
  ...FUEL_CASES,
  ...SURVEY_CASES,
  ...LOGBOOK_CASES,
  ...MEASURING_CASES,
  ...CODE_AND_INSTRUMENT_CASES,
  ...PROGRAM_CASES,
  ...DEVICE_CASES,
  ...PKI_CASES,
  ...PRIVACY_CASES,

  'governance.propose governance/bad-key': (chain) =>
    proposal(chain, 'maker', addition({ consensusKey: '0'.repeat(64) })),
  'governance.propose governance/key-used': (chain) =>
    proposal(chain, 'maker', addition({ consensusKey: CONSENSUS_KEYS[0] })),
  'governance.propose governance/unknown-organization': (chain) =>
    proposal(chain, 'maker', addition({ organization: 'nobody' })),
  'governance.propose governance/organization-known': (chain) =>
    proposal(chain, 'maker', [{ ...ADMISSION, organization: 'ptb' }]),
  'governance.propose governance/runs-a-replica': (chain) =>
    proposal(chain, 'maker', [{ kind: 'expel', organization: 'ptb' }]),
  'governance.propose governance/bad-parameters': (chain) =>
    proposal(chain, 'maker', [{ kind: 'parameters', contract: 'identity', values: '{}' }]),
  'governance.propose governance/bad-version': (chain) => {
    const change = { kind: 'contract', contract: 'logbook', version: '9.0.0', code: '0'.repeat(64), from: 1_000 }
    proposal(chain, 'maker', [change])
    ballot(chain, 'ptb', 0)
    ballot(chain, 'inmetro', 0)
    return proposal(chain, 'maker', [{ ...change, version: '9.1.0' }])
  },
  'governance.propose governance/no-view': (chain) => proposal(chain, 'maker', removal(7)),
  'governance.propose governance/bad-expiry': (chain) => proposal(chain, 'maker', removal(1), chain.timeMs),
  'governance.propose governance/too-many-open': (chain) => {
    for (let i = 0; i < 4; i++) proposal(chain, 'maker', removal(1))
    return proposal(chain, 'maker', removal(1))
  },
  'governance.vote governance/unknown-proposal': (chain) => ballot(chain, 'ptb', 0),
  'governance.vote governance/not-open': (chain) => {
    proposal(chain, 'maker', removal(1))
    withdrawal(chain, 'maker', 0)
    return ballot(chain, 'ptb', 0)
  },
  'governance.vote governance/no-vote': (chain) => {
    proposal(chain, 'maker', removal(1))
    return ballot(chain, 'maker', 0)
  },
  'governance.vote governance/voted-before': (chain) => {
    proposal(chain, 'maker', removal(1))
    ballot(chain, 'ptb', 0)
    return ballot(chain, 'ptb', 0, false)
  },
  'governance.withdraw governance/unknown-proposal': (chain) => withdrawal(chain, 'maker', 0),
  'governance.withdraw governance/not-open': (chain) => {
    proposal(chain, 'maker', removal(1))
    withdrawal(chain, 'maker', 0)
    return withdrawal(chain, 'maker', 0)
  },
  'governance.withdraw governance/not-yours': (chain) => {
    proposal(chain, 'maker', removal(1))
    return withdrawal(chain, 'ptb', 0)
  },
  'governance.announceKey governance/not-a-replica': (chain) =>
    chain.send('governance.announceKey', {
      from: 'ptb',
      args: { consensusKey: CONSENSUS_KEYS[3], signature: '0'.repeat(128) },
    }).code,
  'governance.announceKey governance/no-vote': (chain) => announcement(chain, 'maker'),
  'governance.announceKey governance/bad-key': (chain) => announcement(chain, 'ptb', '0'.repeat(64)),
  'governance.announceKey governance/key-used': (chain) => announcement(chain, 'ptb', CONSENSUS_KEYS[0]),
  'governance.ready governance/unknown-candidate': (chain) => statement(chain),
  'governance.ready governance/not-open': (chain) => {
    proposal(chain, 'maker', addition(), chain.timeMs + 2_000)
    chain.block()
    return statement(chain)
  },
  'governance.ready governance/bad-statement': (chain) => {
    proposal(chain, 'maker', addition())
    return statement(chain, {}, 15)
  },
  'governance.ready governance/not-level': (chain) => {
    proposal(chain, 'maker', addition())
    return statement(chain, { height: chain.height + 1 })
  },
  'governance.ready governance/ready-before': (chain) => {
    proposal(chain, 'maker', addition())
    const said = { height: chain.height, timeMs: chain.timeMs }
    statement(chain, said)
    return statement(chain, said)
  },
  'governance.propose governance/bad-deployment': () => onNewNetwork('propose', RETIREMENT),
  'governance.propose governance/bad-takeover': () => onNewNetwork('propose', NO_TAKEOVER),
  'governance.retireKeys governance/no-vote': () => retiring('clerk'),
  'governance.retireKeys governance/not-due': () => retiring('replica'),
  'governance.upload governance/upload-out-of-order': () => onNewNetwork('upload', { ...PART, part: 1, parts: 2 }),
  'governance.upload governance/bad-code': () => onNewNetwork('upload', PART),
  'governance.code governance/unknown-code': () =>
    new TestNetwork([]).query<string>('governance', 'code', { code: PART.code }).catch((error) => error.code),
  'governance.view governance/unknown-view': (chain) => code(chain.ask('governance.view', { id: 9 })),
  'governance.proposal governance/unknown-proposal': (chain) => code(chain.ask('governance.proposal', { id: 9 })),

  'identity.enroll identity/bad-key': (chain) => enroll(chain, { publicKey: '05'.repeat(33) }),
  'identity.enroll identity/key-taken': (chain) => {
    enroll(chain, {})
    return enroll(chain, { name: 'second' })
  },
  'identity.enroll identity/name-taken': (chain) => enroll(chain, { name: 'admin' }),
  'identity.rotate identity/bad-key': (chain) => rotate(chain, { publicKey: '05'.repeat(33) }),
  'identity.rotate identity/key-taken': (chain) => {
    enroll(chain, {})
    return rotate(chain, {})
  },
  'identity.rotate identity/unknown-member': (chain) => rotate(chain, { name: 'nobody' }),
  'identity.rotate identity/already-retired': (chain) => {
    retire(chain, 'operator')
    return rotate(chain, {})
  },
  'identity.rotate identity/not-yourself': (chain) => rotate(chain, { name: 'admin' }, 'operator'),
  'identity.enroll identity/admin-unlimited': () => enroll(limiting(), { kind: 'admin', allow: [] }),
  'identity.limit identity/admin-unlimited': () => limit(limiting(), 'admin'),
  'identity.limit identity/unknown-member': () => limit(limiting(), 'nobody'),
  'identity.limit identity/already-retired': () => {
    const chain = limiting()
    retire(chain, 'operator')
    return limit(chain, 'operator')
  },
  'identity.retire identity/unknown-member': (chain) => retire(chain, 'nobody'),
  'identity.retire identity/already-retired': (chain) => {
    retire(chain, 'operator')
    return retire(chain, 'operator')
  },
  'identity.retire identity/last-admin': (chain) => retire(chain, 'admin'),
  'identity.organization identity/unknown-organization': (chain) =>
    code(chain.ask('identity.organization', { id: 'nobody' })),
  'identity.member identity/unknown-member': (chain) =>
    code(chain.ask('identity.member', { organization: 'maker', name: 'nobody' })),
  'identity.did identity/bad-did': (chain) => code(chain.ask('identity.did', { id: 'did:etalon:0:maker' })),
  'identity.did identity/unknown-organization': (chain) => code(chain.ask('identity.did', { id: didOf('nobody') })),
  'identity.did identity/unknown-member': (chain) => code(chain.ask('identity.did', { id: didOf('maker:nobody') })),
  'identity.members identity/unknown-organization': (chain) =>
    code(chain.ask('identity.members', { organization: 'nobody' })),
}

const faulty: Contract = {
  name: 'faulty',
  version: '1.0.0',
  summary: 'Fails.',
  reads: [],
  events: {},
  refusals: {},
  methods: {
    fail: defineMethod({
      summary: 'Fails.',
      args: object({}),
      roles: 'any',
      events: [],
      refusals: [],
      handler() {
        throw new TypeError('a bug')
      },
    }),
  },
  queries: {
    fail: defineQuery({
      summary: 'Fails.',
      args: object({}),
      refusals: [],
      handler() {
        throw new TypeError('a bug')
      },
    }),
    flood: defineQuery({
      summary: 'Answers with too much.',
      unlisted: true,
      args: object({}),
      refusals: [],
      handler: () => 'x'.repeat(2 ** 20),
    }),
  },
}

const RUNTIME_CASES: Readonly<Record<string, Case>> = {
  'runtime/unknown-contract': (chain) => chain.send('nothing.append', { from: 'maker' }).code,
  'runtime/unknown-method': (chain) => chain.send('logbook.erase', { from: 'maker' }).code,
  'runtime/unknown-query': (chain) => code(chain.ask('logbook.everything')),
  'runtime/invalid-arguments': (chain) => chain.send('logbook.append', { from: 'maker', args: { category: 7 } }).code,
  'runtime/signature-required': (chain) =>
    chain.send('identity.retire', { from: 'maker', client: 'c', args: { name: 'operator' } }).code,
  'runtime/contract-fault': (chain) => chain.send('faulty.fail', { from: 'maker' }).code,
  'runtime/answer-too-large': (chain) => code(chain.ask('faulty.flood')),
  'identity/unknown-organization': (chain) =>
    chain.send('logbook.append', { from: 'nobody', client: 'c', args: { category: 'a', subject: 'b' } }).code,
  'identity/organization-expelled': () => {
    const chain = new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW }))
    proposal(chain, 'maker', [{ kind: 'expel', organization: 'grid' }])
    ballot(chain, 'ptb', 0)
    ballot(chain, 'inmetro', 0)
    return chain.send('logbook.append', { from: 'grid', client: 'c', args: { category: 'a', subject: 'b' } }).code
  },
  'identity/keys-frozen': async () => {
    const chain = newChain()
    const { keyType, publicKey, sign } = ed25519Signer(new Uint8Array(32))
    const admin = { name: 'admin', keyType, publicKey }
    const possession = toHex(await sign(utf8(takeoverStatement('grid', admin))))
    proposal(chain, 'maker', [{ kind: 'replace-admin', organization: 'grid', admin, possession, delayMs: 10_000 }])
    ballot(chain, 'ptb', 0)
    ballot(chain, 'inmetro', 0)
    return chain.send('identity.rotate', { from: 'grid', args: admin }).code
  },
  'identity/unknown-key': (chain) =>
    chain.send('logbook.append', {
      from: 'maker',
      authentication: { mode: 'signed', keyType: 'p256', publicKey: other.compressed },
      args: { category: 'a', subject: 'b' },
    }).code,
  'identity/wrong-organization': (chain) =>
    chain.send('logbook.append', {
      from: 'maker',
      authentication: keyOf('grid'),
      args: { category: 'a', subject: 'b' },
    }).code,
  'identity/invalid-client': (chain) =>
    chain.send('logbook.append', { from: 'maker', client: '', args: { category: 'a', subject: 'b' } }).code,
  'identity/not-authorized': (chain) => chain.endorse('meter', 'grid').code,
}

describe('the refusal suite', () => {
  const { contracts, refusals } = new Chain().runtime.describe()
  const documented = contracts.flatMap(({ name, methods, queries }) =>
    [...methods, ...queries].flatMap((it) => it.refusals.map((refusal) => `${name}.${it.name} ${refusal.code}`)),
  )

  it('covers exactly the documented refusals of all methods and queries', () => {
    expect(documented.length).toBeGreaterThan(30)
    expect(Object.keys(CASES).sort()).toEqual([...documented].sort())
    expect(Object.keys(RUNTIME_CASES).sort()).toEqual(refusals.map((refusal) => refusal.code).sort())
  })

  it('confirms that the description of every refusal starts with a capital letter and ends with a full stop', () => {
    const all = [...refusals, ...contracts.flatMap((it) => [...it.methods, ...it.queries]).flatMap((it) => it.refusals)]
    for (const { code: name, text } of all) expect(text, name).toMatch(/^[A-Z].{10,}\.$/)
  })

  it.each(Object.entries(CASES))('triggers the documented refusal %s', async (name, produce) => {
    const chain = new MeterChain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW }))
    expect(await produce(chain)).toBe(name.split(' ')[1])
    expect(chain.faults).toEqual([])
  })

  it.each(Object.entries(RUNTIME_CASES))('produces the runtime refusal %s', async (name, produce) => {
    expect(await produce(new Chain([...BUILT_IN_CONTRACTS, faulty]))).toBe(name)
  })

  it('confirms that a refused transaction has no result, no events and no state changes', () => {
    const chain = new Chain()
    chain.propose('meter', one)
    const { receipt } = chain.propose('meter', two)
    expect(receipt).toMatchObject({ status: 'refused', code: 'pki/already-registered', events: [] })
    expect(receipt.result).toHaveLength(0)
    expect(receipt.detail).toContain('maker')
    expect(chain.changes).toEqual([])
  })
})
