import type { CryptoSuite } from '../../base/crypto/index.ts'
import type { Random } from '../../base/random.ts'
import { runJob } from '../../contracts/engine/task.ts'
import type { TaskWorkers } from '../../protocol/ports.ts'
import type { SimProcess } from '../process.ts'

/**
 * Possible response delays of a worker, in ms. The longest ones exceed the time that execution waits for a response.
 */
const DELAYS_MS = [0, 1, 1, 5, 40, 200, 400, 5_000]

/** Simulates workers that respond late or out of order, omit outputs, or fail. */
export function unreliableWorkers(
  suite: CryptoSuite,
  process: SimProcess,
  random: Random,
  count: (name: string, amount: number) => void,
): TaskWorkers {
  return {
    count: 1 + random.below(2),
    async run(jobs) {
      await process.delay(random.pick(DELAYS_MS))
      if (random.chance(0.1)) {
        count('workers.failed', 1)
        throw new Error('a worker failed')
      }
      return jobs.map((job) => {
        if (!random.chance(0.1)) return runJob(job, suite)
        count('workers.dropped', 1)
        return undefined
      })
    },
  }
}
