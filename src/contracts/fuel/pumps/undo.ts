import { leading, ROWS_LENGTH_MAX } from '../room.ts'
import type { PumpInspection, PumpResult } from '../stations/records.ts'
import { WITHDRAWABLE_INSPECTIONS_MAX } from './limits.ts'
import type { UndoStep } from './records.ts'
import { PumpState, type Station } from './state.ts'

/** What one pump would have now without an inspection and all later ones. */
export interface Alternative {
  readonly inspection: PumpInspection
  readonly state: PumpState
}

/**
 * Keeps an alternative for each inspection that can be withdrawn. An inspection cannot be reversed from its outcome,
 * because the results that it sets aside compete with older ones, and outlive the reports that would have replaced
 * them. So each alternative gets every later change as well, and a withdrawal puts it in the pump's place.
 */
export class PumpUndo {
  /** Each pump's alternatives are ordered newest first. */
  #alternatives: readonly Alternative[]

  /** @param live drops the results that have expired or come from expelled organizations */
  constructor(
    station: Station,
    steps: readonly UndoStep[],
    live: (results: readonly PumpResult[]) => readonly PumpResult[],
  ) {
    this.#alternatives = steps.map(({ inspection, previous, results }) => ({
      inspection,
      state: new PumpState(station, live(results), previous === null ? [] : [previous]),
    }))
  }

  get alternatives(): readonly Alternative[] {
    return this.#alternatives
  }

  /** @param before the station's pumps before the inspection */
  push(inspection: PumpInspection, before: PumpState): void {
    this.#alternatives = [{ inspection, state: before.copyOf(inspection.pump) }, ...this.#alternatives]
  }

  /** Removes and returns the alternative to a pump's newest inspection, or `undefined` if that inspection is final. */
  pop(pump: string): Alternative | undefined {
    const newest = this.#alternatives.find(({ inspection }) => inspection.pump === pump)
    this.#alternatives = this.#alternatives.filter((it) => it !== newest)
    return newest
  }

  /** Makes the matching inspections final. If one matches, its pump's older ones must match too. */
  finalize(matches: (inspection: PumpInspection) => boolean): void {
    this.#alternatives = this.#alternatives.filter(({ inspection }) => !matches(inspection))
  }

  /** Returns the steps that fit in a state value. Every pump's newest inspection comes before any second newest. */
  steps(): readonly UndoStep[] {
    const stacks = [...Map.groupBy(this.#alternatives, ({ inspection }) => inspection.pump).values()]
    const steps = stacks
      .flatMap((stack) => stack.slice(0, WITHDRAWABLE_INSPECTIONS_MAX).map((it, depth) => ({ ...it, depth })))
      .sort((a, b) => a.depth - b.depth || b.inspection.at.height - a.inspection.at.height)
      .map(({ inspection, state }) => ({ inspection, previous: state.inspections[0] ?? null, results: state.results }))
    return leading(steps, ROWS_LENGTH_MAX)
  }
}
