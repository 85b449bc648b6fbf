import type { ServerResponse } from 'node:http'
import { AddressQuota } from './address-quota.js'

interface Place {
  readonly address: string
  isReplaceable: boolean
}

/**
 * The places of event streams. A listener never answers, so one that has vanished looks like one that listens. When no
 * place is free, the oldest stream therefore makes room. If its listener still exists, it resumes with its last id.
 */
export class StreamPlaces {
  readonly #quota: AddressQuota
  /** Oldest first. */
  readonly #places = new Map<ServerResponse, Place>()

  constructor(max: number) {
    this.#quota = new AddressQuota(max)
  }

  streams(): Iterable<ServerResponse> {
    return this.#places.keys()
  }

  /** Returns whether the stream got a place. It keeps it until it closes or is replaced. */
  take(stream: ServerResponse, address: string): boolean {
    const isAdmitted = this.#quota.take(address, 1)
    if (!isAdmitted) {
      // An address that has used up its share can only replace its own streams.
      const isOwnOnly = !this.#quota.hasShareLeft(address, 1)
      const [oldest] =
        [...this.#places].find(([, it]) => it.isReplaceable && (!isOwnOnly || it.address === address)) ?? []
      if (oldest === undefined) return false
      this.#release(oldest)
      oldest.destroy()
      return this.take(stream, address)
    }
    this.#places.set(stream, { address, isReplaceable: false })
    stream.once('close', () => this.#release(stream))
    return true
  }

  /** Call it once the listener has an id to resume with. */
  allowReplacing(stream: ServerResponse): void {
    const place = this.#places.get(stream)
    if (place !== undefined) place.isReplaceable = true
  }

  #release(stream: ServerResponse): void {
    const place = this.#places.get(stream)
    if (place !== undefined) this.#quota.release(place.address, 1)
    this.#places.delete(stream)
  }
}
