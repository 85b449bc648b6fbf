import { parsePeerAddress } from '../../net/peer-address.ts'
import type { Libp2pTransport } from '../../p2p/libp2p-transport.ts'
import { DEFAULT_LIMITS } from '../../p2p/limits.ts'
import { certificateExpiryMs } from '../../p2p/websocket/dial.ts'
import type { Clock } from '../../protocol/ports.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'
import type { LinkCertificate } from '../api/index.ts'
import type { AddressBook } from './address-book.ts'

/** Interval at which the list of addresses is refreshed, in ms. */
const CHECK_MS = 2_000
/** Interval at which a certificate is read again, in ms. An open link would never show a renewal. */
const READ_INTERVAL_MS = 600_000
/** Delay before retrying an address that did not answer, in ms. */
const RETRY_MS = 60_000

interface WatchModules {
  readonly book: Pick<AddressBook, 'peers'>
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly transport: Pick<Libp2pTransport, 'routeTo'>
}

interface Reading {
  expiryMs?: number | undefined
  dueMs: number
}

/**
 * Tracks when the certificates at the members' `wss` addresses expire. They belong to reverse proxies, so even this
 * replica's own can only be read by connecting. Addresses that only a third party has reported are never dialled.
 */
export class LinkCertificates {
  readonly #self: ReplicaId
  readonly #modules: WatchModules
  readonly #readings = new Map<string, Reading>()
  readonly #stopped = new AbortController()
  #cancel: (() => void) | undefined

  constructor(self: ReplicaId, modules: WatchModules) {
    this.#self = self
    this.#modules = modules
  }

  /** Returns the certificates at the addresses that answered the last attempt. */
  list(): readonly LinkCertificate[] {
    return this.#watched().flatMap((link) => {
      const expiryMs = this.#readings.get(link.address)?.expiryMs
      return expiryMs === undefined ? [] : { ...link, expiryMs }
    })
  }

  start(): void {
    this.#cancel = this.#modules.clock.after(CHECK_MS, () => this.start())
    const addresses = new Set(this.#watched().map(({ address }) => address))
    for (const address of this.#readings.keys()) if (!addresses.has(address)) this.#readings.delete(address)
    for (const address of addresses) void this.#readIfDue(address)
  }

  stop(): void {
    this.#cancel?.()
    this.#stopped.abort()
  }

  #watched(): readonly Omit<LinkCertificate, 'expiryMs'>[] {
    const { book, transport } = this.#modules
    return book.peers.flatMap(({ id, organization, addresses, announced }) => {
      const hasMoved = announced.length > 0 && transport.routeTo(id) !== 'own'
      return [...announced, ...(hasMoved ? [] : addresses.slice(0, DEFAULT_LIMITS.dialAddressesMax))]
        .filter((address) => parsePeerAddress(address)?.scheme === 'wss')
        .map((address) => ({ organization, address, isOwn: id === this.#self }))
    })
  }

  async #readIfDue(address: string): Promise<void> {
    const { clock } = this.#modules
    const parsed = parsePeerAddress(address)
    const reading = this.#readings.get(address) ?? { dueMs: 0 }
    if (parsed === undefined || clock.monotonicMs() < reading.dueMs) return
    this.#readings.set(address, reading)
    reading.dueMs = Number.POSITIVE_INFINITY
    reading.expiryMs = await certificateExpiryMs(parsed, this.#stopped.signal)
    reading.dueMs = clock.monotonicMs() + (reading.expiryMs === undefined ? RETRY_MS : READ_INTERVAL_MS)
  }
}
