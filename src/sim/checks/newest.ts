import type { Running } from '../machine.ts'
import type { World } from '../world.ts'

/** Returns the running correct replica with the highest final block, if there is one. */
export function newestOf(world: World): Running | undefined {
  const running = world.correct().flatMap((machine) => machine.running ?? [])
  return running.sort((a, b) => b.replica.finalHeight - a.replica.finalHeight)[0]
}
