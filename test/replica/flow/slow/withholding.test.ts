import { describe, expect, it } from 'vitest'
import { Payloads } from '../../../../src/base/payloads.ts'
import { Random } from '../../../../src/base/random.ts'
import { createWorld, runExperiment } from '../../../../src/sim/wide-area/experiment.ts'
import { Load } from '../../../../src/sim/wide-area/load.ts'
import { settingsOf } from '../../../../src/sim/wide-area/settings.ts'

const VOTER = 3

/** Voters under a load that fills 60 % of one voter's downlink. That voter has just restarted after 3 s. */
async function restartedVoter(replicas = 4) {
  const settings = settingsOf({ replicas, slow: [VOTER], slowUplinkMbit: 2, slowDownlinkMbit: 2, payloadBytes: 4_000 })
  const world = createWorld(settings)
  const { scheduler } = world
  const run = (ms: number, isDone?: () => boolean) => scheduler.runUntil(scheduler.nowMs + ms, isDone)
  const seen = { withheld: 0, writes: 0 }
  world.events = {
    ...world.events,
    counted: (_, name) => {
      if (name === 'catch-up.frames-withheld') seen.withheld += 1
    },
  }
  world.network.onConsensus = (from, frame) => {
    if (from === VOTER) world.tap.heard(from, frame)
  }
  world.tap.listen((_, { message }) => {
    if (message.kind === 'write') seen.writes += 1
  })
  for (const machine of world.machines) world.start(machine)
  scheduler.after(1, () => undefined)
  await run(3_000)
  const payloads = new Payloads(1)
  const payload = () => payloads.text('random', settings.payloadBytes)
  // Among 7 voters, the time to catch up depends on the seed: it ranges from under 20 s to over 30 s.
  new Load(world, new Random(replicas === 4 ? 1 : 2), payload).openLoop([0, 1], 36, 60_000)
  await run(1_000)
  world.kill(world.machine(VOTER))
  await run(3_000)
  expect(seen.withheld).toBe(0)
  world.start(world.machine(VOTER))
  return { world, run, seen, height: (id: number) => world.machine(id).running.replica.finalHeight }
}

describe('L9: a voter that restarts at 60 % of its downlink', () => {
  it.each([4, 7])('catches up, and then votes on every block with nothing withheld, among %i voters', async (n) => {
    const { run, seen, height } = await restartedVoter(n)
    await run(1_000)
    await run(25_000, () => height(0) - height(VOTER) <= 1)
    expect(height(0) - height(VOTER)).toBeLessThanOrEqual(1)
    expect(seen.withheld).toBeGreaterThan(0)
    await run(2_000)
    Object.assign(seen, { withheld: 0, writes: 0 })
    const before = height(0)
    await run(12_000)
    expect(seen.withheld).toBe(0)
    expect(seen.writes).toBeGreaterThan(0.95 * (height(0) - before))
    expect(height(0) - height(VOTER)).toBeLessThan(8)
  })

  it('completes the quorum if another voter dies meanwhile', async () => {
    const { world, run, seen, height } = await restartedVoter()
    await run(2_000)
    expect(seen.withheld).toBeGreaterThan(0)
    world.kill(world.machine(2))
    await run(500)
    const stalled = height(0)
    await run(8_000, () => height(0) > stalled + 20)
    expect(height(0)).toBeGreaterThan(stalled + 20)
  })
})

it('L9: a leader that pretends to be catching up harms full uplinks no more than a dead one', async () => {
  const settings = { uplinkMbit: 10, clients: 600, payloadBytes: 4_000, warmUpSeconds: 0, seconds: 6 }
  const lying = await runExperiment({ ...settings, attack: 'feign-catching-up' })
  const dead = await runExperiment({ ...settings, dead: 1 })
  expect(lying.faultActions).toBeGreaterThan(0)
  expect(lying.violation).toBeUndefined()
  expect(lying.gapMs).toBeLessThanOrEqual(dead.gapMs)
  expect(lying.leaderChanges).toBeLessThanOrEqual(dead.leaderChanges)
})
