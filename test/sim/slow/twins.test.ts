import { describe, expect, it } from 'vitest'
import { runSeed } from '../../../src/sim/search/run-seed.ts'
import {
  countTwins,
  enumerateTwins,
  planOfTwins,
  sampleTwins,
  type TwinsScenario,
  twinsScenario,
} from '../../../src/sim/search/twins.ts'
import { shortOrLong } from '../../support/search.ts'

const SIDES = ['a', 'b', 'both'] as const

/**
 * Counts the scenarios of one round by brute force. Scenarios that differ only by interchangeable names are counted
 * once.
 */
function classesOfOneRound(): number {
  const classes = new Set<string>()
  const swap = { a: 'b', b: 'a', both: 'both' } as const
  for (const twin of ['a', 'b', 'c', 'd']) {
    for (let code = 0; code < 3 ** 5; code++) {
      const sides = [...'abcdt'].map((name, at) => [name, SIDES[Math.floor(code / 3 ** at) % 3] ?? 'a'] as const)
      // With one round, a and b are the leaders in it. The names c and d are interchangeable, and so are the twins and
      // the partitions.
      const texts = [false, true].flatMap((swapped) => {
        const exchange = (name: string): string =>
          swapped && name === 'c' ? 'd' : swapped && name === 'd' ? 'c' : name
        const name = (from: string): string => (from === 't' || from === twin ? 'twin' : exchange(from))
        const text = (halves: typeof swap | undefined): string => {
          const placed = sides.map(([from, side]) => `${name(from)} ${halves?.[side] ?? side}`)
          return `${exchange(twin)}: ${placed.sort().join()}`
        }
        return [text(undefined), text(swap)]
      })
      classes.add(texts.sort()[0] ?? '')
    }
  }
  return classes.size
}

describe('the Twins search', () => {
  it('enumerates every scenario once, up to renaming', () => {
    expect(enumerateTwins(1)).toHaveLength(classesOfOneRound())
    expect(countTwins(1)).toBe(classesOfOneRound())
    const seeds = enumerateTwins(2)
    expect(seeds).toHaveLength(countTwins(2))
    expect(new Set(seeds.map((seed) => JSON.stringify(twinsScenario(seed, 2)))).size).toBe(seeds.length)
  })

  it('can be restricted to the scenarios in which no machine is on both sides of a partition', () => {
    const disjoint = enumerateTwins(2).filter((seed) => !twinsScenario(seed, 2).rounds.flat().includes('both'))
    expect(enumerateTwins(2, true)).toEqual(disjoint)
    expect(countTwins(2, true)).toBe(disjoint.length)
    expect(disjoint).toEqual(expect.arrayContaining([...sampleTwins(2, 20, 7, true)]))
  })

  it('samples distinct, valid scenarios, and picks the same ones for the same seed', () => {
    expect(countTwins(3)).toBeGreaterThan(1_000_000)
    const seeds = sampleTwins(3, 50, 7)
    expect(new Set(seeds).size).toBe(50)
    expect(sampleTwins(3, 50, 7)).toEqual(seeds)
    expect(sampleTwins(3, 50, 8)).not.toEqual(seeds)
    expect(sampleTwins(1, 1_000_000, 1)).toHaveLength(countTwins(1))
    const all = new Set(enumerateTwins(2))
    expect(sampleTwins(2, 50, 7).filter((seed) => !all.has(seed))).toEqual([])
  })

  it('assigns each machine to one side of a network partition, or to both sides', () => {
    const scenario: TwinsScenario = { twins: [0], rounds: [['a', 'b', 'both', 'a', 'b']] }
    const [round] = planOfTwins(scenario).rounds
    expect(round?.faults).toMatchObject([{ kind: 'split', targets: [1, 4], parameters: { both: 0b100 } }])
  })

  it('finds no violation with one twinned replica', async () => {
    for (const seed of sampleTwins(2, shortOrLong(1, 20), 3)) {
      const scenario = twinsScenario(seed, 2)
      const { result } = await runSeed(seed, 1, planOfTwins(scenario))
      expect(result.violations, JSON.stringify(scenario)).toEqual([])
      expect(result.acknowledged).toBeGreaterThan(0)
      expect(result.faults).toEqual({ split: 2 })
    }
  })

  it('finds a violation of agreement with two of four replicas twinned', async () => {
    // Machines 0 and 4 are replica 0, machines 1 and 5 are replica 1. With one correct replica each, they form a quorum
    // in both partitions.
    const scenario: TwinsScenario = { twins: [0, 1], rounds: [['a', 'a', 'a', 'b', 'b', 'b']] }
    const { result } = await runSeed(1, 1, planOfTwins(scenario))
    expect(result.violations.map(({ kind }) => kind)).toContain('agreement')
  })

  it("does not count a twinned replica's responses as acknowledgements", async () => {
    // The only replica has a twin. Both order and answer, but clients do not count their answers.
    const rounds = [{ lastsMs: 4_000, restMs: 0, faults: [] }]
    const plan = { ...planOfTwins({ twins: [0], rounds: [] }), n: 1, rounds }
    const { result } = await runSeed(1, 1, plan)
    expect(result).toMatchObject({ acknowledged: 0, height: 0 })
    expect(result.violations.map(({ kind }) => kind)).toEqual(['stuck'])
    const { result: trusted } = await runSeed(1, 1, { ...plan, twins: [] })
    expect(trusted.acknowledged).toBeGreaterThan(0)
    expect(trusted.violations).toEqual([])
  })
})
