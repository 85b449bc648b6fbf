import type { FrameHandler, TrafficClass } from '../protocol/ports.js'
import type { ReplicaId } from '../protocol/types/index.js'
import type { CounterName, TransportCounters } from './counters.js'
import { FRAME_HEADER_BYTES, FrameDecoder } from './framing.js'
import { TURN_FRAMES_MAX } from './limits.js'
import type { ReceiveEnd } from './stream-ends.js'

export interface FrameReaderOptions {
  readonly from: ReplicaId
  readonly traffic: TrafficClass
  /** Longest frame accepted, bytes. */
  readonly frameBytesMax: number
  readonly handler: FrameHandler
  /** Runs a callback after all pending events. */
  readonly soon: (callback: () => void) => void
  /** Called once, when the peer announces a longer frame (counted). The reader delivers no further frames. */
  readonly onOversize: () => void
}

/**
 * Reads the frames of one stream and passes them to the handler, one at a time. While a promise of the handler is
 * pending, the stream is paused, so the sender can fill no more than its window. After TURN_FRAMES_MAX frames other
 * streams get their turn.
 *
 * A handler that throws or rejects is a bug: the error is left uncaught and stops the process.
 */
export class FrameReader {
  readonly #end: ReceiveEnd
  readonly #options: FrameReaderOptions
  readonly #counters: TransportCounters
  // these two names are built once, because they count every frame
  readonly #framesIn: CounterName
  readonly #bytesIn: CounterName
  readonly #decoder: FrameDecoder
  #undeliveredBytes = 0
  #waiting = false
  #stopped = false

  constructor(end: ReceiveEnd, options: FrameReaderOptions, counters: TransportCounters) {
    this.#end = end
    this.#options = options
    this.#counters = counters
    this.#framesIn = `framesIn.${options.traffic}`
    this.#bytesIn = `bytesIn.${options.traffic}`
    this.#decoder = new FrameDecoder(options.frameBytesMax)
    end.onChunk((chunk) => {
      if (this.#stopped) return
      this.#undeliveredBytes += chunk.length
      this.#decoder.push(chunk)
      if (!this.#waiting) this.#deliver()
    })
  }

  /** Bytes that arrived, and that the handler has not received. */
  get undeliveredBytes(): number {
    return this.#undeliveredBytes
  }

  /** Stops the reader: no further frame is delivered. */
  stop(): void {
    this.#stopped = true
  }

  #deliver(): void {
    const { from, traffic, handler, soon } = this.#options
    for (let given = 0; !this.#stopped; given++) {
      if (given === TURN_FRAMES_MAX) {
        this.#wait()
        soon(() => this.#continue())
        return
      }
      const frame = this.#decoder.next()
      if (frame === undefined) return
      if (frame === 'oversize') {
        this.#stopped = true
        this.#counters.add('violations.oversize')
        this.#options.onOversize()
        return
      }
      this.#counters.add(this.#framesIn)
      this.#counters.add(this.#bytesIn, frame.length)
      this.#undeliveredBytes -= FRAME_HEADER_BYTES + frame.length
      const pending = handler(from, traffic, frame)
      if (pending instanceof Promise) {
        this.#wait()
        this.#counters.add(`pausesIn.${traffic}`)
        void pending.then(() => this.#continue())
        return
      }
    }
  }

  #wait(): void {
    this.#waiting = true
    this.#end.pause()
  }

  #continue(): void {
    this.#waiting = false
    this.#deliver()
    if (!this.#waiting && !this.#stopped) this.#end.resume()
  }
}
