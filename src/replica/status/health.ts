/** Whether a replica is running. It is `halted` after an error that only an operator can resolve. */
export type HealthState = 'running' | 'halted' | 'stopped'

/** Whether this replica runs, and the reason if it halted. */
export class Health {
  state: HealthState = 'stopped'
  problem: string | undefined

  get isRunning(): boolean {
    return this.state === 'running'
  }
}
