import { beforeAll, describe, expect, it } from 'vitest'
import { boot } from '../../../src/sim/boot.js'
import { runExperiment } from '../../../src/sim/wide-area/experiment.js'
import type { Figures } from '../../../src/sim/wide-area/figures.js'
import type { Settings } from '../../../src/sim/wide-area/settings.js'
import { importReleased } from '../builds.js'

/** 0.7.0, the last release without flow control. */
const RELEASE = '7b6623d'
/** The replicas that run it. Replica 1 leads. */
const MIXES = [[1], [0, 2], [0, 2, 3], [1, 2, 3]].map((old) => ({ old }))

/** Runs four replicas, and checks that all of them understood every frame. */
async function runMixed(settings: Partial<Settings>, old: readonly number[]): Promise<Figures> {
  const released = await importReleased<{ boot: typeof boot }>(RELEASE, 'src/sim/boot.js')
  const counted = new Set<string>()
  const figures = await runExperiment(settings, (options, life) => {
    const onCount = (name: string, amount: number): void => {
      counted.add(name)
      life.onCount(name, amount)
    }
    if (!old.includes(life.machine.id)) return boot(options, { ...life, onCount })
    // 0.7.0 does not report damaged blocks.
    return released.boot(options, { ...life, onCount, onHeld: (held) => life.onHeld(held, []) })
  })
  expect(figures.violation).toBeUndefined()
  expect(counted.size).toBeGreaterThan(0)
  expect([...counted].filter((name) => name.includes('malformed'))).toEqual([])
  return figures
}

describe.each([
  ['a network under light load', { rate: 20, seconds: 10 }],
  [
    'a network under half load on long links',
    { sites: 'world', uplinkMbit: 10, rate: 200, payloadBytes: 4_000, seconds: 10 },
  ],
] as const)('%s', (_, settings) => {
  let allOld: Figures
  beforeAll(async () => {
    allOld = await runMixed(settings, [0, 1, 2, 3])
  })

  it.each(MIXES)(
    'is at most 5 % slower with 0.7.0 on replicas $old than with 0.7.0 on all replicas',
    async ({ old }) => {
      const { p50Ms, tps, leaderChanges } = await runMixed(settings, old)
      expect(p50Ms).toBeLessThanOrEqual(1.05 * (allOld.p50Ms ?? 0))
      expect(tps).toBeGreaterThanOrEqual(0.95 * allOld.tps)
      expect(leaderChanges).toBe(0)
    },
  )
})

describe('replicas with saturated uplinks', () => {
  // 0.7.0 finalizes in bursts between long stalls, so a short run would be a matter of luck.
  const settings = { uplinkMbit: 10, clients: 2_000, payloadBytes: 4_000, warmUpSeconds: 0, seconds: 40 }
  let allOld: Figures
  beforeAll(async () => {
    allOld = await runMixed(settings, [0, 1, 2, 3])
  })

  it.each(MIXES)(
    'reach at least the same throughput with 0.7.0 on replicas $old as with 0.7.0 on all replicas',
    async ({ old }) => {
      expect((await runMixed(settings, old)).tps).toBeGreaterThanOrEqual(allOld.tps)
    },
  )
})
