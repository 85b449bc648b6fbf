import type { TaskWorkers } from '../../src/protocol/ports.js'
import type { Build } from './build.js'
import { difference } from './difference.js'
import { Machine } from './machine.js'
import type { Entry } from './steps.js'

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
