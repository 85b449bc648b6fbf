import type { FrameHandler, TrafficClass } from '../protocol/ports.ts'
import type { ReplicaId } from '../protocol/types/index.ts'
import type { CounterName, TransportCounters } from './counters.ts'
import { FRAME_HEADER_BYTES, FrameDecoder } from './framing.ts'
import { TURN_FRAMES_MAX } from './limits.ts'
import type { ReceiveEnd } from './stream-ends.ts'

export interface FrameReaderOptions {
  readonly from: ReplicaId
  readonly traffic: TrafficClass
  /** Longest frame accepted, in bytes. */
  readonly frameBytesMax: number
  readonly handler: FrameHandler
  /** Runs a callback after the event loop has handled all pending events. */
  readonly soon: (callback: () => void) => void
  /** Called once if the peer announces a frame above `frameBytesMax`. The reader then delivers no further frames. */
  readonly onOversize: () => void
}

/**
 * Reads one stream's frames and passes them to the handler, yielding to other streams after `TURN_FRAMES_MAX` frames
 * in a row.
 *
 * Invariant: frames are delivered in order, one at a time. While the handler's promise is pending, the stream is
 * paused, so the sender can fill no more than its window.
 *
 * A handler that throws or rejects is a bug. The error is left uncaught, and stops the process.
 */
export class FrameReader {
  readonly #end: ReceiveEnd
  readonly #options: FrameReaderOptions
  readonly #counters: TransportCounters
  // Precomputed counter names, because these two are used for every frame.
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

  /** Bytes that have arrived, but have not been passed to the handler yet. */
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
