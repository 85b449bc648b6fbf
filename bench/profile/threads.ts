import { readdirSync, readFileSync } from 'node:fs'
import { ticksOf } from '../../src/apps/benchmark/process-usage.js'

/** Positions at which Node starts the four threads of V8, which collect garbage and compile. Node 20 gives them no name. */
const V8_THREADS = [2, 3, 4, 5]

function nameOf(thread: number, position: number): string {
  if (position === 0) return 'main thread'
  const name = readFileSync(`/proc/self/task/${thread}/comm`, 'utf8').trim()
  const isOfV8 = name === 'node' ? V8_THREADS.includes(position) : name.includes('V8Worker')
  return isOfV8 ? 'V8: garbage collector and compiler' : 'others: LevelDB, files, workers and the profiler'
}

/** Returns the CPU time of the threads of this process so far, in clock ticks, by their kind. */
export function threadTicks(): Readonly<Record<string, number>> {
  const threads = readdirSync('/proc/self/task').map(Number)
  // Ids wrap around, at 2 ** 22 at the latest.
  const after = (thread: number): number => (thread - process.pid + 2 ** 22) % 2 ** 22
  const ticks: Record<string, number> = {}
  for (const [position, thread] of threads.toSorted((a, b) => after(a) - after(b)).entries()) {
    const name = nameOf(thread, position)
    ticks[name] = (ticks[name] ?? 0) + ticksOf(`/proc/self/task/${thread}/stat`)
  }
  return ticks
}
