import type { Stream } from '@libp2p/interface'
import { joinParts } from '../base/parts.ts'
import { MuxedStream } from './muxer/muxed-stream.ts'
import type { ReceiveEnd, SendEnd } from './stream-ends.ts'

/**
 * The writing end of a libp2p stream.
 *
 * `stream.onDrain()` is not used: its promise is created once and stays resolved, so later calls do not wait. A `drain`
 * event alone does not mean that the stream accepts more either: when the socket drains, every stream of the connection
 * gets one, including streams whose own window is closed. So `writable()` checks the stream itself. A write that
 * ignores this would go to an unbounded buffer.
 */
export function libp2pSendEnd(stream: Stream): SendEnd {
  return {
    send(bytes) {
      try {
        if (stream instanceof MuxedStream) stream.write(bytes)
        else stream.send(joinParts(bytes))
      } catch {
        // The stream broke during this write. Its close event discards the outbox and counts what was lost.
      }
    },
    writable: () => stream.writeStatus === 'writable' && !stream.writableNeedsDrain && stream.writeBufferLength === 0,
    onDrain: (callback) => stream.addEventListener('drain', callback),
  }
}

/** Returns the number of bytes received on a stream's connection, or 0 if the stream is not a `MuxedStream`. */
export const connectionBytes = (stream: Stream): number => (stream instanceof MuxedStream ? stream.connectionBytes : 0)

/** The reading end of a libp2p stream. */
export function libp2pReceiveEnd(stream: Stream): ReceiveEnd {
  let resuming = false
  let paused = false
  const apply = (): void => {
    // `pause` and `resume` both throw on a closing stream, and nothing more is read from it anyway.
    if (stream.readStatus !== (paused ? 'readable' : 'paused')) return
    if (paused) {
      stream.pause()
    } else {
      resuming = true
      stream.resume()
      resuming = false
      if (paused) apply()
    }
  }
  return {
    onChunk(reader) {
      if (stream instanceof MuxedStream) stream.readWith(reader)
      stream.addEventListener('message', ({ data }) => {
        if (data instanceof Uint8Array) return reader(data)
        for (const chunk of data) reader(chunk)
      })
    },
    pause() {
      paused = true
      // `resume()` delivers buffered data before it opens the window. It would undo a pause requested during that
      // delivery, and the sender would fill the read buffer until the stream is reset. So the pause waits until
      // `resume()` returns.
      if (!resuming) apply()
    },
    resume() {
      paused = false
      if (!resuming) apply()
    },
  }
}
