import { runMuted, runObserved, runShifted } from '../../base/surroundings/run.ts'
import type { Source } from '../../base/surroundings/source.ts'
import type { Outcome } from './run-call.ts'

/**
 * Detects methods whose outcome depends on anything besides their arguments, their context and the state. Each call
 * runs several times, so this is meant for tests and development networks. A call fails only if two outcomes actually
 * differ, so a method may still log the time or keep a cache.
 */

/**
 * Number of recent calls that are replayed between the first and second run of the call being checked. If the contract
 * keeps a variable outside the ledger, the replayed calls change it, so the two runs have different outcomes.
 */
const REPEATED_CALLS = 2

export const OUTSIDE_THE_LEDGER =
  'something outside the ledger, such as a variable of its module, a timer or random bytes. Keep all state in ctx.state'

/** Reports that the same call produced different outcomes on the same state. */
class NotDeterministic extends Error {
  override readonly name = 'NotDeterministic'
}

/** Runs a call from scratch, without committing its changes. */
type Run = () => Outcome

export class DeterminismCheck {
  /** The most recent calls, newest first. */
  #earlier: readonly Run[] = []

  /**
   * Returns a call's outcome. If the outcome is not deterministic, returns a fault that names the cause instead.
   * @param place the contract and method, for the error message
   */
  outcomeOf(place: string, run: Run): Outcome {
    const { result: outcome, read } = runObserved(run)
    const cause = runMuted(() => this.#causeOfDifference(textOf(outcome), read, run))
    this.#earlier = [run, ...this.#earlier].slice(0, REPEATED_CALLS)
    if (cause === undefined) return outcome
    return { kind: 'fault', error: new NotDeterministic(`the outcome of ${place} depends on ${cause}`) }
  }

  /** Runs the most recent calls again. This affects only state that a contract keeps outside the ledger. */
  repeatEarlier(): void {
    for (const run of this.#earlier) runMuted(run)
  }

  #causeOfDifference(expected: string, read: ReadonlySet<Source>, run: Run): string | undefined {
    const differs = (): boolean => textOf(run()) !== expected
    this.repeatEarlier()
    const isRepeatable = !differs()
    for (const source of read) {
      // If the outcome varies even between identical runs, the cause must be a source that changes on its own, such as
      // the clock. Skip constant sources, such as the time zone.
      if (!isRepeatable && !source.isUnsteady) continue
      if (source.shifts.some((shift) => runShifted(source, shift, differs))) return source.text
    }
    return isRepeatable ? undefined : OUTSIDE_THE_LEDGER
  }
}

/** Serializes the parts of an outcome that reach the receipt and the state, so that outcomes can be compared. */
function textOf(outcome: Outcome): string {
  if (outcome.kind === 'fault') return 'fault'
  if (outcome.kind === 'refused') return JSON.stringify(outcome.refusal)
  const { events, changes = [] } = outcome.call
  const sorted = [...changes].sort(([a], [b]) => (a < b ? -1 : 1))
  return JSON.stringify([outcome.result, events, sorted])
}
