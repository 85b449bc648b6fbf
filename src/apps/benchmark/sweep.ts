import { quorumOf } from '../../protocol/types/quorum.ts'
import type { ResultFolder } from './result-folder.ts'
import type { Run, Settings } from './results.ts'
import { type Placement, runOnce } from './run.ts'

/** The values to try for each setting. A setting that is `undefined` is omitted from the runs. */
export type Sweep = { readonly [Name in keyof Settings]: readonly Settings[Name][] | undefined }

export interface Progress {
  /** @param leftMs estimated time for this run and all later ones */
  begins(settings: Settings, number: number, leftMs: number): void
  ended(run: Run): void
}

/** Estimated time per run outside warm-up and measurement. It is used until the first run has finished. */
const OVERHEAD_MS = 5_000
/** Estimated length of a warm-up that runs until the cost is steady. */
const STEADY_GUESS_MS = 70_000

/**
 * Returns every combination of settings. Each is run once before any is repeated, so that a slow minute on the machine
 * does not affect all repetitions of one combination.
 */
export function combinationsOf(sweep: Sweep): readonly Settings[] {
  let all: readonly object[] = [{}]
  for (const [name, values] of Object.entries(sweep)) {
    if (values === undefined) continue
    all = all.flatMap((settings) => values.map((value) => ({ ...settings, [name]: value })))
  }
  return (all as readonly Settings[]).toSorted((a, b) => a.repetition - b.repetition)
}

/** Returns whether at most f replicas are dead, Byzantine or killed as leader. A Byzantine run also needs f >= 1. */
export function canFinish({ replicas, dead, killLeaderAtMs, byzantine }: Settings): boolean {
  const { f } = quorumOf(replicas)
  return dead + (killLeaderAtMs === null ? 0 : 1) + (byzantine === undefined ? 0 : Math.max(1, f)) <= f
}

/**
 * Runs the combinations that have no result in the folder yet.
 * @param keepsLogs whether to save the replicas' logs in the folder
 * @throws the errors of `runOnce`
 */
export async function runSweep(
  combinations: readonly Settings[],
  placement: Placement,
  folder: ResultFolder,
  progress: Progress,
  signal: AbortSignal,
  keepsLogs = false,
): Promise<void> {
  const missing = combinations.filter((settings) => folder.find(settings) === undefined)
  const beganMs = performance.now()
  for (const [index, settings] of missing.entries()) {
    const eachMs =
      index === 0
        ? (settings.untilSteady ? STEADY_GUESS_MS : settings.warmUpMs) + settings.forMs + OVERHEAD_MS
        : (performance.now() - beganMs) / index
    const left = missing.length - index
    progress.begins(settings, combinations.length - left + 1, left * eachMs)
    const run = await runOnce(settings, placement, signal, keepsLogs ? (logs) => folder.keepLogs(logs) : undefined)
    folder.add(run)
    progress.ended(run)
  }
}
