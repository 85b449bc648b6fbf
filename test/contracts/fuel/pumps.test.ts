import { describe, expect, it } from 'vitest'
import { evidenceOf, lnMilli } from '../../../src/contracts/fuel/surveys/odds.ts'
import { judgePumps } from '../../../src/contracts/index.ts'
import { accusing, eventsOf, forecourt, invented, PumpChain } from './pump-chain.ts'
import { at, pump, result } from './survey-chain.ts'

/** What fuel 1.3.0 adds. It is July 2026, and reports cover January to June unless they say otherwise. */

const AUTUMN = { from: '2026-08', to: '2026-10' }
/** A deviation in percent whose odds lie between 80 and 640, so they suffice among 4 pumps but not among 32. */
const WEAK = -4.7

it('the weak deviation of these tests has the intended odds', () => {
  expect(evidenceOf(pump(1, WEAK), 10_000)).toBeGreaterThan(lnMilli(80))
  expect(evidenceOf(pump(1, WEAK), 10_000)).toBeLessThan(lnMilli(640))
})

describe('a pump', () => {
  it('is a lead for one organization and a suspect for two, while its station stays inconclusive', async () => {
    const chain = accusing(['bus'])
    expect(await chain.pump(3)).toMatchObject({ verdict: 'lead', finding: { loneAccuser: 'bus' } })
    chain.pumps('cab', forecourt(-10))
    const answer = await chain.verdict('a')
    expect(answer).toMatchObject({ stationVerdict: 'inconclusive', finding: { organizations: 2 } })
    expect(answer.pumps?.map((it) => it.pump + it.verdict[0])).toEqual(['3s', '1i', '2i', '4i'])
    expect(answer.pumps).toEqual(judgePumps(chain.stored(), chain.timeMs))
    expect(JSON.stringify(answer.results)).not.toContain('pump')
  })

  it('needs odds that grow with the number of pumps', async () => {
    const verdictAmong = async (count: number) => {
      const chain = new PumpChain()
      for (const fleet of ['bus', 'cab']) chain.pumps(fleet, forecourt(WEAK, count))
      return (await chain.pump(3))?.verdict
    }
    expect([await verdictAmong(4), await verdictAmong(32)]).toEqual(['suspect', 'inconclusive'])
  })

  it('does not become a suspect by a copy, a second product or one organization that reports only it', async () => {
    const chain = new PumpChain()
    chain.report('bus', [result('a', 0, { pumps: forecourt(-10) })])
    const copied = chain.report('cab', [result('a', 1, { pumps: forecourt(-10) })])
    expect(eventsOf(copied, 'fuel/pumps-surveyed')[0].pumps[2]).toMatchObject({ pump: '3', standing: 'copy' })
    chain.pumps('bus', forecourt(-10), {}, { product: 'gasoline' })
    expect((await chain.pump(3))?.verdict).toBe('lead')

    const large = new PumpChain()
    large.pumps('bus', forecourt(WEAK, 32))
    large.pumps('cab', [pump(3, -20)])
    expect(await large.pump(3)).toMatchObject({ verdict: 'lead', finding: { loneAccuser: 'cab' } })
  })

  it.each([
    ['lead', ['bus']],
    ['suspect', ['bus', 'cab']],
  ])('stays a %s if another organization invents pumps', async (verdict, fleets) => {
    const chain = accusing(fleets, WEAK)
    chain.pumps('van', [pump(3, 0, { uncertaintyPpm: 900_000 }), ...invented(31, -30)])
    expect((await chain.pump(3))?.verdict).toBe(verdict)
  })

  it('loses its verdict with a newer report that lacks it, but not with an older one', async () => {
    const chain = accusing()
    const older = chain.pumps('bus', forecourt(0), { to: '2026-05' })
    expect(eventsOf(older, 'fuel/pumps-surveyed')[0].pumps[0].standing).toBe('older')
    expect((await chain.pump(3))?.verdict).toBe('suspect')
    chain.report('bus', [result('a', 0)])
    const [{ outlook }] = eventsOf(chain.report('cab', [result('a', 1)]), 'fuel/pumps-judged')
    expect(outlook).toContainEqual(expect.objectContaining({ pump: '3', verdict: 'inconclusive', untilMs: null }))
    expect([(await chain.verdict('a')).pumps, 'pumpResults' in chain.stored()]).toEqual([[], false])
  })

  it('expires when its event says so', async () => {
    const chain = accusing(['bus'])
    const [{ outlook }] = eventsOf(chain.pumps('cab', forecourt(-10), { to: '2026-04' }), 'fuel/pumps-judged')
    const [may, july] = [Date.UTC(2027, 4), Date.UTC(2027, 6)]
    expect(outlook.slice(0, 2)).toMatchObject([
      { pump: '3', verdict: 'suspect', fromMs: chain.timeMs, untilMs: may },
      { pump: '3', verdict: 'lead', fromMs: may, untilMs: july },
    ])
    const pumps = await Promise.all([may - 1, may, july].map((timeMs) => chain.pump(3, timeMs)))
    expect(pumps.map((it) => it?.verdict)).toEqual(['suspect', 'lead', undefined])
  })

  it('ranks its station among the suspects, also in a short or filtered ranking', async () => {
    const chain = accusing()
    chain.report('bus', [result('b', -20), result('c', -2)])
    expect(await chain.order()).toEqual(['a', 'b', 'c'])
    const { stations } = await chain.ranking({ limit: 1, place: 'santos' })
    expect(stations[0]?.pumps?.[0]).toMatchObject({ pump: '3', verdict: 'suspect' })
  })

  it("keeps an accusation as a former owner's through two sales, until it is withdrawn", async () => {
    const chain = accusing()
    for (let i = 0; i < 2; i++) chain.list(['a'], { newOwner: true })
    expect(await chain.pump(3)).toMatchObject({ verdict: 'inconclusive', former: { stationVerdict: 'suspect' } })
    chain.must('withdrawResults', 'bus', { stations: ['sp/a'] })
    expect((await chain.pump(3))?.former?.stationVerdict).toBe('lead')
  })

  it.each([
    [{ pump: '03' }, 'runtime/invalid-arguments'],
    [{ pump: '1000' }, 'runtime/invalid-arguments'],
    [{ vehicles: 2 }, 'runtime/invalid-arguments'],
    [{ from: '2025-12' }, 'fuel/bad-period'],
    [{ from: '2026-05' }, 'fuel/bad-period'],
    [{ from: '2026-04' }, ''],
  ])('with %o gives the code "%s"', (changes, code) => {
    const chain = new PumpChain()
    const args = chain.reportArgs([result('a', 0, { pumps: [pump(3, 0, changes)] })])
    expect(chain.do('reportSurvey', 'bus', args).code).toBe(code)
  })
})

describe('an inspection', () => {
  it('of one pump resets only that pump, and is no inspection of the station', async () => {
    const chain = new PumpChain()
    for (const fleet of ['bus', 'cab']) chain.pumps(fleet, [pump(2, -10), pump(3, -10)], {}, { deviationPpm: -80_000 })
    const done = chain.inspect({ pump: '3' })
    expect([done.value.earlierVerdict, eventsOf(done, 'fuel/station-inspected')]).toEqual(['suspect', []])
    expect(eventsOf(done, 'fuel/pump-inspected')).toMatchObject([{ station: 'sp/a', pump: '3', passed: true }])
    expect(await chain.verdict('a')).toMatchObject({
      stationVerdict: 'suspect',
      inspection: null,
      pumps: [
        { pump: '2', verdict: 'suspect', earlier: null },
        { pump: '3', verdict: 'inconclusive', earlier: { stationVerdict: 'suspect' } },
      ],
    })
  })

  it('of one pump lets only later months count for it', async () => {
    const chain = new PumpChain()
    chain.inspect({ pump: '3', dateMs: at('2026-03-10') })
    const whole = chain.pumps('bus', [pump(3, -10)])
    expect(eventsOf(whole, 'fuel/pumps-surveyed')[0].pumps[0].standing).toBe('before-inspection')
    expect(await chain.pump(3)).toMatchObject({ verdict: 'inconclusive', earlier: { stationVerdict: 'lead' } })
    chain.pumps('bus', [pump(3, -10, { from: '2026-04' })])
    expect(await chain.pump(3)).toMatchObject({ verdict: 'lead', finding: { from: '2026-04' } })
    expect(chain.inspect({ pump: '3', dateMs: at('2026-03-01') }).code).toBe('fuel/bad-date')
    expect(chain.inspect({ pump: '2', dateMs: at('2026-03-01') }).code).toBe('')
  })

  it('of the station covers all pumps, including one that failed', async () => {
    const chain = accusing()
    chain.report('bus', [result('b', -20)])
    chain.inspect({ pump: '3', passed: false })
    expect([(await chain.pump(3))?.failedInspection, await chain.order()]).toEqual([true, ['a', 'b']])
    chain.inspect({})
    expect(await chain.order()).toEqual(['b', 'a'])
    chain.timeMs = at('2026-11-02')
    chain.pumps('bus', forecourt(0), AUTUMN)
    expect(await chain.pump(3)).toMatchObject({
      verdict: 'inconclusive',
      failedInspection: false,
      earlier: { stationVerdict: 'suspect' },
    })
  })
})

it('only leads and suspects show their deviation without the credit, which never accuses', async () => {
  const chain = new PumpChain()
  const uncreditedPpm = -150_000
  const pumps = [pump(1, 0, { uncreditedPpm }), pump(3, -10, { uncreditedPpm })]
  chain.report('bus', [result('a', -6, { uncreditedPpm, pumps }), result('b', 0, { uncreditedPpm })])
  const answers = [await chain.verdict('a'), await chain.pump(3), await chain.verdict('b'), await chain.pump(1)]
  expect(answers.map((it) => [it?.finding?.stationVerdict, it?.finding?.uncreditedPpm])).toEqual([
    ['lead', uncreditedPpm],
    ['lead', uncreditedPpm],
    ['inconclusive', undefined],
    ['inconclusive', undefined],
  ])
})

it('fuel 1.2.0 refuses pumps, and a switch keeps its evidence', async () => {
  const chain = new PumpChain('1.2.0')
  expect(() => chain.pumps('bus', forecourt(-10))).toThrow('runtime/invalid-arguments')
  chain.report('bus', [result('a', -10)])
  const before = await chain.verdict('a')
  chain.switchTo('1.3.0')
  chain.list(['a'])
  expect(await chain.verdict('a')).toEqual({ ...before, pumps: [], pumpResults: [] })
})
