import { describe, expect, it } from 'vitest'
import { BODY_FIELDS, ENVELOPE_FIELDS } from '../../../src/sim/adversary/mutate.ts'
import { DRAWN_STRATEGIES, SPREADING_STRATEGIES, STRATEGIES } from '../../../src/sim/adversary/strategies.ts'
import { LASTING } from '../../../src/sim/faults/fault.ts'
import { makePlan, type Plan } from '../../../src/sim/search/plan.ts'
import { runSeed } from '../../../src/sim/search/run-seed.ts'

const HOURS = 0.03

/** The leader is killed repeatedly to cause regency changes, so that replicas send STOPDATA and SYNC. */
const round = {
  lastsMs: 25_000,
  restMs: 1_000,
  faults: [0, 1, 2, 3].map((target) => ({
    kind: 'kill' as const,
    at: 3_000 + 5_000 * target,
    until: 6_000 + 5_000 * target,
    targets: [target],
    parameters: {},
  })),
}

/** One replica is stopped for so long that its peers prune the blocks that it lacks. */
const away = {
  lastsMs: 160_000,
  restMs: 1_000,
  faults: [{ kind: 'kill' as const, at: 500, until: 159_000, targets: [2], parameters: {} }],
}

const withAdversary = (strategy: (typeof STRATEGIES)[number], target: number): Plan => {
  const { link } = makePlan(1, HOURS)
  const adversaries = [{ target, strategy }]
  if (strategy !== 'drip-snapshot') return { n: 4, link, rounds: [round, round], adversaries }
  return {
    n: 4,
    link,
    rounds: [away, away],
    adversaries,
    snapshots: { everyBlocks: 2, retainBlocks: 1, pruneWaitMs: 0 },
  }
}

describe('a Byzantine replica', () => {
  // Those that attack spreading need an upload, which spreading.test.ts gives them.
  const general = STRATEGIES.filter((one) => !SPREADING_STRATEGIES.some((other) => other === one))

  it.each(general)('follows its strategy without causing a violation: %s', async (strategy) => {
    let acted = 0
    // Snapshots are fetched rarely, and not always from the replica that serves them slowly.
    for (let i = 0; i < 8 && acted === 0; i++) {
      const { result } = await runSeed(20 + i, HOURS, withAdversary(strategy, 0))
      expect(result.violations).toEqual([])
      acted += result.counts.get(`adversary.${strategy}`) ?? 0
    }
    expect(acted).toBeGreaterThan(0)
  })

  it('with the `mutate` strategy alters every field of every message kind over several seeds, without causing a violation', async () => {
    const expected = Object.entries(BODY_FIELDS).flatMap(([kind, fields]) =>
      [...fields, ...ENVELOPE_FIELDS].map((field) => `mutated.${kind}.${field}`),
    )
    expected.push('mutated.garbage')
    const seen = new Set<string>()
    for (let seed = 1; seed <= 16 && !expected.every((name) => seen.has(name)); seed++) {
      const { result } = await runSeed(seed, HOURS, withAdversary('mutate', seed % 4))
      expect(result.violations).toEqual([])
      for (const name of result.counts.keys()) seen.add(name)
    }
    expect(expected.filter((name) => !seen.has(name))).toEqual([])
  })

  it('appears in some generated plans, which then have at most f such replicas and no permanent failures', () => {
    const strategies = new Set<string>()
    for (let seed = 1; seed <= 1_000; seed++) {
      const { n, adversaries = [], rounds } = makePlan(seed, 0.5)
      for (const { strategy } of adversaries) strategies.add(strategy)
      if (adversaries.length === 0) continue
      expect(adversaries.length).toBeLessThanOrEqual(Math.floor((n - 1) / 3))
      const kinds = rounds.flatMap(({ faults }) => faults.map(({ kind }) => kind))
      expect(kinds.filter((kind) => LASTING.includes(kind))).toEqual([])
    }
    const ofScenarios = ['collude', 'straddle-views', 'botch-sync', 'acknowledge-early', 'feign-catching-up']
    expect([...strategies].sort()).toEqual([...DRAWN_STRATEGIES, ...ofScenarios, ...SPREADING_STRATEGIES].sort())
  })
})
