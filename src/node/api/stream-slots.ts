import type { ServerResponse } from 'node:http'
import { AddressQuota } from './address-quota.ts'

interface Slot {
  readonly address: string
  isReplaceable: boolean
}

/**
 * Allocates the limited slots for event streams. Listeners never send anything, so a vanished one looks the same as a
 * live one. When all slots are taken, the oldest eligible stream is therefore evicted (see `allowReplacing`). If its
 * listener is still there, it reconnects with its last event id.
 */
export class StreamSlots {
  readonly #quota: AddressQuota
  /** The open streams, oldest first. */
  readonly #slots = new Map<ServerResponse, Slot>()

  constructor(max: number) {
    this.#quota = new AddressQuota(max)
  }

  streams(): Iterable<ServerResponse> {
    return this.#slots.keys()
  }

  /** Tries to give a stream a slot, which it keeps until it closes or is evicted. Returns whether that succeeded. */
  take(stream: ServerResponse, address: string): boolean {
    const isAdmitted = this.#quota.take(address, 1)
    if (!isAdmitted) {
      // An address that has used up its share can only replace its own streams.
      const isOwnOnly = !this.#quota.hasShareLeft(address, 1)
      const [oldest] =
        [...this.#slots].find(([, it]) => it.isReplaceable && (!isOwnOnly || it.address === address)) ?? []
      if (oldest === undefined) return false
      this.#release(oldest)
      oldest.destroy()
      return this.take(stream, address)
    }
    this.#slots.set(stream, { address, isReplaceable: false })
    stream.once('close', () => this.#release(stream))
    return true
  }

  /** Makes a stream eligible for eviction. Call it once the listener has received an id to resume from. */
  allowReplacing(stream: ServerResponse): void {
    const slot = this.#slots.get(stream)
    if (slot !== undefined) slot.isReplaceable = true
  }

  #release(stream: ServerResponse): void {
    const slot = this.#slots.get(stream)
    if (slot !== undefined) this.#quota.release(slot.address, 1)
    this.#slots.delete(stream)
  }
}
