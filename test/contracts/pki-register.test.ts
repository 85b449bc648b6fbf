import { describe, expect, it } from 'vitest'
import { judgeAnchored } from '../../src/apps/records/anchored-key.ts'
import { keyReasonText } from '../../src/apps/records/key-reason.ts'
import { encodeCanonical } from '../../src/contracts/engine/canonical.ts'
import { canonicalBytes } from '../../src/contracts/index.ts'
import { REGISTER_SCAN_MAX } from '../../src/contracts/pki/register/selection.ts'
import { OPEN_SUSPENSIONS_MAX } from '../../src/contracts/pki/suspensions/cases.ts'
import { casesOf } from '../../src/metrology/rules/pki/cases.ts'
import { statusAt } from '../../src/metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../src/metrology/rules/pki/legal-status.ts'
import { DAY_MS, day, on, PUMP, REPAIRER, RegisterChain } from './pki-register-chain.ts'
import { key } from './pki-station.ts'
import { testKey } from './pki-support.ts'

const instrument = 'station'
const fail = (args: object) => ({ passed: false, ...args })
const open = (chain: RegisterChain, id = PUMP) => casesOf(chain.stored(id)).map(({ by, name }) => `${by} ${name}`)

async function list(chain: RegisterChain, args: object = {}) {
  const answer = await chain.ask('pki.register', { timeMs: chain.timeMs, ...args })
  if (!answer.ok) throw new Error(answer.detail)
  return answer.value as { instruments: { instrument: string }[]; counts: object; due: number; next: string | null }
}

describe('an instrument without keys', () => {
  it('is moved, sold and removed by its registrar or an NMI, and nobody else', () => {
    const chain = new RegisterChain()
    for (const from of ['office', 'body', 'grid']) expect(chain.call('enter', { place: 'x' }, from).code).not.toBe('')
    chain.must('transfer')
    expect(chain.call('transfer', { operator: 'maker' }, 'grid').code).toBe('pki/other-operator')
    expect(chain.call('retire', {}, 'grid').code).toBe('pki/not-registrar')
    expect(chain.must('enter', { holder: 'h-2' }, 'inmetro').value.change).toBe('amended')
    expect(chain.stored(PUMP).registration).toMatchObject({ registrar: 'watch', holder: 'h-2', public: false })
    chain.must('enter', { holder: 'h-2', removed: true })
    expect(chain.standing().status).toBe('removed')
    expect(chain.must('enter').value.change).toBe('entered')
    expect(chain.standing().status).toBe('unknown')
  })

  it('takes no address as its place, and is found by its current serial number only', async () => {
    const chain = new RegisterChain()
    expect(chain.call('enter', { place: '140 Creek Rd' }).code).toBe('runtime/invalid-arguments')
    for (const serial of ['A', 'B']) chain.must('enter', { serial })
    expect(await chain.ask('pki.bySerial', { serial: 'A' })).toMatchObject({ value: [] })
    expect(await chain.ask('pki.bySerial', { serial: 'B' })).toMatchObject({ value: [{ instrument: PUMP }] })
  })
})

describe('the legal status', () => {
  it('goes from a verification through a rejection and a repair to its deadline, and on to the next pass', () => {
    const chain = new RegisterChain()
    chain.must('license', { verifyWithinMs: 10 * DAY_MS })
    chain.must('inspect', { ...on(60), untilMs: day(90) })
    chain.must('repair', on(30), 'grid')
    chain.must('inspect', { ...on(10), untilMs: day(80) })
    chain.must('inspect', fail({ ...on(20), dueMs: day(50) }))
    expect(chain.statuses([9, 10, 20, 30, 40, 41, 60, 89, 90]).join(' ')).toBe(
      'unknown verified rejected repaired repaired expired verified verified expired',
    )
    expect(chain.standing(day(25))).toMatchObject({ sinceMs: day(20), untilMs: day(20), dueMs: day(50) })
  })

  it.each([
    ['a pass of the same day', 'inspect', on(20), 'rejected'],
    ['a repair of the same day', 'repair', on(20), 'rejected'],
    ['a pass at a time on that day', 'inspect', { sinceMs: day(20.9) }, 'rejected'],
    ['a pass that the data orders after it', 'inspect', { ...on(20), order: 1 }, 'verified'],
    ['a pass of the next day', 'inspect', on(21), 'verified'],
  ])("after a day's rejection and %s is the same in both orders of recording", (_, method, args, status) => {
    const calls = [['inspect', fail(on(20))] as const, [method, args] as const]
    for (const ordered of [calls, calls.toReversed()]) {
      const chain = new RegisterChain()
      for (const [name, given] of ordered) chain.must(name, given)
      expect(chain.standing().status).toBe(status)
    }
  })

  it("counts an undated repair as later than today's rejection, but no earlier undated pass", () => {
    const chain = new RegisterChain()
    chain.must('inspect')
    expect(chain.must('inspect', fail(on(100))).value.status).toBe('rejected')
    expect(chain.must('repair').value.status).toBe('repaired')
    expect(chain.must('inspect', { ...on(100), order: 1 }).value.status).toBe('verified')
  })

  it('is not extended by further repairs, nor by a repair of an expired instrument', () => {
    const chain = new RegisterChain()
    chain.must('license', { verifyWithinMs: 10 * DAY_MS })
    chain.must('inspect', fail(on(1)))
    for (const it of [2, 10, 20]) chain.must('repair', on(it), 'grid')
    chain.must('inspect', { ...on(30), untilMs: day(40) })
    chain.must('repair', on(45), 'grid')
    expect(chain.statuses([12, 13, 21, 46])).toEqual(['repaired', 'expired', 'expired', 'expired'])
  })

  it('stays suspended after a repair, which ends a broken seal', () => {
    const chain = new RegisterChain()
    chain.must('breakSeal')
    chain.must('suspend')
    expect(chain.standing()).toMatchObject({ status: 'suspended', condition: 'seal-broken' })
    chain.must('repair', on(100))
    expect(chain.standing()).toMatchObject({ status: 'suspended', condition: 'repaired' })
  })

  it('ignores a withdrawn entry at all times, which stays in the history and counts at earlier heights', () => {
    const chain = new RegisterChain()
    chain.must('inspect', { ...on(10), seals: ['A'] })
    const { entry } = chain.must('inspect', fail({ ...on(20), seals: ['B'] })).value
    const { height } = chain
    expect(chain.must('withdrawEntry', { entry }).value.status).toBe('verified')
    const record = chain.stored(PUMP)
    expect(record.history.map(({ event }) => event)).toEqual(['entered', 'passed', 'rejected', 'withdrawn'])
    expect(record.seals).toEqual(['A'])
    expect(legalStatusAt(record, day(30), height).status).toBe('rejected')
  })

  it('keeps the seals of the latest entry, whatever the order of recording', () => {
    const chain = new RegisterChain()
    for (const it of [20, 30, 10]) chain.must('inspect', { ...on(it), seals: [`S-${it}`] })
    expect(chain.stored(PUMP).seals).toEqual(['S-30'])
  })

  it('places a period that has ended by its date, and lets a running one correct the later ones', () => {
    const chain = new RegisterChain()
    const set = (from: number, to: number) =>
      chain.must('setVerification', { instrument, sinceMs: day(from), untilMs: day(to) })
    set(40, 90)
    set(80, 400)
    set(10, 50)
    expect(chain.standing(chain.timeMs, instrument)).toMatchObject({ status: 'verified', untilMs: day(400) })
    set(70, 300)
    expect(chain.standing(chain.timeMs, instrument).untilMs).toBe(day(300))
  })

  it('follows the expiry, suspension and retirement of the only key', () => {
    const chain = new RegisterChain()
    chain.enliven('meter', testKey('p256', 906), { validUntilMs: day(150) })
    chain.must('inspect', { instrument: 'meter', untilMs: day(400) })
    expect(chain.statuses([149, 150], 'meter')).toEqual(['verified', 'expired'])
    chain.suspend('meter', { key: 1 })
    expect(chain.statuses([101], 'meter')).toEqual(['suspended'])
    chain.retire('meter')
    expect(chain.statuses([101], 'meter')).toEqual(['removed'])
  })

  it("invalidates a rejected meter's readings from that day on, and gives the cause", () => {
    const chain = new RegisterChain()
    const anchored = chain.own(instrument, key, 1)
    const receipt = { events: anchored.events, result: anchored.value, height: chain.height, timeMs: chain.timeMs }
    chain.must('inspect', fail({ instrument, ...on(99) }))
    const state = { key: 'pki/instruments/station', value: chain.stored(), height: chain.height }
    const legal = judgeAnchored(state, receipt)
    expect(legal?.verdict).toBe('not-entitled')
    expect(keyReasonText(legal)).toBe('the instrument had been rejected at the time of the record')
    expect(chain.own(instrument, key, 2).code).toBe('pki/seal-broken')
    chain.must('repair', { instrument })
    expect(chain.own(instrument, key, 2).code).toBe('')
  })
})

describe('independence', () => {
  it('bars even an NMI from ending the rejection of an instrument that it has operated', () => {
    const chain = new RegisterChain()
    chain.must('transfer', { operator: 'inmetro' })
    chain.must('transfer', { operator: 'maker' })
    chain.must('inspect', fail({}))
    for (const method of ['inspect', 'repair', 'renewSeal'])
      expect(chain.call(method, {}, 'inmetro').code).toBe('pki/own-instrument')
  })

  it('bars an authority from licensing itself, and a repairer from setting its own deadline', () => {
    const chain = new RegisterChain()
    expect(chain.call('license', { repairer: 'watch::R-2', organization: 'watch' }).code).toBe('pki/own-licence')
    expect(chain.call('license', { repairer: 'watch::R-2' }, 'office').code).toBe('pki/not-issuer')
    expect(chain.call('repair', { dueMs: day(999) }, 'grid').code).toBe('pki/bad-period')
  })
})

describe('a licence', () => {
  it('covers only its kinds, and after its revocation only an authority records the earlier repairs', () => {
    const chain = new RegisterChain()
    chain.must('enter', { instrument: 'watch::2', type: 'scale' })
    expect(chain.call('repair', { instrument: 'watch::2' }).code).toBe('pki/not-licensed')
    chain.must('license', { sinceMs: day(90), untilMs: day(300) })
    chain.must('revokeLicence', { sinceMs: day(50) }, 'inmetro')
    expect(chain.call('repair', on(40), 'grid').code).toBe('pki/not-licensed')
    expect([40, 60, 95].map((it) => chain.call('repair', on(it)).code)).toEqual([
      '',
      'pki/not-licensed',
      'pki/not-licensed',
    ])
  })

  it('has terms that count by their starts, each for its own kinds', async () => {
    const chain = new RegisterChain()
    chain.must('license', { kinds: ['dispenser'], sinceMs: day(20), untilMs: day(30) })
    chain.must('license', { kinds: ['dispenser'], sinceMs: day(10), untilMs: day(300) })
    const at = async (it: number) => (await chain.ask('pki.licences', { timeMs: day(it) })).value
    expect(await at(25)).toEqual([{ repairer: REPAIRER, issuer: 'watch', kinds: ['dispenser', 'energy meter'] }])
    expect(await at(30)).toMatchObject([{ kinds: ['energy meter'] }])
  })
})

describe('cases', () => {
  it('are all recorded, and closed one at a time', () => {
    const chain = new RegisterChain()
    chain.must('suspend')
    chain.must('suspend', { reason: 'reads high', case: 'recall' })
    chain.must('suspend', { reason: 'complaint' }, 'office')
    expect(chain.call('suspend').code).toBe('pki/already-suspended')
    expect(chain.call('resume').receipt.detail).toContain('"fraud" by watch, "recall" by watch, "complaint" by office')
    chain.must('resume', { case: 'recall' })
    expect(open(chain)).toEqual(['watch fraud', 'office complaint'])
    expect(['recall', undefined].map((it) => chain.call('resume', { case: it }).code)).toEqual([
      'pki/not-suspended',
      'pki/ambiguous-case',
    ])
    chain.must('resume', { case: 'fraud' })
    expect(chain.call('resume').code).toBe('pki/ambiguous-case')
    expect(chain.standing().status).toBe('suspended')
    chain.must('resume', { case: 'complaint' })
    expect(chain.standing().status).toBe('unknown')
  })

  it('of two organizations with one name are not both closed by a repeated call', () => {
    const chain = new RegisterChain()
    for (const from of ['watch', 'office']) chain.must('suspend', {}, from)
    expect([1, 2].map(() => chain.call('resume', { case: 'fraud' }).code)).toEqual(['', 'pki/ambiguous-case'])
    chain.must('resume', { case: 'fraud', imposedBy: 'office' })
  })

  it('from earlier versions are named by their reasons, and an NMI closes a reserved one', () => {
    const chain = new RegisterChain('2.3.0')
    chain.reserve('watch', { reason: 'recall' })
    chain.reserve('office', { reason: 'fraud' })
    chain.switchTo('2.4.0')
    expect(chain.lift('body', { case: 'recall' }).code).toBe('pki/suspension-reserved')
    chain.lift('inmetro', { case: 'recall' })
    expect(open(chain, instrument)).toEqual(['office fraud'])
  })

  it('both stay open after a vote back, and a closed one frees no other', () => {
    const chain = new RegisterChain()
    for (const [from, name] of [
      ['watch', 'a'],
      ['watch', 'b'],
      ['office', 'c'],
    ])
      chain.reserve(from, { case: name })
    chain.lift('watch', { case: 'a' })
    chain.switchTo('2.3.0')
    expect(open(chain, instrument)).toEqual(['watch b', 'office c'])
    chain.lift('office')
    expect(open(chain, instrument)).toEqual(['watch b'])
    expect(statusAt(chain.stored(), 1, chain.timeMs)).toBe('suspended')
  })

  it('free the instrument when the last one ended, even if that was recorded first', () => {
    const chain = new RegisterChain()
    for (const name of ['a', 'b']) chain.must('suspend', { case: name, sinceMs: day(10) })
    chain.must('resume', { case: 'a', sinceMs: day(30) })
    chain.must('resume', { case: 'b', sinceMs: day(20) })
    expect(chain.statuses([9, 25, 30])).toEqual(['unknown', 'suspended', 'unknown'])
  })

  it('reach a retired meter if they are backdated', () => {
    const chain = new RegisterChain()
    chain.retire(instrument)
    expect(chain.suspend(instrument).code).toBe('pki/wrong-state')
    chain.suspend(instrument, { sinceMs: day(50) })
    expect([49, 51].map((it) => statusAt(chain.stored(), 1, day(it)))).toEqual(['active', 'suspended'])
  })
})

describe('a full history', () => {
  it('still takes suspensions, a broken seal, a rejection and revocations, with the longest texts', () => {
    const chain = new RegisterChain()
    chain.fill(instrument)
    const reason = '😀'.repeat(128)
    for (let i = 0; i < OPEN_SUSPENSIONS_MAX; i++)
      chain.must('suspend', { instrument, reason, case: `${'😀'.repeat(62)}${i}` }, i % 2 ? 'watch' : 'office')
    chain.must('breakSeal', { instrument, reason })
    chain.must('inspect', fail({ instrument, reason }))
    for (let i = 8; i > 0; i--) expect(chain.withdraw(instrument, day(i), { reason }).code).toBe('')
    expect(open(chain, instrument)).toHaveLength(OPEN_SUSPENSIONS_MAX)
    expect(chain.standing(chain.timeMs, instrument).condition).toBe('rejected')
    expect(chain.faults).toEqual([])
  })

  it("leaves room for the authorities if it is a repairer's work", () => {
    const chain = new RegisterChain()
    while (chain.call('repair', {}, 'grid').code === '');
    expect(chain.stored(PUMP).history).toHaveLength(88)
    chain.must('inspect')
  })
})

describe('the register query', () => {
  it('filters and counts instruments of every version', async () => {
    const chain = new RegisterChain('2.2.0')
    chain.life('setVerification', 'body', { untilMs: day(110) })
    chain.switchTo('2.4.0')
    for (const it of [1, 2, 3, 4]) chain.must('enter', { instrument: `watch::${it}`, place: `north/${it}1` })
    for (const it of [1, 4]) chain.must('inspect', fail({ instrument: `watch::${it}`, dueMs: day(300) }))
    chain.must('inspect', { instrument: 'watch::2', untilMs: day(111) })
    chain.must('retire', { instrument: 'watch::4' })
    const ids = async (args: object) => (await list(chain, args)).instruments.map((it) => it.instrument)
    expect(await ids({ onlyDue: true, dueByMs: day(110) })).toEqual([instrument, PUMP])
    expect(await ids({ statuses: ['verified'], place: 'north' })).toEqual(['watch::2'])
    expect(await ids({ place: 'north/1' })).toEqual([])
    expect(await ids({ search: 'm-1' })).toEqual([instrument])
    expect(await list(chain, { limit: 1, countAll: true })).toMatchObject({
      instruments: [{ instrument }],
      counts: { verified: 2, rejected: 1, removed: 1, unknown: 1 },
      due: 1,
      next: null,
    })
  })

  it('ends an answer at its scan limit or below 1 MiB, and the pages are complete', async () => {
    const chain = new RegisterChain()
    const record = chain.stored(PUMP)
    const ids = Array.from({ length: REGISTER_SCAN_MAX }, (_, i) => `watch::a${String(i).padStart(5, '0')}`)
    chain.state.apply(
      ids.map((id) => ({ key: `pki/instruments/${id}`, value: canonicalBytes({ ...record, instrument: id }) })),
    )
    expect(await list(chain, { limit: 0 })).toMatchObject({ counts: { unknown: REGISTER_SCAN_MAX }, next: ids.at(-3) })
    const found = []
    for (let after: string | null | undefined; after !== null;) {
      const page = await list(chain, after ? { after } : {})
      expect(encodeCanonical(page).length).toBeLessThanOrEqual(2 ** 20)
      found.push(...page.instruments.map((it) => it.instrument))
      after = page.next
    }
    expect(found).toEqual([instrument, PUMP, ...ids])
  })
})
