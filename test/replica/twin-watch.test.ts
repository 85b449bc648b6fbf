import { expect, it } from 'vitest'
import { CounterMap } from '../../src/node/monitoring/counters.ts'
import { DEFAULT_LIMITS } from '../../src/p2p/limits.ts'
import { DEAD_LINK_MS } from '../../src/replica/peering/timing.ts'
import { TwinWatch } from '../../src/replica/peering/twin-watch.ts'
import { silent } from '../support/in-process.ts'

/** Returns whether a process that hears nobody suspects a second one within a minute. */
function suspects(isConnectedAt: (second: number) => boolean, isHeardAt = (_second: number) => false): boolean {
  const watch = new TwinWatch({ self: 0, instance: 1 }, { counters: new CounterMap(), logger: silent })
  for (let second = 0; second < 60 && !watch.isShadowed; second++) {
    watch.checkShadow(isConnectedAt(second), isHeardAt(second), second * 1_000)
  }
  return watch.isShadowed
}

it('T5: a replica suspects a twin if its connections flap, but not if they stay down', () => {
  expect(suspects((second) => second % 4 === 0)).toBe(true)
  expect(suspects((second) => second === 0)).toBe(false)
})

it('T5: a replica suspects a twin if its connections stay open but silent, and not after a mere outage', () => {
  expect(DEAD_LINK_MS).toBeGreaterThanOrEqual(DEFAULT_LIMITS.pingIntervalMs + DEFAULT_LIMITS.pingMsMax)
  for (let back = 1; back <= 60; back++) {
    const isConnectedAt = (second: number) => second <= DEAD_LINK_MS / 1_000 || second >= back
    expect(suspects(isConnectedAt, (second) => second === 0 || second >= back + 5)).toBe(false)
  }
  expect(
    suspects(
      () => true,
      (second) => second === 0,
    ),
  ).toBe(true)
})

it('T5: a replica logs once that a peer abstains because of a twin, even without seeing the twin itself', () => {
  const errors = []
  const logger = { ...silent, error: (facts, message) => errors.push([facts, message]) }
  const watch = new TwinWatch({ self: 0, instance: 1 }, { counters: new CounterMap(), logger })
  watch.note(2, { instance: 7, twins: [] }, 0)
  expect(errors).toEqual([])
  for (let second = 1; second < 200; second++) {
    watch.note(2, { instance: 7, twins: [], abstention: 'twin' }, second * 1_000)
  }
  expect(errors).toEqual([[{ replica: 2 }, expect.stringContaining("two processes are using this replica's key")]])
  // The word of the peer is no observation that this replica could report to others.
  expect(watch.twins(200_000)).toEqual([])
})
