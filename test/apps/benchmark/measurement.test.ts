import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { costFall } from '../../../src/apps/benchmark/cost.ts'
import { Load } from '../../../src/apps/benchmark/load.ts'
import { ownWorkload } from '../../../src/apps/benchmark/own-workload.ts'
import { runOf } from '../../../src/apps/benchmark/results.ts'

/** The real generator and measurement, on a simulated clock, against replicas whose answers follow a known history. */

const DONE = { kind: 'final', proven: { receipt: { status: 'done' } } }
const SETTINGS = { replicas: 1, dead: 0, killLeaderAtMs: null, forMs: 10_000 }

beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] }))
afterEach(() => vi.useRealTimers())

/** @param answerAt returns when a transaction that arrives now gets its answer */
async function connect(answerAt, { replicas = 1, firstClient = 0, answer = DONE } = {}) {
  const arrivals = Array(replicas).fill(0)
  const clients = arrivals.map((_, replica) => ({
    channel: async () => ({
      closed: new Promise(() => undefined),
      close: () => undefined,
      submitThen(_transaction, then) {
        arrivals[replica] += 1
        setTimeout(() => then(answer), answerAt(performance.now()) - performance.now())
      },
    }),
  }))
  const workload = { next: (client) => ({ home: client % replicas, isSigned: false }) }
  return { load: await Load.connect(clients, workload, firstClient), arrivals }
}

it('the load generator sends a query that is marked as fresh through the quorum client, and other queries to a single replica', async () => {
  const asked = []
  const clientOf = (name) => ({
    channel: async () => ({ closed: new Promise(() => undefined), close: () => undefined }),
    query: (_contract, _query, _args, options) => new Promise(() => asked.push([name, options.fresh])),
  })
  const next = ({ client }) => ({ contract: 'tally', query: 'total', fresh: [undefined, true, 'yes'][client] })
  const workload = ownWorkload({ organizations: ['nmi'] }, { next }, 0)
  const load = await Load.connect([clientOf('home')], workload, 0, [clientOf('quorum')])
  load.setClients(2)
  await settled(load.end())
  expect(asked).toEqual([
    ['home', false],
    ['quorum', true],
  ])
  expect(() => workload.next(2)).toThrow('must be true or false')
})

async function settled(promise) {
  await vi.advanceTimersByTimeAsync(200_000)
  return await promise
}

async function measured(load, settings) {
  load.begin()
  await vi.advanceTimersByTimeAsync(SETTINGS.forMs)
  const loads = [{ ...(await settled(load.end())), busy: 0 }]
  const usages = [{ cpuMicros: 1, verifyMicros: 1, rssMiB: 1 }]
  const observed = { loads, usages, blocks: 1, divergent: 0, costs: [], warmUp: { ms: 0, costs: [] } }
  return runOf({ ...SETTINGS, ...settings }, observed, {})
}

/** Answers one transaction after the other. */
function queue(eachMs) {
  let freeMs = 0
  return (nowMs) => {
    freeMs = Math.max(freeMs, nowMs) + eachMs
    return freeMs
  }
}

it('the benchmark measures the expected throughput and latency for a run with a two-second stall', async () => {
  const beganMs = performance.now() + 1_005
  const isStalled = (ms) => ms >= beganMs + 4_000 && ms < beganMs + 6_000
  const { load } = await connect((nowMs) => (isStalled(nowMs + 20) ? beganMs + 6_000 : nowMs + 20))
  load.setRate(100)
  await vi.advanceTimersByTimeAsync(1_005)
  const { figures, timeline } = await measured(load, { rate: 100 })
  // 200 transactions end with the stall. They have waited 25, 35, … and 2,015 ms. The other 800 take 20 ms.
  expect(figures).toMatchObject({ tps: 100, done: 1_000, refused: 0, unanswered: 0, p50Ms: 20, gapMs: 2_005 })
  for (const [name, ms] of Object.entries({ p90Ms: 1_015, p99Ms: 1_915, maxMs: 2_015 }))
    expect(Math.abs(figures[name] - ms), name).toBeLessThan(ms / 1_000)
  expect(timeline.slice(15, 26)).toEqual([25, ...Array(8).fill(0), 225, 25])
  expect(figures).toMatchObject({ backlog: 'level', generatorLimited: false })
})

it('warm-up transactions are excluded from the measurement, and do not delay the measured ones', async () => {
  const { load } = await connect(queue(130))
  load.setClients(100)
  await vi.advanceTimersByTimeAsync(1_000)
  await settled(load.drain())
  load.setRate(1)
  await vi.advanceTimersByTimeAsync(1_500)
  expect((await measured(load, { rate: 1 })).figures).toMatchObject({ tps: 1, done: 10, p50Ms: 130, backlog: 'level' })
})

it('a warm-up fails if its transactions get no response', async () => {
  const { load } = await connect((nowMs) => nowMs + 1e9)
  load.setClients(3)
  const failure = load.drain().catch(({ message }) => message)
  expect(await settled(failure)).toContain('3 warm-up transactions were still unanswered')
})

it('the measurement flags both a growing and a shrinking backlog', async () => {
  const growing = (await connect(queue(12.5))).load
  growing.setRate(100)
  expect((await measured(growing, { rate: 100 })).figures).toMatchObject({ backlog: 'grew' })
  const shrinking = (await connect(queue(5))).load
  shrinking.setClients(500)
  shrinking.setRate(100)
  expect((await measured(shrinking, { rate: 100 })).figures).toMatchObject({ backlog: 'shrank' })
})

it('a run in which every transaction is refused reports the reason, and does not blame the load generator', async () => {
  const answer = { kind: 'refused', code: 'runtime/invalid-arguments', detail: 'too long', retryAfterMs: 0 }
  const { load } = await connect((nowMs) => nowMs + 1, { answer })
  load.setRate(10)
  const run = await measured(load, { rate: 10 })
  expect(run).toMatchObject({ refusal: 'runtime/invalid-arguments: too long', figures: { done: 0, p50Ms: null } })
  expect(run.figures.generatorLimited).toBe(false)
})

it("a load generator assigns its clients to the replicas in turn, starting at its first client's index", async () => {
  const closed = await connect((nowMs) => nowMs + 1_000, { replicas: 4, firstClient: 5 })
  closed.load.setClients(2)
  const open = await connect((nowMs) => nowMs + 1, { replicas: 4 })
  open.load.setRate(0.1, 1, 2)
  await vi.advanceTimersByTimeAsync(4_500)
  expect([closed.arrivals, open.arrivals]).toEqual([
    [0, 5, 5, 0],
    [0, 0, 0, 0],
  ])
  await vi.advanceTimersByTimeAsync(1_000)
  expect(open.arrivals).toEqual([0, 0, 1, 0])
})

it('the measurement finds the same fall in CPU cost per transaction with 10 samples as with 901', () => {
  const samples = (count, cpuAt) => Array.from({ length: count + 1 }, (_, i) => ({ cpuMicros: cpuAt(i), finalized: i }))
  for (const count of [9, 900]) expect(costFall(samples(count, Math.sqrt))).toBeCloseTo(0.233, 2)
  expect(costFall(samples(9, (i) => (i === 0 ? 0 : 1_000 + i)))).toBe(0)
  expect([[], samples(1, (i) => i), samples(9, () => 5)].map(costFall)).toEqual([undefined, undefined, undefined])
})
