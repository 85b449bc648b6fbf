import { Random } from '../../base/random.ts'
import type { HistoryResult } from '../history.ts'
import { Corpus } from './corpus.ts'
import { makePlan, type Plan, type PlanOptions } from './plan.ts'
import type { Done, Task } from './worker.ts'
import { WorkerPool } from './worker-pool.ts'

export interface BatchOptions extends PlanOptions {
  readonly firstSeed: number
  readonly seeds: number
  readonly hours: number
  /** Stops at the first failure, and runs no seed twice. */
  readonly brief?: boolean
  /** Called after each seed with the number of completed seeds and the failures of this one. */
  readonly onDone?: (done: number, failures: readonly Failure[]) => void
}

export interface Failure {
  readonly seed: number
  readonly kind: string
  readonly detail: string
  /** The plan of the failed history. */
  readonly plan: Plan
}

/** Combined result of many histories. */
export interface BatchResult {
  readonly seeds: number
  readonly simulatedHours: number
  readonly faults: Readonly<Record<string, number>>
  /** Number of histories that failed because of a safety violation or a bug. */
  readonly violations: number
  /**
   * Number of histories in which progress did not resume in time, a transaction was served too late, or a leader was
   * replaced needlessly.
   */
  readonly stuck: number
  readonly eventsPerSecond: number
  /** Simulated time divided by real time, over all cores. */
  readonly realTimeFactor: number
  readonly transactions: number
  readonly acknowledged: number
  readonly blocks: number
  /** Number of distinct core states reached (coverage.ts). */
  readonly states: number
  /** The counters of all replicas and of the simulation, summed by name. */
  readonly counts: Readonly<Record<string, number>>
  /** Number of seeds that were run twice. */
  readonly repeated: number
  readonly failures: readonly Failure[]
}

/**
 * Returns whether a seed runs twice, by its position in the run: one in ten of the first hundred, then one in a
 * hundred.
 */
const isRepeated = (position: number): boolean => position % (position < 100 ? 10 : 100) === 0
/**
 * Number of seeds per generation. In each generation, a share of the seeds (`MUTATED_SHARE`) run a variation of a plan
 * that reached a new state. Only plans from earlier generations are varied, so the same options produce the same plans
 * regardless of the order in which the workers finish.
 */
const GENERATION_SEEDS = 32
const MUTATED_SHARE = 0.25

/** Runs seeds in worker threads, one generation after another. */
export async function runBatch(options: BatchOptions): Promise<BatchResult> {
  const { firstSeed, seeds, hours, onDone, brief = false } = options
  const startMs = performance.now()
  const corpus = new Corpus()
  const done: Done[] = []
  const pool = new WorkerPool<Task, Done>(new URL('./worker.js', import.meta.url))
  let stop = false
  const note = (one: Done): boolean => {
    done.push(one)
    const failures = failuresOf(one)
    onDone?.(done.length, failures)
    stop ||= brief && failures.length > 0
    return stop
  }
  try {
    for (let first = 0; first < seeds && !stop; first += GENERATION_SEEDS) {
      const tasks = Array.from({ length: Math.min(GENERATION_SEEDS, seeds - first) }, (_, i): Task => {
        const seed = firstSeed + first + i
        const plan = planOf(seed, options, corpus)
        return { seed, hours, plan, twice: !brief && isRepeated(first + i) }
      })
      const results = await pool.run(tasks, note)
      for (const { plan, seed } of tasks) {
        const one = results.find(({ result }) => result.seed === seed)
        if (plan !== undefined && one !== undefined) corpus.learn(plan, one.result.states)
      }
    }
  } finally {
    await pool.close()
  }
  return { ...summary(done, (performance.now() - startMs) / 1_000), states: corpus.states.size }
}

/** Returns the plan of a seed; for some seeds, a variation of a plan that reached a new state. */
function planOf(seed: number, options: BatchOptions, corpus: Corpus): Plan {
  const isMutated = new Random(seed ^ 0x6d75).chance(MUTATED_SHARE)
  return (isMutated ? corpus.propose(seed) : undefined) ?? makePlan(seed, options.hours, options)
}

export function failuresOf({ result, again, plan }: Done): readonly Failure[] {
  const { seed, hash, violations } = result
  const [first] = violations
  if (first !== undefined) return [{ seed, kind: first.kind, detail: first.detail, plan }]
  if (again === undefined || again === hash) return []
  return [{ seed, kind: 'determinism', detail: `the same seed gave the histories ${hash} and ${again}`, plan }]
}

export function summary(done: readonly Done[], seconds: number): BatchResult {
  const results = done.map(({ result }) => result)
  const sum = (of: (result: HistoryResult) => number): number =>
    results.reduce((total, result) => total + of(result), 0)
  const faults = totals(results.map((result) => Object.entries(result.faults)))
  const counts = totals(results.map((result) => [...result.counts]))
  const states = new Set(results.flatMap((result) => result.states)).size
  const failures = done.flatMap(failuresOf).sort((a, b) => a.seed - b.seed)
  const simulatedMs = sum(({ simulatedMs }) => simulatedMs)
  return {
    seeds: results.length,
    simulatedHours: Math.round(simulatedMs / 36_000) / 100,
    faults,
    violations: failures.filter(({ kind }) => !NO_PROGRESS.includes(kind)).length,
    stuck: failures.filter(({ kind }) => NO_PROGRESS.includes(kind)).length,
    eventsPerSecond: Math.round(sum(({ events }) => events) / seconds),
    realTimeFactor: Math.round(simulatedMs / 1_000 / seconds),
    transactions: sum(({ submitted }) => submitted),
    acknowledged: sum(({ acknowledged }) => acknowledged),
    blocks: sum(({ height }) => height),
    states,
    counts,
    repeated: done.filter(({ again }) => again !== undefined).length,
    failures,
  }
}

const NO_PROGRESS: readonly string[] = ['stuck', 'unserved', 'needless-change']

/** Sums values by name. The result is sorted by name. */
function totals(parts: readonly (readonly (readonly [string, number])[])[]): Readonly<Record<string, number>> {
  const sums = new Map<string, number>()
  for (const [name, count] of parts.flat()) sums.set(name, (sums.get(name) ?? 0) + count)
  return Object.fromEntries([...sums].sort(([a], [b]) => (a < b ? -1 : 1)))
}
