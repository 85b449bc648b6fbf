import type { TimeMs } from '../../../protocol/types/index.ts'
import { STATE_VALUE_LENGTH_MAX } from '../../engine/block-state.ts'
import type { Json, MethodContext } from '../../engine/contract.ts'
import { lengthOf } from '../room.ts'
import { isExpelled } from '../stations/evidence.ts'
import { figuresOf } from '../stations/judge.ts'
import type { PumpInspection, PumpResult, StationEvidence, StationInspection } from '../stations/records.ts'
import { isOfFormer, type Standing } from '../surveys/standing.ts'
import { resultsByPump } from './judge.ts'
import { outlookJson, type PumpProspect, pumpOutlook } from './outlook.ts'
import type { UndoStep } from './records.ts'
import { keptInspections, keptResults } from './room.ts'
import { PumpState, type Seat, type Station } from './state.ts'
import { PumpUndo } from './undo.ts'

type Context = MethodContext<never, 'fuel/pumps-judged'>

/** Characters reserved for the names of the pumps' fields, and for what is added after they have been fitted. */
const RESERVED_LENGTH = 128

/** The part of a station's dossier that concerns its pumps. The dossier passes its changes on after making them. */
export class PumpDossier {
  readonly #ctx: Context
  readonly #station: Station
  readonly #storedPumps: readonly string[]
  readonly #state: PumpState
  readonly #undo: PumpUndo
  #outlook: readonly PumpProspect[] = []
  #ranked: readonly PumpProspect[] = []

  /** @param steps the inspections that can be withdrawn */
  constructor(ctx: Context, station: Station, steps: readonly UndoStep[]) {
    const { pumpResults = [], pumpInspections = [] } = station.evidence
    const all = [...pumpResults, ...steps.flatMap(({ results }) => results)]
    const expelled = [...new Set(all.map((it) => it.organization))].filter((it) => isExpelled(ctx, it))
    const live = (results: readonly PumpResult[]): readonly PumpResult[] =>
      results.filter((it) => it.untilMs > ctx.timeMs && !expelled.includes(it.organization))
    this.#ctx = ctx
    this.#station = station
    this.#storedPumps = [...resultsByPump(station.evidence).keys()]
    this.#state = new PumpState(station, live(pumpResults), pumpInspections)
    this.#undo = new PumpUndo(station, steps, live)
  }

  /** Returns the last inspection that covered a pump. */
  inspectionOf(pump: string): StationInspection | null {
    return this.#state.inspectionOf(pump)
  }

  /**
   * Adds the pumps of a station's result. If that result counts, they replace all of the organization's current pumps
   * for the product, even if there are none.
   * @param standing the standing of the station's result
   */
  add(seat: Seat, pumps: readonly PumpResult[], standing: Standing): void {
    if (standing === 'counts' || standing === 'copy') {
      this.#addToAll(pumps, (state, own) => state.replace(seat, own))
    } else if (standing === 'before-inspection') {
      this.#addToAll(pumps, (state, own) => state.addPast('earlier', own))
    } else if (standing === 'before-sale') {
      // The stored results may be those of an even earlier owner, and two owners' results must not be combined.
      const ofOwner = (it: PumpResult): boolean => isOfFormer(it, this.#station.evidence)
      if (this.#state.results.every((it) => it.past !== 'former' || ofOwner(it)))
        this.#addToAll(pumps.filter(ofOwner), (state, own) => state.addPast('former', own))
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
    if (!this.#state.counts(result)) return 'before-inspection'
    if (!this.#state.results.includes(result)) return 'station-full'
    const isSame = (it: PumpResult): boolean =>
      it.pump === result.pump && it.past === undefined && figuresOf(it) === figuresOf(result)
    return this.#state.results.find(isSame) === result ? 'counts' : 'copy'
  }

  withdraw(organization: string): boolean {
    const hadResults = this.#states.map((state) => state.withdraw(organization))
    return hadResults.includes(true)
  }

  inspectAll(inspection: StationInspection): void {
    this.#undo.finalize(({ at }) => at.timeMs <= inspection.at.timeMs)
    for (const state of this.#states) state.inspectAll(inspection)
  }

  inspect(inspection: PumpInspection): void {
    this.#undo.push(inspection, this.#state)
    this.#state.inspect(inspection)
  }

  /** Withdraws a pump's newest inspection. Returns `false`, and changes nothing, if it is final. */
  withdrawInspection(pump: string): boolean {
    const alternative = this.#undo.pop(pump)
    if (alternative === undefined) return false
    this.#state.restore(pump, alternative.state)
    return true
  }

  get hasInspections(): boolean {
    return this.#state.inspections.length > 0
  }

  /** @param isFirst whether the station changes hands for the first time */
  sell(isFirst: boolean): void {
    // The choice between two former owners depends on all pumps together, so no single pump could reverse it.
    if (!isFirst) this.#undo.finalize(() => true)
    for (const state of this.#states) state.sell()
  }

  /** Replaces the pumps in a station's evidence by as many as fit in its state value, and predicts their verdicts. */
  fitInto({ pumpResults: _, pumpInspections: __, ...station }: StationEvidence): StationEvidence {
    const state = this.#state
    if (state.results.length + state.inspections.length === 0) return station
    const room = STATE_VALUE_LENGTH_MAX - RESERVED_LENGTH - lengthOf(station)
    state.inspections = keptInspections(state.inspections, room)
    state.results = keptResults(state.results, station.rules, room - lengthOf(state.inspections))
    this.#undo.finalize(({ pump }) => !state.inspections.some((it) => it.pump === pump))
    const evidence = {
      ...station,
      ...(state.results.length > 0 && { pumpResults: state.results }),
      ...(state.inspections.length > 0 && { pumpInspections: state.inspections }),
    }
    this.#outlook = pumpOutlook(evidence, this.#ctx.timeMs)
    this.#ranked = this.#outlook.filter(({ rank }) => rank !== null)
    return evidence
  }

  /** Returns what is needed to withdraw the inspections that `fitInto` has kept. */
  undoSteps(): readonly UndoStep[] {
    return this.#undo.steps()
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

  /** The pumps as they are, and as they would be after each withdrawal. */
  get #states(): readonly PumpState[] {
    return [this.#state, ...this.#undo.alternatives.map(({ state }) => state)]
  }

  /** Adds results to the pumps, and gives each alternative those of its own pump. */
  #addToAll(results: readonly PumpResult[], add: (state: PumpState, own: readonly PumpResult[]) => void): void {
    add(this.#state, results)
    for (const { inspection, state } of this.#undo.alternatives) {
      const own = results.filter(({ pump }) => pump === inspection.pump)
      add(state, own)
    }
  }
}
