import { isIP, isIPv6, SocketAddress } from 'node:net'
import type { Clock, Logger } from '../protocol/ports.ts'
import type { TransportCounters } from './counters.ts'
import type { TransportLimits } from './limits.ts'

/** Returns the IP addresses of a DNS name, or none. */
export type Resolve = (name: string) => Promise<readonly string[]>

export interface PeerHostsModules {
  /** Receives the IP addresses of all peers whenever they may have changed. */
  readonly onChange: (addresses: ReadonlySet<string>) => void
  readonly resolve: Resolve
  readonly counters: TransportCounters
  readonly logger: Logger
  readonly limits: Pick<TransportLimits, 'dialAddressesMax' | 'resolveIntervalMs'>
  readonly clock: Pick<Clock, 'after'>
}

interface Watch {
  addresses: readonly string[]
  isFailing: boolean
  cancelTimer?: () => void
}

/**
 * Resolves the peers' host names periodically, so that incoming sockets can be recognized by IP address.
 *
 * Invariants:
 * - A name that fails to resolve keeps its last known addresses.
 * - Each peer contributes at most `dialAddressesMax` addresses, because it controls its own DNS records.
 */
export class PeerHosts {
  readonly #modules: PeerHostsModules
  /** IP addresses and names of each peer. */
  #peers: readonly (readonly string[])[] = []
  readonly #watches = new Map<string, Watch>()
  #state: 'new' | 'running' | 'stopped' = 'new'

  constructor(modules: PeerHostsModules) {
    this.#modules = modules
  }

  /** @param peers the IP addresses and names of each peer */
  replace(peers: readonly (readonly string[])[]): void {
    this.#peers = peers.map((hosts) => hosts.slice(0, this.#modules.limits.dialAddressesMax))
    this.#update()
  }

  start(): void {
    if (this.#state === 'new') this.#state = 'running'
    this.#update()
  }

  stop(): void {
    this.#state = 'stopped'
    this.#update()
  }

  /**
   * Starts and stops lookups to match the current peers. Each name is refreshed independently, so a slow one does not
   * delay the others.
   */
  #update(): void {
    const names = this.#state === 'running' ? this.#peers.flat().filter((host) => isIP(host) === 0) : []
    for (const [name, { cancelTimer }] of this.#watches) {
      if (names.includes(name)) continue
      cancelTimer?.()
      this.#watches.delete(name)
    }
    for (const name of names) {
      if (this.#watches.has(name)) continue
      const watch: Watch = { addresses: [], isFailing: false }
      this.#watches.set(name, watch)
      void this.#refresh(name, watch)
    }
    this.#publish()
  }

  async #refresh(name: string, watch: Watch): Promise<void> {
    const { resolve, limits, clock, counters, logger } = this.#modules
    const addresses = await resolve(name)
    if (this.#watches.get(name) !== watch) return
    const isFailing = addresses.length === 0
    if (isFailing) counters.add('lookupFailures')
    else watch.addresses = addresses
    const fields = { host: name, addresses: watch.addresses.join(' ') }
    if (isFailing && !watch.isFailing)
      logger.warn(fields, 'the name of a peer did not resolve; keeping its last known addresses')
    if (!isFailing && watch.isFailing) logger.info(fields, 'the name of a peer resolved again')
    watch.isFailing = isFailing
    this.#publish()
    // Add jitter to spread the lookups out, because each one spawns a process, which takes a few milliseconds.
    const waitMs = (limits.resolveIntervalMs / 2) * (1 + Math.random())
    watch.cancelTimer = clock.after(waitMs, () => void this.#refresh(name, watch))
  }

  #publish(): void {
    const { limits, onChange } = this.#modules
    const addresses = this.#peers.flatMap((hosts) =>
      hosts
        .flatMap((host) => (isIP(host) === 0 ? (this.#watches.get(host)?.addresses ?? []) : [host]))
        .slice(0, limits.dialAddressesMax),
    )
    onChange(new Set(addresses.map(canonicalHost)))
  }
}

/** Returns the canonical form of an IPv6 address. Any other host is returned unchanged. */
export const canonicalHost = (host: string): string =>
  isIPv6(host) ? new SocketAddress({ address: host, family: 'ipv6' }).address : host
