import { expect, it } from 'vitest'
import type { Clock } from '../../src/protocol/ports.ts'
import { Measures } from '../../src/replica/peering/measures.ts'

it('a replica publishes round-trip times only for peers that responded recently', () => {
  let nowMs = 1_000
  const measures = new Measures({ monotonicMs: () => nowMs } as Clock)
  const ping = measures.ping() ?? expect.fail()
  nowMs += 20.4
  measures.pong(1, ping)
  expect(measures.roundTrips()).toEqual([{ replica: 1, ms: 21 }])
  nowMs += 30_001
  expect(measures.roundTrips()).toEqual([])
  // The protocol keeps the last known pace of the network.
  expect(measures.roundTripMs([1], 2)).toBeCloseTo(20.4)
})

it('L4: a few expensive calls do not inflate the time estimate for a full proposal to minutes', () => {
  const measures = new Measures({} as Clock)
  measures.executed(1, 60)
  expect([measures.proposalMs(2), measures.proposalMs(2_048)]).toEqual([120, 2_000])
})
