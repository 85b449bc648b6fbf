import { assert } from '../../../../base/assert.ts'
import { type Alignment, type Entry, reachMsOf } from './pairs.ts'

/**
 * Finds the intervals between two bills in which a vehicle also refuelled elsewhere, such as at a depot or with another
 * card. That unbilled fuel would make the next station appear to over-deliver, and the others to under-deliver by
 * comparison.
 */

/**
 * An interval between two bills may contain an unbilled refuel that the measurements missed. The survey can reject such
 * intervals as outliers only while they are rare. So if they are estimated to make up more than this fraction of a
 * vehicle's intervals without a detected gap, none of the vehicle's intervals is used.
 */
const HIDDEN_SHARE_MAX = 0.2

export class Gaps {
  /** The billed refuels that also appear in the measurements. */
  readonly confirmed = new Set<Entry>()
  readonly #afterGap = new Set<Entry>()
  readonly #billsOf: ReadonlyMap<string, readonly Entry[]>

  /** @param bills sorted by vehicle and time */
  constructor(bills: readonly Entry[]) {
    this.#billsOf = Map.groupBy(bills, ({ refuel }) => refuel.vehicle)
  }

  add(measurements: readonly Entry[], { fits, aheadMs }: Alignment): void {
    const billed = new Set<Entry>()
    for (const [bill, [only, rival]] of Map.groupBy(fits, ({ known }) => known)) {
      // Match a bill only if exactly one measured refuel fits it. One refuel may be paid with several bills, but one
      // bill cannot account for two refuels.
      if (only === undefined || rival !== undefined) continue
      this.confirmed.add(bill)
      billed.add(only.added)
    }
    for (const { refuel, timeMs } of measurements.filter((it) => !billed.has(it))) {
      const { vehicle, earliestMs } = refuel
      const { during, next } = this.#around(vehicle, (earliestMs ?? timeMs) - aheadMs, timeMs - aheadMs)
      if (earliestMs !== undefined && during.length > 0) {
        for (const bill of during) this.confirmed.add(bill)
      } else {
        // It is unknown whether the unbilled refuel came before or after a bill of about the same time, so mark both
        // that bill and the next one.
        for (const bill of during.concat(next ?? [])) this.#afterGap.add(bill)
      }
    }
  }

  /**
   * Sets `followsGap` on each bill that follows an unbilled refuel. If too many such refuels may have gone undetected,
   * it marks all of the vehicle's bills but the first.
   */
  mark(): void {
    for (const bills of this.#billsOf.values()) {
      const intervals = bills.slice(1)
      const broken = intervals.filter((it) => this.#afterGap.has(it))
      const seen = bills.filter((it) => this.confirmed.has(it)).length
      // Estimate the undetected refuels, assuming that the measurements miss unbilled refuels as often as billed ones.
      const hidden = (broken.length * (bills.length - seen)) / Math.max(1, seen)
      const isReliable = hidden <= HIDDEN_SHARE_MAX * (intervals.length - broken.length)
      for (const bill of isReliable ? broken : intervals) bill.refuel = { ...bill.refuel, followsGap: true }
    }
  }

  #around(vehicle: string, fromMs: number, toMs: number): { during: Entry[]; next: Entry | undefined } {
    assert(fromMs <= toMs, 'a pause in a log must not end before it begins')
    const bills = this.#billsOf.get(vehicle) ?? []
    const isLater = (bill: Entry): boolean => bill.timeMs - reachMsOf(bill) > toMs
    return {
      during: bills.filter((it) => it.timeMs + reachMsOf(it) >= fromMs && !isLater(it)),
      next: bills.find(isLater),
    }
  }
}
