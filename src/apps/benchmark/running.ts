import { setTimeout as pause } from 'node:timers/promises'
import type { CostSample } from './cost.ts'
import type { Host } from './host.ts'
import type { Step } from './load.ts'
import { type Founding, type Network, type RunningReplica, unloadedOf } from './network.ts'
import { type Settings, sumOf } from './results.ts'

/** Options and hooks that let the benchmarks in a repository checkout customize a run and take extra measurements. */
export interface Variation extends Founding {
  readonly warmUpClients?: number
  /** Receives the replicas' logs at the end of the run. */
  keep?(logs: Readonly<Record<number, string>>): void
  /** Wraps a preparation step. It must call `run` to execute the step. */
  prepare?(step: Omit<Step, 'at'>, run: () => Promise<void>): Promise<void>
  /**
   * Called, and awaited, after the replicas have started, before the leader is killed, and at the beginning, middle and
   * end of the measurement.
   * @param living returns the correct replicas, except a leader killed at `killLeaderAtMs`. Replicas killed by the
   * fault schedule are still included
   */
  watch?(moment: 'started' | 'begin' | 'half' | 'kill' | 'end', living: () => readonly RunningReplica[]): Promise<void>
}

/** The network of a run, with its load generators. */
export interface Running extends Network {
  readonly settings: Settings
  readonly generators: readonly Host[]
  readonly variation: Variation
}

/** Interval at which the cost of a transaction is sampled, ms. */
const SAMPLE_MS = 500

export const hostsOf = ({ replicas }: Network): readonly Host[] => [...new Set(replicas.map(({ host }) => host))]
export const wait = (ms: number): Promise<void> => pause(ms, undefined, { ref: false })

export function correctOf({ replicas, settings, variation }: Running): readonly RunningReplica[] {
  const unloaded = unloadedOf(settings, variation)
  return replicas.filter(({ id }) => !unloaded.includes(id))
}

/** Samples CPU time and finalized transactions for `forMs`, or until `isEnough` returns true. */
export async function sampleCost(
  running: Running,
  forMs: number,
  isEnough: (samples: readonly CostSample[], passedMs: number) => boolean = () => false,
): Promise<readonly CostSample[]> {
  const beganMs = performance.now()
  const samples: CostSample[] = []
  for (;;) {
    const [cpu, finalized] = await Promise.all([
      Promise.all(hostsOf(running).map((host) => host.call('cpuMicros'))),
      Promise.all(running.generators.map((host) => host.call('finalized'))),
    ])
    samples.push({ cpuMicros: sumOf(cpu), finalized: sumOf(finalized) })
    const passedMs = performance.now() - beganMs
    if (passedMs >= forMs || isEnough(samples, passedMs)) return samples
    await wait(Math.min(SAMPLE_MS, forMs - passedMs))
  }
}
