import type { ReplicaContext, ReplicaModules } from '../context.ts'
import type { Report } from '../events.ts'

/** What every subsystem is given, besides the subsystems below it. */
export interface Environment extends ReplicaModules {
  readonly context: ReplicaContext
  /** The only way to reach a subsystem above. */
  readonly report: Report
}

/**
 * Runs the steps in order, even if some fail, because a part that fails to stop must not keep the sockets, threads and
 * files of the others open.
 * @throws the first error
 */
export async function attemptAll(steps: readonly (() => unknown)[]): Promise<void> {
  const errors: unknown[] = []
  for (const step of steps) {
    try {
      await step()
    } catch (error) {
      errors.push(error)
    }
  }
  if (errors.length > 0) throw errors[0]
}
