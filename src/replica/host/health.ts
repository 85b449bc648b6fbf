/** A replica's lifecycle state. It is `halted` after a fatal error, which usually needs an operator to resolve it. */
export type HealthState = 'running' | 'halted' | 'stopped'

/**
 * The replica's lifecycle state, shared by all components.
 *
 * Invariant: `problem` is set only when the replica halts.
 */
export class Health {
  state: HealthState = 'stopped'
  problem: string | undefined

  get isRunning(): boolean {
    return this.state === 'running'
  }
}
