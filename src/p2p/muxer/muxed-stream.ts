import { AbstractStream, type SendResult } from '@libp2p/utils'
import type { Uint8ArrayList } from 'uint8arraylist'
import { lengthOfParts, listParts, type Parts } from '../../base/parts.ts'

/**
 * Maximum number of unread chunks. The byte window alone does not bound memory, because even a one-byte chunk has
 * overhead.
 */
export const UNREAD_CHUNKS_MAX = 32_768

/**
 * On a slow link, flow-control credit is returned at this interval, in ms, to show the sender that the connection is
 * alive (see liveness.ts).
 */
const CREDIT_INTERVAL_MS = 2_000
/**
 * Smallest amount of credit that is returned as a sign of life, in bytes. A nearly idle connection needs no such sign,
 * because no bulk data delays its pings.
 */
const CREDIT_BYTES_MIN = 8 * 1024

/** The methods of `Muxer` that a stream uses. */
interface FrameSender {
  readonly receivedBytes: number
  sendData(stream: MuxedStream, pieces: readonly Uint8Array[]): boolean
  sendCredit(stream: MuxedStream, bytes: number): void
  sendEnd(stream: MuxedStream): void
  sendReset(stream: MuxedStream): void
}

/**
 * One stream of a multiplexed connection, with credit-based flow control.
 *
 * Invariants:
 * - It never sends more than the peer's credit allows, and fails if the peer sends more than the credit that it was
 *   given.
 * - Credit is returned only for data that has been read, so unread data never exceeds one window.
 */
export class MuxedStream extends AbstractStream {
  readonly number: number
  readonly #muxer: FrameSender
  readonly #windowBytes: number
  /** Number of bytes that this side may still send before it needs more credit. */
  #credit: number
  /** Bytes that have arrived and have not been returned to the peer as credit yet. */
  #received = 0
  #unreadChunks = 0
  #creditGivenMs = performance.now()
  #reader: ((chunk: Uint8Array) => void) | undefined

  /** @param windowBytes bytes that either side may send before it gets new credit */
  constructor(
    muxer: FrameSender,
    number: number,
    windowBytes: number,
    init: ConstructorParameters<typeof AbstractStream>[0],
  ) {
    super(init)
    this.#muxer = muxer
    this.number = number
    this.#windowBytes = windowBytes
    this.#credit = windowBytes
  }

  /** Passes data to `reader` directly, without an event for each chunk. Buffered data still arrives by events. */
  readWith(reader: (chunk: Uint8Array) => void): void {
    this.#reader = reader
  }

  /** Total bytes that have arrived on the whole connection, including credit messages. */
  get connectionBytes(): number {
    return this.#muxer.receivedBytes
  }

  get hasReader(): boolean {
    return this.#reader !== undefined && (this.readStatus === 'readable' || this.readStatus === 'paused')
  }

  /** Writes bytes, which must not be modified afterwards. Any part that cannot be sent yet is queued. */
  write(bytes: Parts): void {
    const isFree = this.writeStatus === 'writable' && !this.writableNeedsDrain && this.writeBufferLength === 0
    if (isFree && lengthOfParts(bytes) <= this.#credit) this.#send(...listParts(bytes))
    else for (const part of listParts(bytes)) this.send(part)
  }

  #send(...pieces: readonly Uint8Array[]): boolean {
    for (const { length } of pieces) this.#credit -= length
    return this.#muxer.sendData(this, pieces) && this.#credit > 0
  }

  sendData(data: Uint8ArrayList): SendResult {
    const sentBytes = Math.min(data.byteLength, this.#credit)
    if (sentBytes === 0) return { sentBytes, canSendMore: false }
    return { sentBytes, canSendMore: this.#send(...data.sublist(0, sentBytes)) }
  }

  /** Adds credit granted by the peer, and resumes any blocked writer. */
  addCredit(bytes: number): void {
    this.#credit += bytes
    if (this.writableNeedsDrain) this.onMuxerDrain()
  }

  /** @throws Error if the peer sends more than its credit, or too many chunks that nobody reads */
  receive(chunk: Uint8Array): void {
    this.#received += chunk.length
    if (this.#received > this.#windowBytes) throw new Error('the peer sent more than its credit')
    if (this.#reader !== undefined && this.readStatus === 'readable' && this.readBufferLength === 0) this.#reader(chunk)
    else this.#keep(chunk)
    this.#giveCredit()
  }

  #keep(chunk: Uint8Array): void {
    this.#unreadChunks = this.readBufferLength === 0 ? 1 : this.#unreadChunks + 1
    if (this.#unreadChunks > UNREAD_CHUNKS_MAX) throw new Error('the peer sent too many small chunks')
    // Copy the chunk, so that it does not keep the socket's whole read buffer alive.
    this.onData(new Uint8Array(chunk))
  }

  /**
   * Returns credit to the peer for data that has been read. It does so in large steps, because a credit message per
   * chunk would cost as much as the chunk itself.
   */
  #giveCredit(): void {
    const read = this.#received - this.readBufferLength
    if (this.readStatus !== 'readable') return
    const isOverdue = read >= CREDIT_BYTES_MIN && performance.now() - this.#creditGivenMs >= CREDIT_INTERVAL_MS
    if (read < this.#windowBytes / 2 && !isOverdue) return
    this.#creditGivenMs = performance.now()
    this.#received -= read
    this.#muxer.sendCredit(this, read)
  }

  sendPause(): void {
    // Nothing to send: a paused stream returns no credit, so the peer stops when its window is used up.
  }

  sendResume(): void {
    this.#giveCredit()
  }

  sendReset(): void {
    this.#muxer.sendReset(this)
  }

  async sendCloseWrite(): Promise<void> {
    this.#muxer.sendEnd(this)
  }

  async sendCloseRead(): Promise<void> {
    // The protocol has no close-read message. Any further data is simply discarded.
  }
}
