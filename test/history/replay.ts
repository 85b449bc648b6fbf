import type { TaskWorkers } from '../../src/protocol/ports.ts'
import type { Build } from './build.ts'
import { difference } from './difference.ts'
import { Machine } from './machine.ts'
import type { Entry } from './steps.ts'

/** Performs the steps of a history on a build. Returns the first difference from the recorded outcomes, if any. */
export async function replay(
  build: Build,
  entries: readonly Entry[],
  workers?: TaskWorkers,
): Promise<string | undefined> {
  let machine: Machine | undefined
  let network = ''
  for (const [index, [step, recorded]] of entries.entries()) {
    if ('genesis' in step) {
      machine = new Machine(build, step, workers)
      network = step.name
    }
    if (machine === undefined) throw new Error('a history must start with a genesis')
    const found = difference(step, recorded, await machine.perform(step))
    if (found !== undefined) return `step ${index} (${network}), ${found}`
  }
  return undefined
}
