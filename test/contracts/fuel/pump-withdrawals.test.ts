import { describe, expect, it } from 'vitest'
import { Random } from '../../../src/base/random.ts'
import { DAY_MS } from '../../../src/base/units.ts'
import type { StationAnswer } from '../../../src/contracts/fuel/model.ts'
import type { Result } from '../support.ts'
import { eventsOf, forecourt, invented, PumpChain } from './pump-chain.ts'
import { FLEETS, pump, result } from './survey-chain.ts'

/** Withdrawing a pump's inspection, since fuel 1.4.0. */

function suspecting(version = '1.4.0'): PumpChain {
  const chain = new PumpChain(version)
  for (const fleet of ['bus', 'cab']) chain.pumps(fleet, forecourt(-10))
  return chain
}

/** Inspects pump 3, and returns the inspection's height. */
function inspect(chain: PumpChain, changes: object = {}): number {
  expect(chain.inspect({ pump: '3', ...changes }).code).toBe('')
  return chain.stored().changed.height
}

const withdraw = (chain: PumpChain, height: number, from = 'watch', number = '3'): Result =>
  chain.do('withdrawInspection', from, { station: 'sp/a', pump: number, height, reason: 'wrong pump' })

const answerOf = (chain: PumpChain, timeMs = chain.timeMs) =>
  chain.read<StationAnswer>('stationVerdict', { station: 'sp/a', timeMs })

describe("a pump's withdrawn inspection", () => {
  it('gives the pump its suspicion back, and stays visible', async () => {
    const chain = suspecting()
    const before = await answerOf(chain)
    const height = inspect(chain, { note: 'fine' })
    expect((await chain.pump(3))?.verdict).toBe('inconclusive')
    const done = withdraw(chain, height)
    expect(done.value).toEqual({ station: 'sp/a', pump: '3', verdict: 'suspect', failedInspection: false })
    expect(eventsOf(done, 'fuel/pump-inspection-withdrawn')).toMatchObject([{ inspectionHeight: height, passed: true }])
    const { withdrawnInspections, ...after } = await answerOf(chain)
    expect(after).toEqual(before)
    expect(withdrawnInspections).toMatchObject([{ pump: '3', note: 'fine', withdrawn: { reason: 'wrong pump' } }])
  })

  it('uncovers the one before it, which a repeated call leaves alone', async () => {
    const chain = suspecting()
    const [first, second] = [inspect(chain, { passed: false }), inspect(chain)]
    expect(withdraw(chain, first).code).toBe('fuel/not-newest-inspection')
    expect(withdraw(chain, second).value.failedInspection).toBe(true)
    expect(withdraw(chain, second).code).toBe('fuel/not-newest-inspection')
    expect(withdraw(chain, first).value.verdict).toBe('suspect')
  })

  it("must be the organization's own, and not followed by one of the whole station", () => {
    const chain = suspecting()
    const height = inspect(chain)
    expect(withdraw(chain, height, 'inmetro').code).toBe('fuel/foreign-inspection')
    chain.inspect({})
    expect(withdraw(chain, height).code).toBe('fuel/not-newest-inspection')
  })

  it('gives way to an older inspection of the whole station that was recorded later', async () => {
    const chain = suspecting()
    const height = inspect(chain)
    chain.inspect({ dateMs: chain.timeMs - 10 * DAY_MS })
    expect(withdraw(chain, height).value.verdict).toBe('inconclusive')
    expect(await chain.pump(3)).toMatchObject({ inspection: null, earlier: { stationVerdict: 'suspect' } })
  })

  it('leaves a station unsurveyed if nothing else is known about it', async () => {
    const chain = new PumpChain('1.4.0')
    const before = await chain.ranking()
    const [three, four] = [inspect(chain, { passed: false }), inspect(chain, { pump: '4' })]
    withdraw(chain, three)
    expect((await chain.ranking()).register).toMatchObject({ surveyed: 1 })
    withdraw(chain, four, 'watch', '4')
    expect(await chain.ranking()).toEqual(before)
    expect(chain.state.get('fuel/station-evidence/sp/a')).toBeUndefined()
  })

  it('is one of the last four, and the verdict lists the last 16', async () => {
    const chain = suspecting()
    const heights = Array.from({ length: 5 }, () => inspect(chain))
    expect(heights.toReversed().map((it) => withdraw(chain, it).code)).toEqual([
      '',
      '',
      '',
      '',
      'fuel/final-inspection',
    ])
    for (let i = 0; i < 13; i++) withdraw(chain, inspect(chain))
    expect((await answerOf(chain)).withdrawnInspections).toHaveLength(16)
  })

  it('can be any newest one at a full station, even if older ones have no room', async () => {
    const chain = new PumpChain('1.4.0')
    for (const fleet of FLEETS) chain.pumps(fleet, invented(32, -10, 1))
    const numbers = Array.from({ length: 32 }, (_, i) => `${i + 1}`)
    const [older, newer] = [0, 1].map(() => numbers.map((number) => inspect(chain, { pump: number })))
    expect(numbers.map((it, i) => withdraw(chain, newer?.[i] ?? 0, 'watch', it).code)).toEqual(numbers.map(() => ''))
    expect(withdraw(chain, older?.[0] ?? 0, 'watch', '1').code).toBe('fuel/final-inspection')
    expect(withdraw(chain, older?.[31] ?? 0, 'watch', '32').value.verdict).toBe('suspect')
  })

  it('is final if fuel 1.3.0 recorded it, or has changed the evidence since', async () => {
    const chain = suspecting('1.3.0')
    const old = inspect(chain)
    chain.switchTo('1.4.0')
    expect(withdraw(chain, old).code).toBe('fuel/final-inspection')
    const [first, second] = [inspect(chain), inspect(chain)]
    chain.switchTo('1.3.0')
    chain.switchTo('1.4.0')
    expect(withdraw(chain, second).code).toBe('')
    chain.switchTo('1.3.0')
    chain.pumps('van', forecourt(-10))
    expect(await answerOf(chain)).not.toHaveProperty('withdrawnInspections')
    chain.switchTo('1.4.0')
    expect(withdraw(chain, first).code).toBe('fuel/final-inspection')
  })

  it('is final after a second change of owner', () => {
    const chain = suspecting()
    chain.list(['a'], { newOwner: true })
    const height = inspect(chain)
    chain.list(['a'], { newOwner: true })
    expect(withdraw(chain, height).code).toBe('fuel/final-inspection')
  })
})

interface Step {
  readonly timeMs: number
  readonly method: string
  readonly from: string
  readonly args: object
}

const monthOf = (timeMs: number, back: number): string => {
  const now = new Date(timeMs)
  return new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - back)).toISOString().slice(0, 7)
}

const listing = (changes: object = {}) => ({
  method: 'listStations',
  from: 'watch',
  args: { region: 'sp', stations: [{ id: 'a', name: 'Posto a', address: 'Rua a 1', city: 'Santos', ...changes }] },
})

const PUMPS = [1, 2, 3]

function drawReport(random: Random, chain: PumpChain): object {
  const last = random.pick([1, 1, 1, 2, 5])
  const figures = () => ({ uncertaintyPpm: random.pick([10_000, 10_000, 20_000]), refuels: random.pick([30, 40]) })
  const pumps = PUMPS.filter(() => random.chance(0.8)).map((it) => pump(it, random.pick([-10, -10, -4, 0]), figures()))
  const product = random.pick(['diesel', 'diesel', 'ethanol'])
  const period = { from: monthOf(chain.timeMs, last + random.pick([2, 2, 5])), to: monthOf(chain.timeMs, last) }
  return chain.reportArgs([result('a', random.pick([0, -10]), { ...figures(), product, pumps })], period)
}

function drawCall(random: Random, chain: PumpChain): Omit<Step, 'timeMs'> {
  const [station, fleet] = ['sp/a', random.pick(FLEETS.slice(0, 3))]
  const inspections = chain.state.get('fuel/station-evidence/sp/a') ? (chain.stored().pumpInspections ?? []) : []
  const inspection = { station, passed: random.chance(0.5), dateMs: chain.timeMs - random.pick([0, 0, 50]) * DAY_MS }
  if (inspections.length > 0 && random.chance(0.2)) {
    const { pump, at } = random.pick(inspections)
    return { method: 'withdrawInspection', from: 'watch', args: { station, pump, height: at.height, reason: '' } }
  }
  if (random.chance(0.3))
    return { method: 'inspectStation', from: 'watch', args: { ...inspection, pump: `${random.pick(PUMPS)}` } }
  if (random.chance(0.1)) return { method: 'inspectStation', from: 'watch', args: inspection }
  if (random.chance(0.05)) return listing({ newOwner: true })
  if (random.chance(0.05)) return { method: 'withdrawResults', from: fleet, args: { stations: [station] } }
  return { method: 'reportSurvey', from: fleet, args: drawReport(random, chain) }
}

/** Returns everything that a reader can learn about the station, now and as its results expire. */
async function judgementOf(chain: PumpChain) {
  const times = [0, 200, 400].map((days) => chain.timeMs + days * DAY_MS)
  const answers = await Promise.all(times.map((it) => answerOf(chain, it)))
  return {
    verdicts: answers.map(({ withdrawnInspections: _, ...answer }) => answer),
    rankings: await Promise.all(times.map((timeMs) => chain.ranking({ timeMs }))),
    rank: chain.state.get('fuel/station-evidence/sp/a') ? chain.stored().rank : 'no evidence',
  }
}

it('a random history with withdrawn inspections equals the same history without them', async () => {
  let withdrawals = 0
  for (let seed = 1; seed <= Number(process.env.ETALON_SEEDS ?? 80); seed++) {
    const random = new Random(seed)
    const chain = new PumpChain('1.4.0')
    const steps = new Map<number, Step>()
    // Any change drops expired results, so an update of the listing takes the place of each call that is left out.
    const leaveOut = (height: number) => steps.set(height, { ...(steps.get(height) as Step), ...listing() })
    for (let left = random.pick([4, 15, 30]); left > 0; left--) {
      chain.timeMs += random.pick([0, 1, 30, 100]) * DAY_MS
      const step = { timeMs: chain.timeMs, ...drawCall(random, chain) }
      const done = chain.do(step.method, step.from, step.args)
      // A refused call changes nothing. One that is refused in both histories keeps their heights equal.
      steps.set(chain.height, done.code === '' ? step : { ...step, args: {} })
      for (const { inspectionHeight } of eventsOf(done, 'fuel/pump-inspection-withdrawn')) {
        expect(steps.get(inspectionHeight)?.method).toBe('inspectStation')
        leaveOut(inspectionHeight)
        leaveOut(chain.height)
        withdrawals += 1
      }
    }
    // Fuel 1.3.0 cannot withdraw, so none of that code takes part in the expected result.
    const without = new PumpChain('1.3.0')
    for (const { timeMs, method, from, args } of steps.values()) {
      without.timeMs = timeMs
      without.do(method, from, args)
    }
    expect(await judgementOf(chain), `seed ${seed}`).toEqual(await judgementOf(without))
  }
  expect(withdrawals).toBeGreaterThan(80)
})
