import { Latencies } from '../../../src/apps/benchmark/latencies.ts'
import type { Settings } from '../../../src/apps/benchmark/results.ts'

export const SETTINGS: Settings = {
  replicas: 4,
  rate: 100,
  clients: null,
  workload: 'order',
  auth: 'vouched',
  payloadBytes: 256,
  meters: null,
  batch: null,
  window: 8,
  delayMs: 0,
  dead: 0,
  killLeaderAtMs: null,
  forMs: 1_000,
  warmUpMs: 0,
  repetition: 1,
}

export function histogram(ms: number, count: number): string {
  const latencies = new Latencies()
  for (let i = 0; i < count; i++) latencies.record(ms)
  return latencies.encode()
}

/** One second of a generator whose transactions all took the same time. */
export function load(count: number, ms: number, more = {}) {
  const latencies = histogram(ms, count)
  const counts = {
    finalized: count,
    done: count,
    refused: 0,
    unanswered: 0,
    retries: 0,
    backlogGrowth: 0,
    refusedByContract: 0,
  }
  const rest = { seconds: 1, timeline: [count, 0], gapMs: 7, busy: 0.1, cpuMicros: 0 }
  return { ...counts, ...rest, latencies, accepted: latencies, lags: histogram(1, count), ...more }
}

export const CALM = { leaderChanges: 0, costs: [], warmUp: { ms: 0, costs: [] } }
