import type { TimeMs } from '../../../protocol/types/index.ts'
import { STATE_VALUE_LENGTH_MAX } from '../../engine/block-state.ts'
import type { Json, MethodContext } from '../../engine/contract.ts'
import { lengthOf } from '../room.ts'
import { isExpelled } from '../stations/evidence.ts'
import { figuresOf, urgencyOf } from '../stations/judge.ts'
import type { PumpInspection, PumpResult, StationEvidence, StationInspection } from '../stations/records.ts'
import { isBetterPast, isOfFormer, type Standing, sinceMsOf, startMsOf } from '../surveys/standing.ts'
import { findingOf, resultsByPump } from './judge.ts'
import { outlookJson, type PumpProspect, pumpOutlook } from './outlook.ts'
import { keptInspections, keptResults } from './room.ts'

type Context = MethodContext<never, 'fuel/pumps-judged'>

/** Characters reserved for the names of the pumps' fields, and for what is added after they have been fitted. */
const RESERVED_LENGTH = 128

const seatOf = ({ organization, product, pump, past }: PumpResult): string =>
  `${organization} ${product} ${pump} ${past}`

/** The part of a station's dossier that concerns its pumps. The dossier passes its changes on after making them. */
export class PumpDossier {
  readonly #ctx: Context
  readonly #station: { readonly evidence: StationEvidence }
  readonly #storedPumps: readonly string[]
  #outlook: readonly PumpProspect[] = []
  #ranked: readonly PumpProspect[] = []
  #results: readonly PumpResult[]
  #inspections: readonly PumpInspection[]

  constructor(ctx: Context, station: { readonly evidence: StationEvidence }) {
    this.#station = station
    const { pumpResults = [], pumpInspections = [] } = station.evidence
    const expelled = [...new Set(pumpResults.map((it) => it.organization))].filter((it) => isExpelled(ctx, it))
    this.#ctx = ctx
    this.#storedPumps = [...resultsByPump(station.evidence).keys()]
    this.#results = pumpResults.filter((it) => it.untilMs > ctx.timeMs && !expelled.includes(it.organization))
    this.#inspections = pumpInspections
  }

  /** Returns the last inspection that covered a pump. */
  inspectionOf(pump: string): StationInspection | null {
    return this.#inspections.find((it) => it.pump === pump) ?? this.#station.evidence.inspection
  }

  /**
   * Adds the pumps of a station's result. If that result counts, they replace all of the organization's current pumps
   * for the product, even if there are none.
   * @param standing the standing of the station's result
   */
  add(seat: Pick<PumpResult, 'organization' | 'product'>, pumps: readonly PumpResult[], standing: Standing): void {
    if (standing === 'counts' || standing === 'copy') {
      const isReplaced = (it: PumpResult): boolean =>
        it.past === undefined && it.organization === seat.organization && it.product === seat.product
      this.#results = [...this.#results.filter((it) => !isReplaced(it)), ...pumps]
      this.#setAside()
    } else if (standing === 'before-inspection') {
      this.#addPast('earlier', pumps)
    } else if (standing === 'before-sale') {
      // The stored results may be those of an even earlier owner, and two owners' results must not be combined.
      const ofOwner = (it: PumpResult): boolean => isOfFormer(it, this.#station.evidence)
      if (this.#results.every((it) => it.past !== 'former' || ofOwner(it)))
        this.#addPast('former', pumps.filter(ofOwner))
    }
  }

  /** Returns the figures and standing of each result that `add` was given, once the dossier has been saved. */
  withStandings(results: readonly PumpResult[], ofStation: Standing): readonly Json[] {
    return results.map((it) => {
      const { organization: _, product: __, to: ___, untilMs: ____, among: _____, ...own } = it
      return { ...own, standing: this.#standingOf(it, ofStation) }
    })
  }

  #standingOf(result: PumpResult, ofStation: Standing): Standing {
    if (ofStation !== 'counts' && ofStation !== 'copy') return ofStation
    if (!this.#counts(result)) return 'before-inspection'
    if (!this.#results.includes(result)) return 'station-full'
    const isSame = (it: PumpResult): boolean =>
      it.pump === result.pump && it.past === undefined && figuresOf(it) === figuresOf(result)
    return this.#results.find(isSame) === result ? 'counts' : 'copy'
  }

  withdraw(organization: string): boolean {
    const hadPumps = this.#results.some((it) => it.organization === organization)
    this.#results = this.#results.filter((it) => it.organization !== organization)
    return hadPumps
  }

  /** Records an inspection of the whole station, which supersedes those of single pumps up to its date. */
  inspectAll(inspection: StationInspection): void {
    this.#inspections = this.#inspections.filter(({ at }) => at.timeMs > inspection.at.timeMs)
    this.#setAside()
  }

  inspect(inspection: PumpInspection): void {
    this.#inspections = [inspection, ...this.#inspections.filter(({ pump }) => pump !== inspection.pump)]
    this.#setAside()
  }

  /** Keeps the pumps of one former owner: the outgoing one, unless the verdict against the stored one is more severe. */
  sell(): void {
    const stored = this.#results.filter(({ past }) => past === 'former')
    const outgoing = this.#results.filter(({ past }) => past !== 'former')
    this.#results = []
    this.#addPast('former', outgoing)
    if (this.#urgencyIn(stored) < this.#urgencyIn(this.#results)) this.#results = stored
  }

  /** Replaces the pumps in a station's evidence by as many as fit in its state value, and predicts their verdicts. */
  fitInto({ pumpResults: _, pumpInspections: __, ...station }: StationEvidence): StationEvidence {
    if (this.#results.length + this.#inspections.length === 0) return station
    const room = STATE_VALUE_LENGTH_MAX - RESERVED_LENGTH - lengthOf(station)
    this.#inspections = keptInspections(this.#inspections, room)
    this.#results = keptResults(this.#results, station.rules, room - lengthOf(this.#inspections))
    const evidence = {
      ...station,
      ...(this.#results.length > 0 && { pumpResults: this.#results }),
      ...(this.#inspections.length > 0 && { pumpInspections: this.#inspections }),
    }
    this.#outlook = pumpOutlook(evidence, this.#ctx.timeMs)
    this.#ranked = this.#outlook.filter(({ rank }) => rank !== null)
    return evidence
  }

  /** The times at which `rankAt` changes. */
  get rankTimes(): readonly TimeMs[] {
    return this.#ranked.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs ?? fromMs])
  }

  /** Returns the rank of the most urgent pump that `fitInto` has kept, or `null` if none is flagged. */
  rankAt(timeMs: TimeMs): string | null {
    return this.#ranked.find((it) => it.fromMs <= timeMs && timeMs < (it.untilMs ?? timeMs + 1))?.rank ?? null
  }

  /** Emits the verdicts that `fitInto` has predicted, if the station has or had any pumps. */
  announce(): void {
    const { evidence } = this.#station
    const known = new Set([...this.#storedPumps, ...resultsByPump(evidence).keys()])
    if (known.size === 0) return
    const outlook = outlookJson(this.#outlook, known, this.#ctx.timeMs)
    this.#ctx.emit('fuel/pumps-judged', { station: evidence.listing.station, outlook })
  }

  #counts({ pump, from }: PumpResult): boolean {
    return startMsOf(from) > sinceMsOf({ ...this.#station.evidence, inspection: this.inspectionOf(pump) })
  }

  #setAside(): void {
    const before = new Set(this.#results.filter((it) => it.past === undefined && !this.#counts(it)))
    this.#results = this.#results.filter((it) => !before.has(it))
    this.#addPast('earlier', [...before])
  }

  #addPast(past: 'earlier' | 'former', added: readonly PumpResult[]): void {
    const seats = new Map(this.#results.map((it) => [seatOf(it), it]))
    for (const result of added.map((it) => ({ ...it, past }))) {
      const known = seats.get(seatOf(result))
      if (known === undefined || isBetterPast(result, known)) seats.set(seatOf(result), result)
    }
    this.#results = [...seats.values()]
  }

  #urgencyIn(results: readonly PumpResult[]): number {
    const findings = [...Map.groupBy(results, ({ pump }) => pump).values()].map((it) =>
      findingOf(it, this.#station.evidence.rules),
    )
    return Math.min(...[null, ...findings].map(urgencyOf))
  }
}
