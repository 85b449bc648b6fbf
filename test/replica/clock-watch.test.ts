import { expect, it } from 'vitest'
import { GuardedClock } from '../../src/replica/index.ts'
import { ClockWatch } from '../../src/replica/peering/clock-watch.ts'
import { silent } from '../support/in-process.ts'

const START_MS = 1_800_000_000_000

it.each([
  ['the machine sleeps', 600_000, 600_000],
  ['the clock is set ahead', 120_000, 0],
  ['the clock is set back', -120_000, 0],
])('pongs that are in flight while %s do not move the network time', (_, stepMs, sleptMs) => {
  const machine = { monotonicMs: 0, offsetMs: START_MS, sleptMs: 0 }
  const wallMs = () => machine.monotonicMs + machine.offsetMs
  const clock = new GuardedClock(
    {
      nowMs: wallMs,
      monotonicMs: () => machine.monotonicMs,
      sleptMs: () => machine.sleptMs,
      after: () => () => undefined,
      soon: () => undefined,
    },
    () => START_MS,
  )
  const watch = new ClockWatch({ clock, counters: { add: () => undefined }, logger: silent } as never, 5_000, () => 1)
  const exchange = (peersBehindMs: number, meanwhile = () => {}) => {
    const ping = machine.monotonicMs
    const peerMs = wallMs() + 10 - peersBehindMs
    machine.monotonicMs += 20
    meanwhile()
    for (const peer of [1, 2, 3]) watch.pong(peer, ping, peerMs)
  }

  exchange(0)
  exchange(0, () => Object.assign(machine, { offsetMs: START_MS + stepMs, sleptMs }))
  expect(watch.networkMs()).toBe(wallMs())
  expect(watch.problem).toBeUndefined()

  exchange(7_000)
  expect(watch.aheadMs).toBe(7_000)
})
