import type { ClusterBenchResult } from '../cluster.ts'

/**
 * Figures that can be compared between runs on a shared machine. CPU time is given in `v`, the CPU time of one Ed25519
 * verification in the same run.
 */
export interface Figures {
  /** CPU time of a transaction at one replica, v. */
  readonly replica: number
  /** CPU time of a transaction at the clients, v. */
  readonly client: number
  /** CPU time of a block at one replica, v. Absent if the run does not count the transactions of a block. */
  readonly block?: number
  /** Bytes that a replica writes to its disk for a transaction. */
  readonly written?: number
  /** Finalized transactions per second. */
  readonly tps: number
  /** Median and 99th percentile of the time to the verified receipt, ms. */
  readonly p50Ms: number
  readonly p99Ms: number
  /** Peak memory of the largest replica, MiB. */
  readonly rssMiB: number
  /** CPU time of one verification, µs. Shows the speed of the machine. */
  readonly verifyMicros: number
}

export type FigureName = keyof Figures

/** Converts the result of a run of `bench cluster`, also of an older version. */
export function figuresOf(result: ClusterBenchResult): Figures {
  const { verifyMicros, transactionsPerBlock } = result
  const replica = result.cpuMicrosPerTxReplica / verifyMicros
  return {
    replica,
    client: result.cpuMicrosPerTxClient / verifyMicros,
    ...(typeof transactionsPerBlock === 'number' ? { block: replica * transactionsPerBlock } : {}),
    ...(typeof result.writtenBytesPerTxReplica === 'number' ? { written: result.writtenBytesPerTxReplica } : {}),
    tps: result.tps,
    p50Ms: result.p50Ms,
    p99Ms: result.p99Ms,
    rssMiB: result.rssMiBMax,
    verifyMicros,
  }
}

/** Median with the lowest and the highest value. */
export interface Spread {
  readonly median: number
  readonly min: number
  readonly max: number
}

/** @param values at least one */
export function spreadOf(values: readonly number[]): Spread {
  const sorted = [...values].sort((a, b) => a - b)
  const at = (index: number): number => sorted[index] ?? Number.NaN
  const middle = (sorted.length - 1) / 2
  return { median: (at(Math.floor(middle)) + at(Math.ceil(middle))) / 2, min: at(0), max: at(sorted.length - 1) }
}

/** Returns the spread of one figure over several runs, or nothing if a run lacks it. */
export function spread(runs: readonly Figures[], name: FigureName): Spread | undefined {
  const values = runs.flatMap((run) => run[name] ?? [])
  return values.length === 0 || values.length < runs.length ? undefined : spreadOf(values)
}

/**
 * Returns by how much a figure changed, as the median of the ratios of paired runs. Runs of a pair follow each other, so
 * the machine had about the same speed. 1 means no change.
 */
export function change(before: readonly Figures[], after: readonly Figures[], name: FigureName): Spread | undefined {
  const ratios = after.flatMap((run, i) => {
    const [now, then] = [run[name], before[i]?.[name]]
    return now === undefined || then === undefined || then === 0 ? [] : now / then
  })
  return ratios.length === 0 ? undefined : spreadOf(ratios)
}
