import { describe, expect, it } from 'vitest'
import { GOOD_LINK } from '../../src/sim/network.ts'
import { makePlan, SCENARIO_SEEDS } from '../../src/sim/search/plan.ts'
import { runSeed } from '../../src/sim/search/run-seed.ts'

const HOURS = 0.02
const ambush = (at: number, target: number, accept: 0 | 1) =>
  ({ kind: 'ambush', at, until: at + 3_000, targets: [target], parameters: { accept, holdMs: 100 } }) as const

describe('the ambush fault', () => {
  it('isolates its target after a WRITE or ACCEPT triggers it, and causes no violation', async () => {
    const faults = [ambush(1_000, 0, 0), ambush(5_000, 1, 0), ambush(9_000, 2, 1), ambush(13_000, 3, 0)]
    const rounds = [{ lastsMs: 20_000, restMs: 1_000, faults }]
    const { result, transcript } = await runSeed(3, HOURS, { n: 4, link: GOOD_LINK, rounds })
    expect(result.violations).toEqual([])
    expect(result.faults.ambush).toBe(4)
    const sprung = transcript.notable.filter((line) => line.includes('sprung on'))
    expect(sprung.length).toBeGreaterThanOrEqual(3)
    expect(sprung.some((line) => line.includes('by ACCEPT'))).toBe(true)
  })

  it('is planned only for four or more replicas, and shares a round only with `disk-full` and `stalled-ledger` faults, except in the `amnesia` scenario', () => {
    let rounds = 0
    for (let seed = 1; seed <= 100; seed++) {
      // This scenario combines an ambush with a restart on purpose.
      if (SCENARIO_SEEDS.plain[seed % 20] === 'amnesia') continue
      const plan = makePlan(seed, 0.5)
      for (const { faults } of plan.rounds) {
        const kinds = new Set(
          faults.map(({ kind }) => kind).filter((kind) => kind !== 'disk-full' && kind !== 'stalled-ledger'),
        )
        if (!kinds.has('ambush')) continue
        rounds += 1
        expect([...kinds]).toEqual(['ambush'])
        expect(plan.n).toBeGreaterThanOrEqual(4)
      }
    }
    expect(rounds).toBeGreaterThan(20)
  })
})
