import type { Parts } from '../base/parts.ts'

/** The writing end of a stream, as used by an outgoing link. */
export interface SendEnd {
  /** Accepts bytes, which must not change afterwards. May be called only while `writable()` is true. */
  send(bytes: Parts): void
  /**
   * Returns whether the stream accepts more now. After it returned false, the `onDrain` callback reports when to retry.
   */
  writable(): boolean
  /** Sets the callback for when the stream may be writable again. */
  onDrain(callback: () => void): void
}

/** The reading end of a stream. */
export interface ReceiveEnd {
  /** Sets the only reader. Chunks arrive in order, belong to the reader and never change. */
  onChunk(reader: (chunk: Uint8Array) => void): void
  /**
   * Pauses reading. The sender can then send at most its flow-control window. One or two more chunks may still be
   * delivered after this call.
   */
  pause(): void
  resume(): void
}
