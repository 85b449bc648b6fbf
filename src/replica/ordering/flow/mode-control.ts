import type { Batch, Regency } from '../../../protocol/types/index.ts'
import type { SendingMode } from '../../common/status-types.ts'
import type { CurrentCore } from '../current-core.ts'
import type { Dependencies } from '../dependencies.ts'
import { SPREADING_CHECK_MS, SPREADING_MS_MAX } from '../timing.ts'
import type { Flight, Flights } from './flights.ts'
import { RateMeter } from './rate-meter.ts'
import type { Delivery } from './send-window.ts'
import { ModeChoice } from './sending-mode.ts'
import { supportOf } from './spreading/support.ts'
import type { UplinkWatch } from './uplink-watch.ts'

export interface ModeControlModules extends Pick<Dependencies, 'clock' | 'context' | 'peering'> {
  readonly cores: Pick<CurrentCore, 'core'>
  readonly flights: Flights
  readonly watch: UplinkWatch
  /** Receives the batches whose pieces did not arrive, in order. */
  onLost(batches: readonly Batch[]): void
}

/** Feeds a lane's deliveries to its `ModeChoice`, and adapts the window when the mode changes (rules L9 and L11). */
export class ModeControl {
  readonly choice = new ModeChoice()
  readonly #modules: ModeControlModules
  readonly #meter = new RateMeter()
  /** The window and the round trip with whole batches, from before the lane began to spread. */
  #beforeSpreading = { windowBytes: 0, roundTripMs: 0 }
  #regency: Regency | undefined
  #cancelCheck: (() => void) | undefined

  constructor(modules: ModeControlModules) {
    this.#modules = modules
  }

  /** @param isWaiting whether transactions wait for the lane */
  note(arrived: readonly Flight[], delivery: Delivery | undefined, isWaiting: boolean): void {
    const { clock, flights, peering, watch } = this.#modules
    const nowMs = clock.monotonicMs()
    const before = this.choice.mode
    this.#discardIfDisturbed(arrived, nowMs)
    // Compressing would only take more of the CPU time that is short. Once it has begun, the measured rates decide.
    const isCpuBound = isWaiting && before === 'whole' && (peering.measures.isSaturated() || flights.arePeersSaturated)
    const period = this.#meter.note(arrived, isCpuBound ? undefined : delivery, isWaiting, nowMs)
    if (period === undefined) return
    const roundTripMs = delivery?.roundTripMs ?? watch.roundTripMs
    this.choice.review(period, before === 'whole' ? 'none' : supportOf(this.#modules, nowMs), roundTripMs, nowMs)
    if (this.choice.mode !== before) this.#onChange(before, roundTripMs)
  }

  /** While spread batches are in flight, checks that they arrive. If one does not, all count as lost. */
  watchSpreading(): void {
    const { clock, flights, onLost, watch } = this.#modules
    this.#cancelCheck ??= clock.after(SPREADING_CHECK_MS, () => {
      this.#cancelCheck = undefined
      const oldest = flights.oldestSpread
      if (oldest === undefined) return
      const nowMs = clock.monotonicMs()
      const roundTripMs = Math.max(this.#beforeSpreading.roundTripMs, watch.roundTripMs)
      if (nowMs - oldest.sentMs < SPREADING_MS_MAX + 2 * roundTripMs) return this.watchSpreading()
      if (this.choice.mode === 'spread') {
        this.choice.fail('too few pieces arrive', nowMs)
        this.#onChange('spread', roundTripMs)
      }
      onLost(flights.abandon(({ isSpread }) => isSpread).flatMap(({ own }) => own?.batch ?? []))
    })
  }

  stop(): void {
    this.#cancelCheck?.()
  }

  /** A period with a stall or a leader change says nothing about the line. */
  #discardIfDisturbed(arrived: readonly Flight[], nowMs: number): void {
    const regency = this.#modules.cores.core.requestedRegency()
    const isDisturbed = regency !== (this.#regency ?? regency) || this.#meter.endsStall(arrived, nowMs)
    this.#regency = regency
    if (!isDisturbed) return
    // A full line should compress at once to clear its backlog. Its rate is measured again before it spreads.
    if (this.choice.mode !== 'whole') this.#meter.restart()
    this.choice.noteDisturbance(nowMs)
  }

  #onChange(before: SendingMode, roundTripMs: number): void {
    const { flights, watch } = this.#modules
    const { mode, reason } = this.choice
    watch.noteMode(mode, before === 'spread' ? reason : undefined)
    if (mode === 'spread') {
      this.#beforeSpreading = { windowBytes: flights.window.bytes, roundTripMs }
      flights.restart()
    } else if (before === 'spread') flights.restart(this.#beforeSpreading.windowBytes)
    this.#meter.restart()
  }
}
