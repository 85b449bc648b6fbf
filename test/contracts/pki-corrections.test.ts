import { describe, expect, it } from 'vitest'
import { KEYS_MAX } from '../../src/contracts/pki/arguments.ts'
import { PARTY_ENTRIES_MAX } from '../../src/contracts/pki/instruments/room.ts'
import { statusAt } from '../../src/metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../src/metrology/rules/pki/legal-status.ts'
import { day, on, PUMP, REPAIRER, RegisterChain } from './pki-register-chain.ts'
import { testKey } from './pki-support.ts'

const meter = { instrument: 'meter' }

/** Returns a chain with `meter`, whose key has always been active. */
function chainOn(version = '2.5.0'): RegisterChain {
  const chain = new RegisterChain()
  chain.register('meter', testKey('ed25519', 907))
  for (const from of ['inmetro', 'body']) chain.must('endorse', { ...meter, sinceMs: 0 }, from)
  chain.switchTo(version)
  return chain
}

const reject = (chain: RegisterChain, number: number, args = {}) =>
  chain.must('inspect', { ...on(number), passed: false, ...args })

describe("a repairer's own report", () => {
  it('may be dated 14 days back, and an older repair needs an authority', () => {
    const chain = chainOn()
    expect(chain.call('repair', on(85), 'grid').code).toBe('pki/report-too-late')
    expect(chain.call('repair', on(86), 'grid').events[0].data).toMatchObject({ reported: true })
    expect(chain.must('repair', on(85)).events[0].data).not.toHaveProperty('reported')
  })

  it.each([
    ['grid', ''],
    ['watch', ''],
    ['inmetro', ''],
    ['office', 'pki/not-own-entry'],
    ['body', 'pki/not-own-entry'],
    ['maker', 'pki/not-own-entry'],
  ])('from before the vote is withdrawn by %s: "%s"', (from, code) => {
    const chain = chainOn('2.4.0')
    reject(chain, 1, meter)
    const { entry } = chain.must('repair', { ...meter, ...on(2) }, 'grid').value
    chain.switchTo('2.5.0')
    chain.must('revokeLicence')
    expect(chain.call('withdrawEntry', { ...meter, entry }, from).code).toBe(code)
    expect(statusAt(chain.stored('meter'), 1, day(50))).toBe(code === '' ? 'seal-broken' : 'active')
  })

  it("is the only entry that a repairer or an operator can withdraw, and an NMI cannot withdraw an authority's", () => {
    const chain = chainOn()
    const { entry } = chain.must('repair', { ...meter, ...on(95) }).value
    for (const from of ['grid', 'inmetro'])
      expect(chain.call('withdrawEntry', { ...meter, entry }, from).code).toBe('pki/not-own-entry')
    chain.must('breakSeal', meter, 'maker')
    const broken = chain.stored('meter').history.findLastIndex(({ event }) => event === 'seal-broken')
    expect(chain.call('withdrawEntry', { ...meter, entry: broken }, 'maker').code).toBe('pki/not-own-entry')
  })
})

describe('a spot check', () => {
  it.each(['spot-check', 'complaint'])('of the kind %s neither renews nor ends a rejection, but can reject', (kind) => {
    const chain = chainOn()
    chain.must('inspect', { ...on(1), untilMs: day(20), kind: 'initial' })
    expect(chain.must('inspect', { ...on(10), kind }).events[0]).toMatchObject({ name: 'pki/checked', data: { kind } })
    reject(chain, 30, { kind })
    chain.must('inspect', { ...on(40), kind })
    expect(chain.statuses([15, 25, 35, 45])).toEqual(['verified', 'expired', 'rejected', 'rejected'])
    expect(chain.call('inspect', { ...on(50), kind, untilMs: day(400) }).code).toBe('pki/bad-period')
  })
})

describe('a repair after the period has run out', () => {
  it('revives nothing, also if the period is recorded last, and counts again once that is withdrawn', () => {
    const chain = chainOn()
    reject(chain, 30)
    chain.must('repair', { ...on(31), dueMs: day(60) })
    const { height } = chain
    expect(chain.statuses([40])).toEqual(['repaired'])
    const { entry } = chain.must('inspect', { ...on(1), untilMs: day(30) }).value
    expect(chain.statuses([40])).toEqual(['expired'])
    expect(legalStatusAt(chain.stored(PUMP), day(40), height).status).toBe('repaired')
    chain.must('withdrawEntry', { entry })
    expect(chain.statuses([40, 60])).toEqual(['repaired', 'expired'])
  })

  it('keeps its status if pki 2.4.0 recorded it', () => {
    const chain = chainOn('2.4.0')
    chain.must('inspect', { ...on(1), untilMs: day(20) })
    reject(chain, 30)
    chain.must('repair', { ...on(31), dueMs: day(60) })
    chain.switchTo('2.5.0')
    chain.must('repair', { ...on(90) })
    expect(chain.statuses([40])).toEqual(['repaired'])
  })
})

describe('the room in a history', () => {
  const inspectYears = (chain: RegisterChain, years: number) => {
    for (let year = 0; year < years; year++) {
      const result = year % 7 === 6 ? { passed: false } : { untilMs: day(50 - 100 * year) }
      chain.must('inspect', { ...meter, ...on(-100 * year), ...result })
    }
  }

  it('takes 100 inspections of a meter with a key, newest first, with two entries for most', () => {
    const chain = chainOn()
    inspectYears(chain, 100)
    const record = chain.stored('meter')
    expect(record.history.length).toBeLessThan(220)
    expect([-9_890, -9_700, 10].map((it) => statusAt(record, 1, day(it)))).toEqual(['active', 'seal-broken', 'active'])
  })

  it('lets a meter that pki 2.4.0 has locked be transferred and retired after the vote', () => {
    const chain = chainOn('2.4.0')
    inspectYears(chain, 13)
    const codes = () => ['transfer', 'retire'].map((method) => chain.call(method, meter, 'maker').code)
    expect(codes()).toEqual(['pki/history-full', 'pki/history-full'])
    chain.switchTo('2.5.0')
    expect(codes()).toEqual(['', ''])
  })

  it('is left for a rejection, a withdrawal, a transfer, a new key, a revocation and a retirement', () => {
    const chain = chainOn()
    chain.fill('meter')
    reject(chain, 99, meter)
    chain.must('withdrawEntry', { ...meter, entry: 4 })
    while (chain.call('transfer', { ...meter, operator: 'grid' }, 'maker').code === '')
      if (chain.call('transfer', { ...meter, operator: 'maker' }, 'grid').code !== '') break
    expect(chain.stored('meter').history.filter(({ event }) => event === 'transferred').length).toBeGreaterThan(8)
    expect(chain.emergencyRotate('meter', testKey('ed25519', 908), day(99)).code).toBe('')
    chain.must('retire', meter, 'maker')
  })

  it('is not used up by an operator or a repairer, and neither locks the other out', () => {
    const chain = chainOn()
    let reports = 0
    while (chain.call('repair', { ...meter, ...on(99), order: reports }, 'grid').code === '') reports++
    expect(reports).toBe(PARTY_ENTRIES_MAX)
    let transfers = 0
    while (chain.call('transfer', { ...meter, operator: transfers % 2 ? 'maker' : 'rival' }, 'inmetro').code === '')
      transfers++
    expect(transfers).toBe(PARTY_ENTRIES_MAX - 4)
    inspectYears(chain, 20)
    chain.must('retire', meter, 'maker')
  })

  it('holds the longest suspensions of an instrument with all its keys, when everything else is full', () => {
    const chain = chainOn()
    for (let key = 2; key <= KEYS_MAX; key++) {
      chain.addKey('meter', testKey('p521', key), { usages: ['tls'] })
      chain.must('retire', { ...meter, key }, 'maker')
    }
    chain.fill('meter')
    for (let i = 0; i < 16; i++)
      chain.must(
        'suspend',
        { ...meter, case: `${i}`.padEnd(64, 'c'), reason: '"'.repeat(128) },
        i < 8 ? 'watch' : 'body',
      )
    chain.must('retire', meter, 'maker')
    expect(chain.faults).toEqual([])
  })
})

it('a withdrawal restores the seals of the latest entry that still stands', () => {
  const chain = chainOn()
  const entries = [1, 2, 3].map((it) => chain.must('inspect', { ...on(it), seals: [`S-${it}`] }).value.entry)
  const sealsAfter = (entry: unknown) => chain.must('withdrawEntry', { entry }) && chain.stored(PUMP).seals
  expect([entries[1], entries[2], entries[0]].map(sealsAfter)).toEqual([['S-3'], ['S-1'], []])
})

it('a type and a reason may contain quotation marks, which pki 2.4.0 refuses', () => {
  const chain = chainOn('2.4.0')
  const calls = () => [
    chain.call('enter', { type: '2" meter', reason: 'marked "new"' }).code,
    chain.call('license', { repairer: REPAIRER, kinds: ['2" meter'] }).code,
  ]
  expect(calls()).toEqual(['runtime/invalid-arguments', 'runtime/invalid-arguments'])
  chain.switchTo('2.5.0')
  expect(calls()).toEqual(['', ''])
})

it('the register is listed by holder and by operator, and the report by inspecting organization', async () => {
  const chain = chainOn()
  chain.must('enter', { instrument: 'watch::2', holder: 'H-7' })
  const listed = async (args: object) =>
    (await chain.ask('pki.register', { timeMs: day(1), ...args })).value.instruments.map((it) => [
      it.instrument,
      it.holder,
    ])
  expect(await listed({ holder: 'H-7' })).toEqual([['watch::2', 'H-7']])
  expect(await listed({ operator: 'maker' })).toEqual([
    ['meter', null],
    ['station', null],
  ])
  chain.must('inspect', { ...on(5), kind: 'periodic' })
  chain.must('inspect', { ...on(6), kind: 'periodic' }, 'office')
  // `watch::2` was entered after the period, and has no older inspection.
  expect(
    (await chain.ask('pki.report', { fromMs: day(0), toMs: day(9), by: 'watch', registrar: 'watch' })).value,
  ).toEqual({
    inspections: [{ type: 'dispenser', kind: 'periodic', passed: true, count: 1 }],
    statuses: [{ type: 'dispenser', status: 'verified', count: 1 }],
    next: null,
  })
  chain.switchTo('2.4.0')
  expect(await listed({ search: 'watch::2' })).toEqual([['watch::2', undefined]])
})
