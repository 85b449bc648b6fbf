import { conditionsOf, type Fact, factsOf } from '../../../metrology/rules/pki/condition.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { type LegalStatus, legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import type { Located } from './action.ts'
import { keyOf, nowFor, type Pump, recentPumpOf } from './pump-inspections.ts'
import { entryFor, type Visit } from './same-visit.ts'

/** Collects what a list's inspections or repairs have led to. */

/** Returns the rejection of the same day that a pass or a repair has failed to lift, if the instrument is still under it. */
export function outrankingRejection({ history }: InstrumentRecord, mend: Fact, nowMs: number): Fact | undefined {
  const { condition, sinceMs } = conditionsOf(history)(nowMs)
  if (mend.event === 'rejected' || mend.event === 'checked' || condition !== 'rejected') return undefined
  const overlaps = (it: Fact): boolean =>
    it.sinceMs <= (mend.latestMs ?? mend.sinceMs) && mend.sinceMs <= (it.latestMs ?? it.sinceMs)
  return factsOf(history).findLast((it) => it.event === 'rejected' && it.sinceMs === sinceMs && overlaps(it))
}

export class VisitResults {
  /** The number of the list's instruments that now have each status. */
  readonly statuses = new Map<LegalStatus, number>()
  /** The instruments that stay rejected, although the list has a pass or a repair of the same day. */
  readonly outranked: string[] = []
  /** The pumps with a recent inspection in the list. */
  readonly pumps = new Map<string, Pump>()
  readonly #organization: string

  constructor(organization: string) {
    this.#organization = organization
  }

  /** @param rows applied rows with their records afterwards. All rows of an instrument come in one call. */
  add(rows: readonly Located<Visit>[]): void {
    for (const ofOne of Map.groupBy(rows, ({ request }) => request.args.instrument).values()) {
      const record = ofOne[0]?.record
      if (!record) continue
      const nowMs = nowFor(record)
      const { status, condition } = legalStatusAt(record, nowMs)
      this.statuses.set(status, (this.statuses.get(status) ?? 0) + 1)
      const facts = ofOne.flatMap(({ request }) => entryFor(record, request.args, this.#organization) ?? [])
      if (condition === 'rejected' && facts.some((it) => outrankingRejection(record, it, nowMs)))
        this.outranked.push(record.instrument)
      const pump = facts.map((it) => recentPumpOf(record, it, nowMs)).find((it) => it !== undefined)
      if (pump !== undefined) this.pumps.set(keyOf(pump), pump)
    }
  }
}
