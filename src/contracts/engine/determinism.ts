import { runMuted, runObserved, runShifted, type Source } from '../../base/surroundings.js'
import type { Outcome } from './run-call.js'

/**
 * Finds methods whose outcome depends on more than their arguments, their context and the state. It runs each call
 * several times, so it is for tests and development networks. It objects only if two outcomes really differ: a method may
 * log the time, or keep a cache.
 */

/** Earlier calls that run again, so that a variable which they set outside the ledger gets another value. */
const REPEATED_CALLS = 2

export const OUTSIDE_THE_LEDGER =
  'something outside the ledger, such as a variable of its module, a timer or random bytes. Keep all state in ctx.state'

/** The same call gave two outcomes on the same state. */
class NotDeterministic extends Error {
  override readonly name = 'NotDeterministic'
}

/** Runs a call from the start. Nothing that it changes reaches the state. */
type Run = () => Outcome

export class DeterminismCheck {
  /** Newest first. */
  #earlier: readonly Run[] = []

  /**
   * Returns the outcome of a call, or a fault that says what else it depends on.
   * @param place contract and method, for the message
   */
  outcomeOf(place: string, run: Run): Outcome {
    const { result: outcome, read } = runObserved(run)
    const cause = runMuted(() => this.#causeOfDifference(textOf(outcome), read, run))
    this.#earlier = [run, ...this.#earlier].slice(0, REPEATED_CALLS)
    if (cause === undefined) return outcome
    return { kind: 'fault', error: new NotDeterministic(`the outcome of ${place} depends on ${cause}`) }
  }

  /** Runs the newest calls again. Only state outside the ledger can notice it. */
  repeatEarlier(): void {
    for (const run of this.#earlier) runMuted(run)
  }

  #causeOfDifference(expected: string, read: ReadonlySet<Source>, run: Run): string | undefined {
    const differs = (): boolean => textOf(run()) !== expected
    this.repeatEarlier()
    const isRepeatable = !differs()
    for (const source of read) {
      // If the outcome changes by itself, a source with fixed values cannot be the cause.
      if (!isRepeatable && !source.isUnsteady) continue
      if (runShifted(source, 1, differs) || runShifted(source, -1, differs)) return source.text
    }
    return isRepeatable ? undefined : OUTSIDE_THE_LEDGER
  }
}

/** Returns all that the receipt and the state get from an outcome. */
function textOf(outcome: Outcome): string {
  if (outcome.kind === 'fault') return 'fault'
  if (outcome.kind === 'refused') return JSON.stringify(outcome.refusal)
  const { events, changes = [] } = outcome.call
  const sorted = [...changes].sort(([a], [b]) => (a < b ? -1 : 1))
  return JSON.stringify([outcome.result, events, sorted])
}
