import { describe, expect, it } from 'vitest'
import { encodeCanonical } from '../../src/contracts/engine/canonical.ts'
import { HISTORY_MAX, REVOCATIONS_RESERVE_MAX } from '../../src/contracts/pki/instruments/history.ts'
import { statusAt } from '../../src/metrology/rules/pki/key-status.ts'
import { edl40Sml, LOCAL_2026 } from '../support/meter-records.ts'
import { LifeChain } from './pki-life-chain.ts'
import { key, START_MS, stationRecord } from './pki-station.ts'
import { testKey } from './pki-support.ts'

/** The legal life of an instrument in pki 2.2.0. test/contracts/pki-life-chain.ts produces each refusal. */

const [two, three] = [testKey('p256', 902), testKey('p256', 903)]
const at = (seconds: number): number => START_MS + seconds * 1_000
const HOUR_MS = 3_600_000
const periodic = (seconds: number) => [{ at: seconds, value: seconds, reason: 'C' }]
const EXPIRED = ['verification-expired']

describe('the verification period', () => {
  it('causes a verification-expired finding for records made between its expiry and its renewal', async () => {
    const chain = new LifeChain()
    const set = chain.life('setVerification', 'body', { sinceMs: 0, untilMs: at(100) })
    expect(set.events).toMatchObject([{ name: 'pki/verified', data: { instrument: 'station', untilMs: at(100) } }])
    const { height } = chain
    expect(chain.findings('F1', periodic(99))).toEqual([])
    const args = { instrument: 'station', format: 'ocmf', message: stationRecord('F2', periodic(100)) }
    expect(await chain.ask('pki.verify', args)).toMatchObject({ value: { quality: { findings: EXPIRED } } })
    const unknown = await chain.ask('pki.verify', { ...args, knownAtHeight: height - 1 })
    expect(unknown).toMatchObject({ value: { quality: { findings: [] } } })
    expect(chain.record(args)).toMatchObject({
      value: { quality: { findings: EXPIRED }, legal: { verdict: 'entitled' } },
      events: [{ data: { findings: EXPIRED } }],
    })
    chain.life('setVerification', 'inmetro', { sinceMs: at(200), untilMs: at(900) })
    expect([chain.findings('F3', periodic(199)), chain.findings('F4', periodic(200))]).toEqual([EXPIRED, []])
  })

  it('is checked against the block time for undated records, and against the earliest possible time for records without a time zone', () => {
    const findingsAfter = (untilMs: number, record: (chain: LifeChain) => { value: object }) => {
      const chain = new LifeChain()
      chain.timeMs += 48 * HOUR_MS
      chain.life('setVerification', 'body', { sinceMs: 0, untilMs })
      return (record(chain).value as { quality: { findings: string[] } }).quality.findings
    }
    expect(findingsAfter(at(100), (chain) => chain.own('station', key, 1))).toContain(EXPIRED[0])
    const local = (chain: LifeChain) => chain.record({ instrument: 'station', format: 'sml', message: edl40Sml(key) })
    const earliestMs = LOCAL_2026 * 1_000 - 14 * HOUR_MS
    expect(findingsAfter(earliestMs, local)).toContain(EXPIRED[0])
    expect(findingsAfter(earliestMs + 1, local)).not.toContain(EXPIRED[0])
  })

  it.each(['setVerification', 'correctSerial', 'correctEndorsement'])(
    "and an instrument's details cannot be changed by a utility through %s",
    (method) => {
      expect(new LifeChain().life(method, 'grid').code).toBe('identity/not-authorized')
    },
  )
})

describe("a key's expiry", () => {
  const untilMs = at(10_000)
  function expiring(version = '2.2.0'): LifeChain {
    const chain = new LifeChain(version)
    chain.enliven('meter', two, { validUntilMs: untilMs })
    return chain
  }
  const ways = {
    rotate: (chain: LifeChain, args: object) => chain.rotate('meter', two, three, args),
    emergencyRotate: (chain: LifeChain, args: object) => chain.emergencyRotate('meter', three, 0, args),
    addKey(chain: LifeChain, args: object) {
      chain.retire('meter')
      return chain.addKey('meter', three, args)
    },
  }
  const expiryOf = (chain: LifeChain) => chain.stored('meter').keys[1]?.validUntilMs

  it.each(Object.entries(ways))(
    'can be kept or brought forward by %s, but not extended or removed (pki 2.1.0 allowed removal)',
    (_, replace) => {
      const [kept, shortened, before] = [expiring(), expiring(), expiring('2.1.0')]
      expect(replace(kept, { validUntilMs: untilMs + 1 }).code).toBe('pki/expiry-extended')
      replace(kept, {})
      replace(shortened, { validUntilMs: untilMs - 1 })
      replace(before, {})
      expect([kept, shortened, before].map(expiryOf)).toEqual([untilMs, untilMs - 1, null])
    },
  )

  it('is not inherited by a new key with a different usage', () => {
    const chain = expiring()
    chain.addKey('meter', three, { usages: ['tls'] })
    expect(expiryOf(chain)).toBeNull()
  })

  it('cannot be extended by replacing the expired key, unless an authority sets a new verification period', () => {
    const chain = expiring()
    chain.timeMs = untilMs
    expect(chain.rotate('meter', two, three).code).toBe('pki/expired')
    expect(chain.addKey('meter', three).code).toBe('pki/expiry-extended')
    chain.life('setVerification', 'body', { instrument: 'meter', untilMs: at(50_000) })
    chain.addKey('meter', three)
    expect(expiryOf(chain)).toBe(at(50_000))
  })
})

it("a transfer passes the operator's rights over an instrument to the new operator, effective from the transfer's block", () => {
  const chain = new LifeChain()
  const { events } = chain.life('transfer', 'maker', { operator: 'grid' })
  expect(events).toMatchObject([
    { name: 'pki/transferred', data: { instrument: 'station', from: 'maker', to: 'grid' } },
  ])
  const { operator, history } = chain.stored()
  expect([operator, history.at(-1)]).toMatchObject([
    'grid',
    { event: 'transferred', key: null, from: 'maker', to: 'grid', sinceMs: chain.timeMs },
  ])
  expect(chain.life('transfer', 'maker', { operator: 'rival' }).code).toBe('pki/other-operator')
  expect(chain.life('transfer', 'inmetro', { operator: 'rival' }).code).toBe('')
  const unsigned = { instrument: 'station', format: 'fabpki', message: '1', signature: key.sign('1'), counter: 1 }
  expect([chain.record(unsigned, 'grid').code, chain.record(unsigned, 'rival').code]).toEqual(['pki/not-operator', ''])
})

describe('a meter exchange', () => {
  it("appears in both instruments' histories, and the old meter's final reading is still valid", () => {
    const chain = new LifeChain().withSuccessor()
    const { events } = chain.life('exchange', 'maker', { sinceMs: at(100) })
    expect(events.map(({ name, data }) => [name, data.instrument])).toEqual([
      ['pki/exchanged', 'station'],
      ['pki/retired', 'station'],
      ['pki/installed', 'next'],
    ])
    expect([chain.stored().history.at(-2), chain.stored('next').history.at(-1)]).toMatchObject([
      { event: 'exchanged', key: null, sinceMs: at(100), successor: 'next' },
      { event: 'installed', key: null, sinceMs: at(100), predecessor: 'station' },
    ])
    expect(chain.findings('F1', periodic(100))).toEqual([])
    expect(statusAt(chain.stored(), 1, at(100) + 1)).toBe('retired')
  })

  it("retires both the old and the new key if the old meter's key was rotated after the exchange's effective time", () => {
    const chain = new LifeChain().withSuccessor()
    chain.rotate('station', key, three)
    chain.life('exchange', 'maker', { sinceMs: at(100) })
    expect([statusAt(chain.stored(), 1, at(101)), statusAt(chain.stored(), 2, chain.timeMs)]).toEqual([
      'retired',
      'retired',
    ])
  })

  it('is refused if it contradicts an earlier exchange, retirement or transfer, or if the meters have different operators', () => {
    const chain = new LifeChain().withSuccessor()
    chain.enliven('third', three)
    const problem = (instrument: string, successor: string, sinceMs = at(100), from = 'maker') =>
      chain.life('exchange', from, { instrument, successor, sinceMs }).receipt.detail
    expect(problem('station', 'next')).toBe('')
    expect(problem('station', 'third')).toBe('next has already taken the place of station')
    expect(problem('third', 'next')).toBe('next has already taken the place of station')
    expect(problem('third', 'station')).toBe('the key of station is retired')
    expect(problem('next', 'third', at(99))).toBe(`next was installed later, at ${at(100)}`)
    chain.life('transfer', 'maker', { instrument: 'next' })
    expect(problem('next', 'third', at(200), 'grid')).toBe('maker operates third')
    chain.life('transfer', 'maker', { instrument: 'third' })
    expect(problem('next', 'third', at(200), 'grid')).toMatch(/^next was transferred later/)
    expect(problem('next', 'third', chain.timeMs, 'grid')).toBe('')
  })
})

describe("an authority's update to an instrument", () => {
  const found = async (chain: LifeChain, serial: string, page = {}) => {
    const answer = await chain.ask('pki.bySerial', { serial, ...page })
    return (answer as never as { value: { instrument: string }[] }).value.map(({ instrument }) => instrument)
  }

  it('can correct the serial number used in record checks and searches', async () => {
    const chain = new LifeChain()
    chain.register('twin', two, { serial: 'M-1' })
    chain.register('longer', three, { serial: 'M-1/2' })
    expect([await found(chain, 'M-1'), await found(chain, 'M-1', { after: 'station' })]).toEqual([
      ['station', 'twin'],
      ['twin'],
    ])
    expect(chain.findings('F1', periodic(60), { MS: 'M-7' })).toEqual(['serial-differs'])
    chain.life('correctSerial', 'body', { serial: 'M-7' })
    expect(chain.findings('F2', periodic(61), { MS: 'M-7' })).toEqual([])
    expect([await found(chain, 'M-1'), await found(chain, 'M-7')]).toEqual([['twin'], ['station']])
    expect(chain.stored().history.at(-1)).toMatchObject({ event: 'corrected', serial: 'M-7', previousSerial: 'M-1' })
  })

  it('adds the serial number to the index if an earlier pki version registered the instrument', async () => {
    const chain = new LifeChain('2.1.0')
    chain.switchTo('2.2.0')
    expect(await found(chain, 'M-1')).toEqual([])
    const { events } = chain.life('setVerification', 'body')
    expect(events.at(-1)).toEqual({ name: 'pki/serial-listed', data: { instrument: 'station', serial: 'M-1' } })
    expect(await found(chain, 'M-1')).toEqual(['station'])
  })

  it("can backdate a key's activation to the earliest time that all endorsers accept, without changing the status as of earlier heights", () => {
    const chain = new LifeChain()
    const steps = [[chain.height, at(3)]]
    for (const [from, sinceMs, activeSinceMs] of [
      ['inmetro', at(-500), at(3)],
      ['body', at(-900), at(-500)],
      ['body', at(50), at(50)],
      ['body', at(-100), at(-100)],
    ] as const) {
      expect(chain.life('correctEndorsement', from, { sinceMs }).value).toMatchObject({ key: 1, activeSinceMs })
      steps.push([chain.height, activeSinceMs])
      // The rule of docs/reference/proofs.md.
      const activations = chain.stored().history.filter(({ event }) => event === 'activated')
      expect(Math.min(...activations.map((it) => it.sinceMs))).toBe(activeSinceMs)
    }
    for (const [height, sinceMs = 0] of steps) {
      const isActive = (timeMs: number) => statusAt(chain.stored(), 1, timeMs, height) === 'active'
      expect([isActive(sinceMs - 1), isActive(sinceMs)], `height ${height}`).toEqual([false, true])
    }
    const corrected = chain.stored().history.findLast(({ event }) => event === 'corrected')
    expect(corrected).toMatchObject({ by: 'body', key: 1, sinceMs: at(-100), previousSinceMs: at(50) })
    expect(chain.findings('F1', periodic(-100))).toEqual([])
  })

  it('can correct the endorsement of a proposed key without activating the key', () => {
    const chain = new LifeChain()
    chain.register('meter', two)
    chain.endorse('meter', 'body')
    const corrected = chain.life('correctEndorsement', 'body', { instrument: 'meter', sinceMs: 5 })
    expect([corrected.value.activeSinceMs, statusAt(chain.stored('meter'), 1, chain.timeMs)]).toEqual([
      null,
      'proposed',
    ])
    chain.send('pki.endorse', { from: 'inmetro', args: { instrument: 'meter', sinceMs: 1 } })
    expect([4, 5].map((timeMs) => statusAt(chain.stored('meter'), 1, timeMs))).toEqual(['unknown', 'active'])
  })

  it('cannot use the history entries that are reserved for revocations, even with the longest strings', () => {
    const chain = new LifeChain()
    const long = (i: number) => ({
      serial: `${String.fromCodePoint(0x1f500 + i)}${'\u{1f50f}'.repeat(63)}`,
      reason: '\u{1f50f}'.repeat(128),
    })
    const codes = Array.from({ length: 20 }, (_, i) => chain.life('correctSerial', 'body', long(i)).code)
    expect([codes[0], codes.at(-2)]).toEqual(['', 'pki/history-full'])
    for (let i = 0; i < HISTORY_MAX; i++) chain.life('correctSerial', 'body', { ...long(0), serial: `${i}` })
    const { history } = chain.stored()
    expect(history).toHaveLength(HISTORY_MAX - REVOCATIONS_RESERVE_MAX)
    expect(encodeCanonical(history).length).toBeLessThanOrEqual(460 * history.length)
    expect(chain.withdraw('station', 0).code).toBe('')
  })
})
