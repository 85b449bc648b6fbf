import { beforeAll, expect, it } from 'vitest'
import type { EtalonError } from '../../src/base/errors.ts'
import {
  defineContract,
  type InstrumentQuestion,
  type InstrumentStatus,
  instrumentStatus,
  type KeyStatus,
  Name,
  TestNetwork,
  Time,
  Type,
} from '../../src/contracts/index.ts'
import { rotationStatement } from '../../src/metrology/rules/pki/statements.ts'
import { built } from '../support/built-code.ts'
import { newKey, testKey } from './pki-support.ts'

const HOUR_MS = 3_600_000

const trusted = defineContract({
  name: 'trusted',
  reads: ['pki'],
  methods: {
    now: { args: { instrument: Name }, handler: (ctx, args) => instrumentStatus(ctx, { ...args, timeMs: ctx.timeMs }) },
  },
  queries: {
    at: {
      args: { instrument: Name, timeMs: Type.Optional(Time), key: Type.Optional(Time) },
      handler: (ctx, args) => instrumentStatus(ctx, args as InstrumentQuestion),
    },
  },
})
const DEPLOYED = `import { instrumentStatus } from 'etalon/contracts'
export default defineContract({
  name: 'deployed',
  reads: ['pki'],
  methods: { now: { args: { instrument: Name }, handler: (ctx, args) => instrumentStatus(ctx, { ...args, timeMs: ctx.timeMs }) } },
  queries: { at: { args: { instrument: Name, timeMs: Count, key: Type.Optional(Count) }, handler: instrumentStatus } },
})`

let network: TestNetwork
let file: string
let seed = 0

beforeAll(async () => {
  file = await built(DEPLOYED)
  network = new TestNetwork([trusted, file], { checkContracts: false })
})

/** The events in the life of one instrument. Each one takes an hour, and must succeed. */
function lifeOf(instrument: string) {
  const call = (by: string, method: string, args: object = {}): void => {
    expect(network.submit(by, 'pki', method, { instrument, ...args })).toMatchObject({ code: '', detail: '' })
    network.advance(HOUR_MS)
  }
  const [first, second] = [testKey('ed25519', ++seed), testKey('ed25519', ++seed)]
  const reason = 'a test'
  const revocation = () => ({ reason, invalidSinceMs: network.timeMs - HOUR_MS / 2 })
  const propose = (args: object) => call('maker', 'propose', { type: 'scale', ...newKey(instrument, first), ...args })
  return {
    propose: () => propose({}),
    proposeExpiring: () => propose({ validUntilMs: network.timeMs + 2 * HOUR_MS }),
    proposeForTls: () => propose({ usages: ['tls'] }),
    endorse: () => call('notified', 'endorse'),
    suspend: () => call('notified', 'suspend', { reason }),
    resume: () => call('notified', 'resume'),
    breakSeal: () => call('maker', 'breakSeal', { reason }),
    renewSeal: () => call('notified', 'renewSeal', { seals: ['S-2'] }),
    revoke: () => call('nmi', 'revoke', revocation()),
    retire: () => call('maker', 'retire'),
    addKey: () => call('maker', 'addKey', newKey(instrument, second)),
    addTlsKey: () => call('maker', 'addKey', { ...newKey(instrument, second), usages: ['tls'] }),
    rotate() {
      const coSignature = first.sign(rotationStatement(instrument, second.key))
      call('maker', 'rotate', { ...newKey(instrument, second), coSignature })
    },
    emergencyRotate: () => call('nmi', 'emergencyRotate', { ...newKey(instrument, second, 'nmi'), ...revocation() }),
    verifyForAnHour: () => call('nmi', 'setVerification', { untilMs: network.timeMs + HOUR_MS }),
  }
}

async function verdictOfPki(question: InstrumentQuestion): Promise<Partial<InstrumentStatus>> {
  try {
    const { entitled, status, key, usages } = await network.query<InstrumentStatus>('pki', 'statusAt', question)
    return { entitled, status, key, usages }
  } catch (error) {
    expect((error as EtalonError).code).toMatch(/^pki\/unknown-(instrument|key)$/)
    return { entitled: false, status: 'unknown', key: null, usages: [] }
  }
}

it.each<[readonly (keyof ReturnType<typeof lifeOf>)[], KeyStatus]>([
  [[], 'unknown'],
  [['propose'], 'proposed'],
  [['proposeExpiring', 'endorse'], 'expired'],
  [['proposeForTls', 'endorse'], 'active'],
  [['propose', 'endorse', 'suspend'], 'suspended'],
  [['propose', 'endorse', 'suspend', 'resume'], 'active'],
  [['propose', 'endorse', 'breakSeal'], 'seal-broken'],
  [['propose', 'endorse', 'breakSeal', 'renewSeal'], 'active'],
  [['propose', 'endorse', 'revoke'], 'revoked'],
  [['propose', 'endorse', 'retire'], 'retired'],
  [['propose', 'endorse', 'rotate'], 'active'],
  [['propose', 'endorse', 'emergencyRotate'], 'active'],
  [['propose', 'endorse', 'revoke', 'addKey', 'endorse'], 'active'],
  [['propose', 'endorse', 'addTlsKey'], 'active'],
  [['propose', 'endorse', 'verifyForAnHour'], 'active'],
])(
  'after the events %j, instrumentStatus returns %s in trusted and deployed contracts, and matches pki.statusAt for earlier times',
  async (events, status) => {
    const instrument = `scale-${seed}`
    const life = lifeOf(instrument)
    const startMs = network.timeMs
    for (const event of events) life[event]()
    for (const contract of ['trusted', 'deployed']) {
      const { result } = network.submit('utility', contract, 'now', { instrument })
      expect(result).toMatchObject({ status, verificationExpired: events.includes('verifyForAnHour') })
    }
    for (let hourMs = startMs; hourMs <= network.timeMs; hourMs += HOUR_MS) {
      const questions = [hourMs - 1, hourMs].flatMap((timeMs) =>
        [undefined, 1, 2].map((key) => ({ instrument, timeMs, key })),
      )
      for (const question of questions) {
        const answer = await network.query('trusted', 'at', question)
        expect(answer).toMatchObject(await verdictOfPki(question))
        expect(await network.query('deployed', 'at', question)).toEqual(answer)
      }
    }
  },
)

it('instrumentStatus throws if no time is given, instead of reporting the instrument as unknown', async () => {
  await expect(network.query('trusted', 'at', { instrument: 'scale-2' })).rejects.toMatchObject({
    cause: { message: expect.stringContaining('needs an integer timeMs') },
  })
})

it('instrumentStatus is not bundled into a code file that does not call it', async () => {
  const source = "export default defineContract({ name: 'plain', methods: {} })"
  const plain = await built(`import { instrumentStatus } from 'etalon/contracts'\n${source}`)
  for (const trace of ['instrumentStatus', 'seal-broken', '"instruments"']) {
    expect(file).toContain(trace)
    expect(plain).not.toContain(trace)
  }
})
