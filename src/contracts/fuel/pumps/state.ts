import { urgencyOf } from '../stations/judge.ts'
import type { PumpInspection, PumpResult, StationEvidence, StationInspection } from '../stations/records.ts'
import { isBetterPast, sinceMsOf, startMsOf } from '../surveys/standing.ts'
import { findingOf } from './judge.ts'

/** The station that pumps belong to. Its evidence already has a change when the pumps get it. */
export type Station = { readonly evidence: StationEvidence }
export type Seat = Pick<PumpResult, 'organization' | 'product'>

const seatOf = ({ organization, product, pump, past }: PumpResult): string =>
  `${organization} ${product} ${pump} ${past}`

/** The results and inspections of some of a station's pumps, and the rules by which they change. */
export class PumpState {
  results: readonly PumpResult[]
  inspections: readonly PumpInspection[]
  readonly #station: Station

  constructor(station: Station, results: readonly PumpResult[], inspections: readonly PumpInspection[]) {
    this.#station = station
    this.results = results
    this.inspections = inspections
  }

  /** Returns the last inspection that covered a pump. */
  inspectionOf(pump: string): StationInspection | null {
    return this.inspections.find((it) => it.pump === pump) ?? this.#station.evidence.inspection
  }

  counts({ pump, from }: PumpResult): boolean {
    return startMsOf(from) > sinceMsOf({ ...this.#station.evidence, inspection: this.inspectionOf(pump) })
  }

  /** Replaces all of an organization's current results for a product, even if there are no new ones. */
  replace({ organization, product }: Seat, added: readonly PumpResult[]): void {
    const isReplaced = (it: PumpResult): boolean =>
      it.past === undefined && it.organization === organization && it.product === product
    this.results = [...this.results.filter((it) => !isReplaced(it)), ...added]
    this.#setAside()
  }

  addPast(past: 'earlier' | 'former', added: readonly PumpResult[]): void {
    const seats = new Map(this.results.map((it) => [seatOf(it), it]))
    for (const result of added.map((it) => ({ ...it, past }))) {
      const known = seats.get(seatOf(result))
      if (known === undefined || isBetterPast(result, known)) seats.set(seatOf(result), result)
    }
    this.results = [...seats.values()]
  }

  /** Removes an organization's results, and returns whether it had any. */
  withdraw(organization: string): boolean {
    const hadResults = this.results.some((it) => it.organization === organization)
    this.results = this.results.filter((it) => it.organization !== organization)
    return hadResults
  }

  /** Records an inspection of the whole station, which supersedes those of single pumps up to its date. */
  inspectAll(inspection: StationInspection): void {
    this.inspections = this.inspections.filter(({ at }) => at.timeMs > inspection.at.timeMs)
    this.#setAside()
  }

  inspect(inspection: PumpInspection): void {
    this.inspections = [inspection, ...this.inspections.filter(({ pump }) => pump !== inspection.pump)]
    this.#setAside()
  }

  /** Keeps the pumps of one former owner: the outgoing one, unless the verdict against the stored one is more severe. */
  sell(): void {
    const stored = this.results.filter(({ past }) => past === 'former')
    const outgoing = this.results.filter(({ past }) => past !== 'former')
    this.results = []
    this.addPast('former', outgoing)
    if (this.#urgencyIn(stored) < this.#urgencyIn(this.results)) this.results = stored
  }

  /** Returns a copy that has only one pump. */
  copyOf(pump: string): PumpState {
    const isOwn = (it: { readonly pump: string }): boolean => it.pump === pump
    return new PumpState(this.#station, this.results.filter(isOwn), this.inspections.filter(isOwn))
  }

  /** Replaces one pump's results and inspection by those of a copy. */
  restore(pump: string, copy: PumpState): void {
    const isOther = (it: { readonly pump: string }): boolean => it.pump !== pump
    this.results = [...this.results.filter(isOther), ...copy.results]
    this.inspections = [...this.inspections.filter(isOther), ...copy.inspections]
  }

  #setAside(): void {
    const before = new Set(this.results.filter((it) => it.past === undefined && !this.counts(it)))
    this.results = this.results.filter((it) => !before.has(it))
    this.addPast('earlier', [...before])
  }

  #urgencyIn(results: readonly PumpResult[]): number {
    const findings = [...Map.groupBy(results, ({ pump }) => pump).values()].map((it) =>
      findingOf(it, this.#station.evidence.rules),
    )
    return Math.min(...[null, ...findings].map(urgencyOf))
  }
}
