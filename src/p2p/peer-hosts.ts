import { lookup } from 'node:dns/promises'
import { isIP, isIPv6, SocketAddress } from 'node:net'
import type { Clock } from '../protocol/ports.js'
import type { TransportLimits } from './limits.js'

/** Returns the IP addresses of a DNS name. Rejects if there are none. */
export type Resolve = (name: string) => Promise<readonly string[]>

export interface PeerHostsModules {
  /** Receives the IP addresses of all peers whenever they may have changed. */
  readonly onChange: (addresses: ReadonlySet<string>) => void
  readonly resolve: Resolve
  readonly limits: Pick<TransportLimits, 'dialAddressesMax' | 'resolveIntervalMs'>
  readonly clock: Pick<Clock, 'after'>
}

/** Resolves as the dialler does, so the hosts file applies too. */
export const systemResolve: Resolve = async (name) => (await lookup(name, { all: true })).map(({ address }) => address)

/**
 * Tracks the IP addresses of peers, because an incoming socket has an address and no name. A name that cannot be resolved
 * keeps its last addresses. A peer controls its DNS records, so they count only up to `dialAddressesMax`.
 */
export class PeerHosts {
  readonly #modules: PeerHostsModules
  /** IP addresses and names of each peer. */
  #peers: readonly (readonly string[])[] = []
  readonly #resolved = new Map<string, readonly string[]>()
  #state: 'new' | 'waiting' | 'resolving' | 'stopped' = 'new'
  #cancelTimer: (() => void) | undefined

  constructor(modules: PeerHostsModules) {
    this.#modules = modules
  }

  /** @param peers the IP addresses and names of each peer */
  replace(peers: readonly (readonly string[])[]): void {
    this.#peers = peers.map((hosts) => hosts.slice(0, this.#modules.limits.dialAddressesMax))
    const names = this.#names()
    for (const name of this.#resolved.keys()) if (!names.includes(name)) this.#resolved.delete(name)
    this.#publish()
    if (this.#state === 'waiting') void this.#refresh()
  }

  start(): void {
    if (this.#state === 'new') void this.#refresh()
  }

  stop(): void {
    this.#state = 'stopped'
    this.#cancelTimer?.()
  }

  #names(): readonly string[] {
    return this.#peers.flat().filter((host) => isIP(host) === 0)
  }

  /** Resolves one name at a time, because lookups occupy threads that also write to the disk. */
  async #refresh(): Promise<void> {
    const { resolve, limits, clock } = this.#modules
    this.#cancelTimer?.()
    this.#state = 'resolving'
    const asked = new Set<string>()
    while (this.#state === 'resolving') {
      const name = this.#names().find((candidate) => !asked.has(candidate))
      if (name === undefined) {
        this.#state = 'waiting'
        if (asked.size > 0) this.#cancelTimer = clock.after(limits.resolveIntervalMs, () => void this.#refresh())
        return
      }
      asked.add(name)
      // The connector of the peer reports that it cannot be reached.
      const addresses = await resolve(name).catch(() => undefined)
      if (addresses === undefined || !this.#names().includes(name)) continue
      this.#resolved.set(name, addresses)
      this.#publish()
    }
  }

  #publish(): void {
    const { limits, onChange } = this.#modules
    const addresses = this.#peers.flatMap((hosts) =>
      hosts
        .flatMap((host) => (isIP(host) === 0 ? (this.#resolved.get(host) ?? []) : [host]))
        .slice(0, limits.dialAddressesMax),
    )
    onChange(new Set(addresses.map(canonicalHost)))
  }
}

/** Returns the one spelling of an IPv6 address, and any other host as it is. */
export const canonicalHost = (host: string): string =>
  isIPv6(host) ? new SocketAddress({ address: host, family: 'ipv6' }).address : host
