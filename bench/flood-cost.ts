import { setTimeout as sleep } from 'node:timers/promises'
import { type ProcessUsage, processUsage } from '../src/apps/benchmark/process-usage.ts'

/** The cost of a flood at the correct replica that it hits hardest. */
export interface FloodCost {
  /** CPU time of all threads, in percent of one core. In the first half, the attacker spends what it has saved up. */
  readonly corePercentFirstHalf: number
  readonly corePercentSecondHalf: number
  /** Peak memory above that at the start. */
  readonly extraMiB: number
}

/** Measures replicas that have no clients, so that the flood causes all that they spend. */
export async function floodCost(pids: readonly number[], seconds: number): Promise<FloodCost> {
  const halfMs = seconds * 500
  const percent = (from: ProcessUsage, to: ProcessUsage): number => (to.cpuMicros - from.cpuMicros) / halfMs / 10
  const costs = await Promise.all(
    pids.map(async (pid) => {
      const start = processUsage(pid)
      const half = processUsage(await sleep(halfMs, pid))
      const end = processUsage(await sleep(halfMs, pid))
      return { first: percent(start, half), second: percent(half, end), extra: end.rssPeakMiB - start.rssMiB }
    }),
  )
  const most = (name: keyof (typeof costs)[number]): number => Math.round(Math.max(...costs.map((cost) => cost[name])))
  return { corePercentFirstHalf: most('first'), corePercentSecondHalf: most('second'), extraMiB: most('extra') }
}
