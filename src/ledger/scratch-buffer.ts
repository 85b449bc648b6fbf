import { MIB } from '../base/units.ts'

/** Largest buffer that is kept for reuse, in bytes. A longer write gets its own allocation. */
export const SCRATCH_BYTES_MAX = 4 * MIB

/**
 * A buffer for one write at a time. V8 runs a full garbage collection whenever enough buffers have been allocated, so a
 * fresh one for each write costs far more than filling it.
 */
export class ScratchBuffer {
  #buffer = Buffer.alloc(0)

  /** Returns uninitialized bytes. Nothing may still be reading those of an earlier call. */
  take(length: number): Buffer {
    if (length > SCRATCH_BYTES_MAX) return Buffer.allocUnsafe(length)
    if (length > this.#buffer.length) this.#buffer = Buffer.allocUnsafeSlow(Math.min(2 * length, SCRATCH_BYTES_MAX))
    return this.#buffer.subarray(0, length)
  }
}
