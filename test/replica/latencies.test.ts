import { expect, it } from 'vitest'
import { Latencies } from '../../src/replica/intake/latencies.ts'

it('a replica reports the median and 99th percentile latency over the last minute', () => {
  let nowMs = 100_000
  const latencies = new Latencies({ monotonicMs: () => nowMs })
  expect(latencies.latest).toBeUndefined()
  for (let waitedMs = 200; waitedMs > 0; waitedMs--) latencies.add(waitedMs, nowMs)
  expect(latencies.latest).toEqual({ p50: 101, p99: 199 })
  nowMs += 60_000
  for (let i = 0; i < 2_000; i++) latencies.add(5, nowMs)
  nowMs += 1
  expect(latencies.latest).toEqual({ p50: 5, p99: 5 })
  nowMs += 60_000
  expect(latencies.latest).toBeUndefined()
})
