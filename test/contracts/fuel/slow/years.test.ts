import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { Random } from '../../../../src/base/random.ts'
import { judgeStation as judgeAsReleased } from '../../../../src/contracts/fuel/retired/judge.ts'
import { judged, rankOf } from '../../../../src/contracts/fuel/stations/judge.ts'
import { evidenceOf, evidenceWithRecent } from '../../../../src/contracts/fuel/surveys/odds.ts'
import { codeHashOf, type StationEvidence } from '../../../../src/contracts/index.ts'
import { at, FLEETS, fuelOf, result, SurveyChain } from '../survey-chain.ts'

/** What fuel 1.2.0 adds. It is July 2026, and reports cover January to June unless they say otherwise. */

const AUTUMN = { from: '2026-08', to: '2026-10' }
/** No two fleets have the same figures. */
const own = (fleet: string, id: string, percent: number, changes: object = {}) =>
  result(id, percent, { refuels: 30 + FLEETS.indexOf(fleet as never), ...changes })

function accused(fleets: readonly string[] = ['bus', 'cab'], version = '1.2.0'): SurveyChain {
  const chain = new SurveyChain(version)
  chain.list(['a'], { taxId: '11.111.111/0001-11' })
  for (const fleet of fleets) chain.report(fleet, [own(fleet, 'a', -10)])
  return chain
}

const inspect = (chain: SurveyChain, changes: object = {}) =>
  chain.do('inspectStation', 'watch', { station: 'sp/a', passed: true, ...changes })
const withdraw = (chain: SurveyChain, fleet: string) => chain.must('withdrawResults', fleet, { stations: ['sp/a'] })
const earlierOf = async (chain: SurveyChain, timeMs?: number) =>
  (await chain.verdict('a', timeMs)).earlier?.finding.stationVerdict
const standingOf = (chain: SurveyChain, fleet: string, reported: object, changes: object = {}) => {
  const { events } = chain.report(fleet, [reported], changes).receipt
  return JSON.parse(new TextDecoder().decode(events[0]?.data)).standing
}
const stored = (chain: SurveyChain, id: string): StationEvidence =>
  JSON.parse(new TextDecoder().decode(chain.state.get(`fuel/station-evidence/sp/${id}`)))

describe('an inspection', () => {
  it("splits a station's results at the inspection date, and only the later results decide the current verdict", async () => {
    const chain = accused([])
    inspect(chain, { dateMs: at('2026-03-31') })
    for (const fleet of ['bus', 'cab']) {
      const parts = [own(fleet, 'a', -10, { to: '2026-03' }), own(fleet, 'a', -6, { from: '2026-04' })]
      expect(chain.report(fleet, fleet === 'bus' ? parts : parts.reverse()).value.counted).toBe(1)
    }
    expect(await chain.verdict('a')).toMatchObject({
      inspection: { at: { timeMs: at('2026-03-31') } },
      finding: { stationVerdict: 'suspect', deviationPpm: -60_000, from: '2026-04', to: '2026-06' },
      earlier: { finding: { stationVerdict: 'suspect', deviationPpm: -100_000, from: '2026-01', to: '2026-03' } },
    })
  })

  it('cannot be dated a day or more in the future, or before the previous inspection', () => {
    const chain = accused()
    const codes = ['2026-07-07', '2026-05-10', '2026-05-08', '2026-05-10'].map(
      (it) => inspect(chain, { dateMs: at(it) }).code,
    )
    expect(codes).toEqual(['fuel/bad-date', '', 'fuel/bad-date', ''])
  })

  it.each([
    [-1, ''],
    [0, 'fuel/bad-date'],
  ])('must be dated less than one day in the future (date: one day ahead plus %i ms)', (offsetMs, code) => {
    const chain = accused()
    const nextBlockMs = chain.timeMs + 1_000
    expect(inspect(chain, { dateMs: nextBlockMs + 86_400_000 + offsetMs }).code).toBe(code)
  })

  it('keeps a station that failed it in the ranking for five years, or until the station passes another inspection', async () => {
    const chain = accused()
    chain.report('van', [result('b', -10), result('c', 0)])
    inspect(chain, { passed: false })
    expect([await chain.order(), (await chain.verdict('a')).failedInspection]).toEqual([['a', 'b', 'c'], true])
    expect(await chain.order({ timeMs: at('2031-07-04') })).toEqual(['a'])
    expect(await chain.order({ timeMs: at('2031-07-06') })).toEqual([])
    inspect(chain)
    expect([await chain.order(), await chain.order({ timeMs: at('2030-01-01') })]).toEqual([['b', 'a', 'c'], []])
  })
})

describe('an accusation from before an inspection', () => {
  it('survives clean reports and a second inspection, but ends when its results are withdrawn', async () => {
    const chain = accused()
    inspect(chain, { note: 'first' })
    chain.timeMs = at('2026-11-02')
    for (const fleet of ['bus', 'cab']) chain.report(fleet, [own(fleet, 'a', 0)], AUTUMN)
    inspect(chain, { note: 'second' })
    const earlier = { finding: { stationVerdict: 'suspect' }, inspection: { note: 'first' } }
    expect(await chain.verdict('a')).toMatchObject({ earlier })
    withdraw(chain, 'bus')
    expect(await earlierOf(chain)).toBe('lead')
    withdraw(chain, 'cab')
    expect([await earlierOf(chain), await chain.order()]).toEqual([undefined, []])
    expect([...chain.state.entries.keys()].filter((key) => key.includes('past-results'))).toEqual([])
  })

  it("is not erased by the same fleet's clean but less reliable odometer result for the same period", async () => {
    const chain = accused(['bus'])
    inspect(chain)
    chain.report('bus', [result('a', 0, { method: 'odometer' })])
    expect(await earlierOf(chain)).toBe('lead')
  })

  it("is not erased by the same fleet's clean result for only part of the period", async () => {
    const chain = accused(['bus'])
    inspect(chain)
    chain.report('bus', [result('a', 0)], { from: '2026-04' })
    expect(await earlierOf(chain)).toBe('lead')
  })

  it("no longer includes an organization's results once that organization is expelled", async () => {
    const chain = accused()
    inspect(chain)
    chain.decide({ kind: 'expel', organization: 'bus' })
    chain.list(['a'])
    expect((await chain.verdict('a')).earlier?.finding).toMatchObject({ stationVerdict: 'lead', loneAccuser: 'cab' })
  })

  it('is downgraded to a lead once all but one of its results have expired', async () => {
    const chain = accused(['bus'])
    chain.report('cab', [own('cab', 'a', -10)], { to: '2026-03' })
    inspect(chain)
    expect(await earlierOf(chain)).toBe('suspect')
    chain.timeMs = at('2027-05-01')
    chain.list(['a'])
    expect(await earlierOf(chain)).toBe('lead')
  })

  it("expires with the results that support it, even if another fleet's clean result expires sooner", async () => {
    const chain = accused()
    chain.report('van', [result('a', 0)], { from: '2025-06', to: '2025-08' })
    inspect(chain)
    const endMs = Date.parse('2027-07-01')
    expect([await earlierOf(chain, endMs - 1), await earlierOf(chain, endMs)]).toEqual(['suspect', undefined])
    withdraw(chain, 'van')
    expect(await earlierOf(chain)).toBe('suspect')
  })
})

describe('station sales:', () => {
  const sell = (chain: SurveyChain, name: string, taxId: string) => chain.list(['a'], { name, taxId })

  it('an accusation stays with the former owner, even after a second sale', async () => {
    const chain = accused()
    sell(chain, 'Second', '22222222000122')
    sell(chain, 'Third', '33333333000133')
    const former = { name: 'Posto a', finding: { stationVerdict: 'suspect' } }
    expect((await chain.ranking()).stations).toMatchObject([{ name: 'Third', finding: null, earlier: null, former }])
    withdraw(chain, 'bus')
    expect((await chain.verdict('a')).former?.finding?.stationVerdict).toBe('lead')
  })

  it('a result counts against an owner only if its whole period falls within that ownership', async () => {
    const chain = accused([])
    sell(chain, 'Second', '22222222000122')
    expect((await chain.ranking()).register).toMatchObject({ surveyed: 0 })
    chain.timeMs = at('2026-11-02')
    expect(standingOf(chain, 'bus', result('a', -10), { to: '2026-10' })).toBe('before-sale')
    expect(await chain.verdict('a')).toMatchObject({ finding: null, former: { finding: null } })
    chain.report('bus', [result('a', -10)])
    chain.report('bus', [result('a', 0)], AUTUMN)
    expect(await chain.verdict('a')).toMatchObject({ finding: AUTUMN, former: { finding: { stationVerdict: 'lead' } } })
    expect((await chain.ranking()).register).toMatchObject({ surveyed: 1 })
  })

  it('the former owner is not accountable for the months before it bought the station', async () => {
    const chain = accused([])
    sell(chain, 'Second', '22222222000122')
    chain.timeMs = at('2026-11-02')
    sell(chain, 'Third', '33333333000133')
    for (const period of [{}, { to: '2026-10' }]) chain.report('bus', [result('a', -10)], period)
    expect((await chain.verdict('a')).former).toMatchObject({ name: 'Second', finding: null })
    chain.report('bus', [result('a', -10)], AUTUMN)
    expect((await chain.verdict('a')).former).toMatchObject({ name: 'Second', finding: AUTUMN })
  })

  it('adding a tax number to a station that had none is not mistaken for a sale', async () => {
    const chain = accused([])
    chain.report('bus', [result('b', -10)])
    chain.list(['b'], { taxId: '22222222000122' })
    expect((await chain.verdict('b')).stationVerdict).toBe('lead')
  })

  it.each([
    [{ taxId: '011111111000111' }, 'suspect'],
    [{ name: 'Renamed' }, 'suspect'],
    [{ taxId: '2', newOwner: false }, 'suspect'],
    [{ newOwner: true }, 'inconclusive'],
  ])('updating a suspect station\'s register entry with %j gives the verdict "%s"', async (changes, verdict) => {
    const chain = accused()
    chain.list(['a'], changes)
    expect((await chain.verdict('a')).stationVerdict).toBe(verdict)
  })
})

describe("a fleet's new result", () => {
  it.each([
    ['older', 'its period ends before that of the current result', {}, { to: '2026-05' }],
    ['thinner', 'it is much less precise than the current result', { uncertaintyPpm: 20_000 }, {}],
    ['thinner', 'it uses odometers, unlike the current result', { method: 'odometer' }, {}],
    ['counts', 'it is only slightly less precise than the current result', { uncertaintyPpm: 11_000 }, {}],
    [
      'counts',
      'it is less precise, but explicitly replaces the current result',
      { uncertaintyPpm: 20_000 },
      { replace: true },
    ],
    ['counts', 'it is less precise, but newer than the current result', { uncertaintyPpm: 20_000 }, { to: '2026-07' }],
    ['expired', 'its refuels are too old', { from: '2025-05', to: '2025-07' }, { from: '2025-05', to: '2026-04' }],
  ])('is classified as "%s" if %s', async (standing, _, changes, head) => {
    const chain = accused(['bus'])
    chain.timeMs = at('2026-08-02')
    expect(standingOf(chain, 'bus', result('a', 0, changes), head)).toBe(standing)
    expect((await chain.verdict('a')).stationVerdict).toBe(standing === 'counts' ? 'inconclusive' : 'lead')
  })

  it.each([
    [10_000, 'counts'],
    [10_001, 'thinner'],
  ])(
    'replaces the earlier result unless the detection limit rises by more than 25 % (uncertainty: %i ppm)',
    (uncertaintyPpm, standing) => {
      const chain = accused([])
      // With the margin, the smallest detectable shortages are 48,000 and 60,000 ppm.
      chain.report('bus', [result('a', 0, { method: 'odometer', uncertaintyPpm: 6_000 })])
      expect(standingOf(chain, 'bus', result('a', 0, { method: 'odometer', uncertaintyPpm }))).toBe(standing)
    },
  )

  it.each([{ from: '2025-12' }, { to: '2026-02' }])('is refused if it specifies an invalid period: %j', (period) => {
    const chain = accused([])
    expect(chain.do('reportSurvey', 'bus', chain.reportArgs([result('a', 0, period)])).code).toBe('fuel/bad-period')
  })
})

it('identical results from two fleets count as one accusation, which remains after one fleet withdraws', async () => {
  const chain = accused(['bus'])
  expect(standingOf(chain, 'cab', own('bus', 'a', -10))).toBe('copy')
  expect((await chain.verdict('a')).finding).toMatchObject({ stationVerdict: 'lead', organizations: 1 })
  withdraw(chain, 'bus')
  expect((await chain.verdict('a')).finding).toMatchObject({ stationVerdict: 'lead', loneAccuser: 'cab' })
})

it("if two fleets' results differ only in the recent months, the one with the stronger evidence of a shortage counts", async () => {
  const chain = accused([])
  chain.report('bus', [result('a', -1)])
  chain.report('cab', [result('a', -1, { recent: { deviationPpm: -100_000, uncertaintyPpm: 10_000 } })])
  expect((await chain.verdict('a')).finding).toMatchObject({ stationVerdict: 'lead', loneAccuser: 'cab' })
})

it.each([
  [0, -60_000],
  [-60_000, 0],
  [-30_000, -35_000],
])(
  'the evidence score averages the odds for the whole period (%i ppm) and for recent months (%i ppm), with weights of 3 to 1',
  (...ppm) => {
    const [whole, recent] = ppm.map((deviationPpm) => ({ deviationPpm, uncertaintyPpm: 10_000 }))
    const oddsOf = (figures) => Math.exp(evidenceOf(figures, 10_000) / 1_000)
    const expected = Math.log(0.75 * oddsOf(whole) + 0.25 * oddsOf(recent))
    expect(evidenceWithRecent({ ...result('a', 0), ...whole, recent }, 10_000) / 1_000).toBeCloseTo(expected, 2)
  },
)

it('a shortage in the last three months is detected even if the average over the whole period hides it', async () => {
  const chain = accused([])
  const recent = { deviationPpm: -70_000, uncertaintyPpm: 14_000 }
  for (const fleet of ['bus', 'cab']) chain.report(fleet, [own(fleet, 'a', -1, { recent }), own(fleet, 'b', -1)])
  expect((await chain.ranking()).stations).toMatchObject([
    { stationVerdict: 'suspect', finding: { deviationPpm: -10_000, recentPpm: -70_000 } },
    { stationVerdict: 'inconclusive' },
  ])
})

it.each(['São Paulo', 'SAO PAULO', 'sa\u0303o paulo'])(
  'a station in SÃO PAULO is found by searching for %s',
  async (place) => {
    const chain = accused()
    chain.list(['a'], { city: 'SÃO PAULO' })
    expect(await chain.order({ place })).toEqual(['a'])
  },
)

it('an upgrade from fuel 1.1.0 keeps stations and evidence, and fleets can still withdraw old accusations', async () => {
  const chain = accused(['bus', 'cab'], '1.1.0')
  for (const fleet of ['bus', 'cab']) chain.report(fleet, [own(fleet, 'b', -8)])
  inspect(chain)
  chain.timeMs = at('2026-11-02')
  for (const fleet of ['bus', 'cab']) chain.report(fleet, [own(fleet, 'a', 0)], AUTUMN)
  const before = await chain.ranking()
  const from = chain.height + 5_000
  const code = codeHashOf(fuelOf('1.2.0'), nativeSuite)
  chain.decide({ kind: 'contract', contract: 'fuel', version: '1.2.0', code, from })
  chain.height = from
  chain.list(['a', 'b'], { taxId: '11.111.111/0001-11' })
  expect(await chain.order()).toEqual(['b', 'a'])
  expect(await chain.ranking()).toMatchObject({
    ...before,
    stations: before.stations.map(({ taxId: _, ...it }) => ({ ...it, failedInspection: false })),
  })
  withdraw(chain, 'bus')
  expect(await earlierOf(chain)).toBeUndefined()
})

it('over years of random calls, the ranking matches a full sort and the verdicts match those of fuel 1.1.0', async () => {
  const random = new Random(7)
  const chain = accused([])
  const ids = ['a', 'b', 'c']
  const monthOf = (month: number) => new Date(Date.UTC(2026, month)).toISOString().slice(0, 7)
  const seen = new Set<string>()
  for (let step = 0; step < 600; step++) {
    const month = 6 + Math.floor(step / 12)
    chain.timeMs = Math.max(chain.timeMs, at(`${monthOf(month)}-05`))
    const [id, fleet] = [random.pick(ids), random.pick(FLEETS)]
    const to = month - 1 - random.below(3)
    const period = { from: monthOf(to - 2 - random.below(4)), to: monthOf(to) }
    if (random.chance(0.02)) chain.list([id], { newOwner: true })
    else if (random.chance(0.03)) inspect(chain, { station: `sp/${id}`, passed: random.chance(0.5) })
    else if (random.chance(0.05)) chain.do('withdrawResults', fleet, { stations: [`sp/${id}`] })
    else
      seen.add(
        standingOf(
          chain,
          fleet,
          result(id, -5 * random.below(2), { uncertaintyPpm: random.pick([8_000, 14_000]) }),
          period,
        ),
      )
    const timeMs = chain.timeMs + random.below(400) * 86_400_000
    const known = ids.filter((it) => chain.state.get(`fuel/station-evidence/sp/${it}`) !== undefined)
    const ranked = known.flatMap((it) => {
      const now = judged(stored(chain, it), timeMs)
      expect(judgeAsReleased(stored(chain, it), timeMs)?.stationVerdict).toBe(now.finding?.stationVerdict)
      return rankOf(now, timeMs) === null ? [] : `${rankOf(now, timeMs)}/${it}`
    })
    expect(await chain.order({ timeMs })).toEqual(ranked.sort().map((it) => it.slice(-1)))
  }
  expect([seen, chain.faults]).toEqual([
    new Set(['counts', 'older', 'thinner', 'copy', 'before-sale', 'before-inspection']),
    [],
  ])
})

it("a station's evidence can be stored and queried even with the maximum number of results and strings of the maximum length", async () => {
  const fleets = Array.from({ length: 49 }, (_, i) => `${i}`.padEnd(64, 'x'))
  const chain = new SurveyChain('1.2.0', fleets)
  const id = 'i'.repeat(64)
  const [name, address, city, area] = [120, 200, 64, 32].map((length) => '"'.repeat(length))
  const figures = { deviationPpm: -1_000_000, uncertaintyPpm: 100_000 }
  const fill = (period: object) =>
    fleets.map((fleet, i) => {
      const counts = { refuels: 100_000_000, vehicles: 100_000_000 - (i % 3), method: 'odometer', recent: figures }
      const results = ['diesel', 'gasoline', 'ethanol'].map((product) =>
        result(id, 0, { ...figures, ...counts, product }),
      )
      return chain.report(fleet, results, period).value.received
    })
  const list = (taxId: string) => chain.list([id], { name, address, city, area, taxId: taxId.padEnd(32, '"') })
  list('1')
  fill({})
  list('2')
  chain.timeMs = at('2026-11-02')
  fill(AUTUMN)
  inspect(chain, { station: `sp/${id}`, note: name })
  chain.timeMs = at('2027-03-02')
  fill({ from: '2026-12', to: '2027-02' })
  const { results, earlier, former, stationVerdict } = await chain.verdict(id)
  const verdicts = [stationVerdict, earlier?.finding.stationVerdict, former?.finding?.stationVerdict]
  expect([results.length, verdicts, chain.faults]).toEqual([144, ['lead', 'lead', 'lead'], []])
})
