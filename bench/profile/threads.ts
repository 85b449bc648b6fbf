import { readdirSync, readFileSync } from 'node:fs'
import { ticksOf } from '../../src/apps/benchmark/process-usage.ts'

function nameOf(thread: number): string {
  if (thread === process.pid) return 'main thread'
  const isOfV8 = readFileSync(`/proc/self/task/${thread}/comm`, 'utf8').includes('V8Worker')
  return isOfV8 ? 'V8: garbage collector and compiler' : 'others: LevelDB, files, workers and the profiler'
}

/** Returns the CPU time of the threads of this process so far, in clock ticks, by their kind. */
export function threadTicks(): Readonly<Record<string, number>> {
  const ticks: Record<string, number> = {}
  for (const thread of readdirSync('/proc/self/task').map(Number)) {
    const name = nameOf(thread)
    ticks[name] = (ticks[name] ?? 0) + ticksOf(`/proc/self/task/${thread}/stat`)
  }
  return ticks
}
