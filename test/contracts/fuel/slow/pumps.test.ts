import { expect, it } from 'vitest'
import { callsOf } from '../../../../src/apps/fuel/surveys/calls.ts'
import { Random } from '../../../../src/base/random.ts'
import { judgedWithPumps, rankWithPumps } from '../../../../src/contracts/fuel/pumps/judge.ts'
import { PUMP_INSPECTIONS_MAX, STATION_PUMP_RESULTS_MAX } from '../../../../src/contracts/fuel/pumps/limits.ts'
import { judged as judgedIn12 } from '../../../../src/contracts/fuel/stations/judge.ts'
import type { ReportedResult } from '../../../../src/contracts/index.ts'
import type { Result } from '../../support.ts'
import { accusing, eventsOf, forecourt, invented, PumpChain } from '../pump-chain.ts'
import { at, FLEETS, pump, result } from '../survey-chain.ts'

/** Pumps at the contract's limits, and over years of random calls. */

const PRODUCTS = ['diesel', 'gasoline', 'ethanol']
const LARGEST = { deviationPpm: -1_000_000, uncertaintyPpm: 100_000, uncreditedPpm: -1_000_000, method: 'odometer' }

it('over years of random calls, stations are judged as under fuel 1.2.0 without pumps, and events and ranking agree with the evidence', async () => {
  const random = new Random(7)
  const [chain, old] = [new PumpChain(), new PumpChain('1.2.0')]
  const ids = ['a', 'b', 'c']
  const monthOf = (month: number) => new Date(Date.UTC(2026, month)).toISOString().slice(0, 7)
  const outlooks = new Map<string, { pump: string; verdict: string; fromMs: number; untilMs: number | null }[]>()
  const seen = new Set<string>()
  for (const id of ids) for (const it of [chain, old]) it.report('bus', [result(id, 0)])
  for (let step = 0; step < 400; step++) {
    const month = 6 + Math.floor(step / 12)
    for (const it of [chain, old]) it.timeMs = Math.max(it.timeMs, at(`${monthOf(month)}-05`))
    const [id, fleet, passed] = [random.pick(ids), random.pick(FLEETS), random.chance(0.5)]
    const station = `sp/${id}`
    const both = (act: (it: PumpChain) => Result): Result => [old, chain].map(act)[1] as Result
    const act = (): Result => {
      if (random.chance(0.02)) return both((it) => it.list([id], { newOwner: true }))
      if (random.chance(0.03)) return both((it) => it.inspect({ station, passed }))
      if (random.chance(0.05)) return both((it) => it.do('withdrawResults', fleet, { stations: [station] }))
      if (random.chance(0.05)) {
        old.list([id])
        return chain.inspect({ station, passed, pump: `${1 + random.below(4)}` })
      }
      const to = month - 1 - random.below(3)
      const period = { from: monthOf(to - 2 - random.below(4)), to: monthOf(to) }
      const own = result(id, -5 * random.below(2), { refuels: 30 + random.below(9) })
      const pumps = forecourt(-10 * random.below(2), 2 + random.below(3)).map((it) => ({ ...it, refuels: own.refuels }))
      old.report(fleet, [own], period)
      return chain.report(fleet, [{ ...own, pumps }], period)
    }
    for (const { outlook } of eventsOf(act(), 'fuel/pumps-judged')) outlooks.set(id, outlook)
    const timeMs = chain.timeMs + random.below(400) * 86_400_000
    expect(judgedIn12(chain.stored(id), timeMs)).toEqual(judgedIn12(old.stored(id), timeMs))
    const announced = (outlooks.get(id) ?? []).filter((it) => it.fromMs <= timeMs && timeMs < (it.untilMs ?? Infinity))
    const accused = (pumps: readonly { pump: string; verdict: string }[] = []) =>
      pumps.flatMap((it) => (it.verdict === 'inconclusive' ? [] : `${it.pump} ${it.verdict}`)).sort()
    expect(accused(announced)).toEqual(accused(judgedWithPumps(chain.stored(id), timeMs).pumps))
    for (const it of accused(announced)) seen.add(it)
    const ranked = ids.flatMap((it) => {
      const rank = rankWithPumps(judgedWithPumps(chain.stored(it), timeMs), timeMs)
      return rank === null ? [] : `${rank}/${it}`
    })
    expect(await chain.order({ timeMs, limit: 2 })).toEqual(
      ranked
        .sort()
        .slice(0, 2)
        .map((it) => it.slice(-1)),
    )
  }
  expect([seen, chain.faults]).toEqual([new Set(['3 lead', '3 suspect']), []])
})

it('organizations that fill a station with invented pumps displace only their own, and keep nobody out', async () => {
  const chain = accusing()
  for (const [i, fleet] of ['van', 'taxi'].entries()) {
    for (const product of PRODUCTS) chain.pumps(fleet, invented(32, -30, 100 * (i + 1)), {}, { product })
  }
  const late = chain.pumps('post', forecourt(-10))
  expect(eventsOf(late, 'fuel/pumps-surveyed')[0].pumps.map((it) => it.standing)).toEqual(Array(4).fill('counts'))
  const { pumpResults = [] } = chain.stored()
  const honest = pumpResults.filter((it) => Number(it.pump) < 100)
  expect([pumpResults.length, honest.length]).toEqual([STATION_PUMP_RESULTS_MAX, 12])
  expect((await chain.verdict('a')).pumps?.[0]).toMatchObject({ pump: '3', verdict: 'suspect' })
})

it('the largest results fit in their calls, and their pumps do not crowd stations out of the ranking', async () => {
  const chain = new PumpChain()
  const ids = Array.from({ length: 16 }, (_, i) => `${i}`.padEnd(64, 'x'))
  chain.list(ids)
  const figures = { ...LARGEST, refuels: 100_000_000, vehicles: 100_000_000, from: '2026-02' }
  const pumps = invented(32, 0).map((it) => ({ ...it, ...figures }))
  const results = ids.map((id) => result(id, 0, { ...figures, pumps })) as ReportedResult[]
  expect(callsOf(results).flat()).toEqual(results)
  for (const call of callsOf(results)) chain.report('bus', call)
  const { stations, complete } = await chain.ranking()
  expect([stations.length, complete]).toEqual([16, true])
  expect(stations.map(({ pumps = [], morePumps }) => [pumps.length, morePumps])).toEqual(Array(16).fill([4, 28]))
  chain.list(ids, { newOwner: true })
  const small = ids.map((id) => result(id, 0, { pumps: [pump(1, 0)] }))
  expect(chain.report('cab', small).receipt.events).toHaveLength(64)
})

it("pumps give way to a station's own results, even with the most of each and strings of the maximum length", async () => {
  const fleets = Array.from({ length: 49 }, (_, i) => `${i}`.padEnd(64, 'x'))
  const chain = new PumpChain('1.3.0', fleets)
  const id = 'i'.repeat(64)
  const [name, address, city, area] = [120, 200, 64, 32].map((length) => '"'.repeat(length))
  const fill = (period: object) => {
    for (const [i, fleet] of fleets.entries()) {
      const figures = { ...LARGEST, refuels: 100_000_000, vehicles: 100_000_000 - (i % 3) }
      const recent = { deviationPpm: -1_000_000, uncertaintyPpm: 100_000 }
      const pumps = invented(2, 0, 100 + i).map((it) => ({ ...it, ...figures }))
      chain.report(
        fleet,
        PRODUCTS.map((product) => result(id, 0, { ...figures, recent, product, pumps })),
        period,
      )
    }
  }
  const list = (taxId: string) => chain.list([id], { name, address, city, area, taxId: taxId.padEnd(32, '"') })
  const inspect = (changes: object) => chain.inspect({ station: `sp/${id}`, note: '"'.repeat(200), ...changes })
  list('1')
  fill({})
  list('2')
  chain.timeMs = at('2026-11-02')
  fill({ from: '2026-08', to: '2026-10' })
  inspect({})
  for (let i = 1; i <= PUMP_INSPECTIONS_MAX + 1; i++) inspect({ pump: `${i}` })
  chain.timeMs = at('2027-03-02')
  fill({ from: '2026-12', to: '2027-02' })
  const { results, stationVerdict } = await chain.verdict(id)
  expect([results.length, stationVerdict, await chain.order(), chain.faults]).toEqual([144, 'lead', [id], []])
})
