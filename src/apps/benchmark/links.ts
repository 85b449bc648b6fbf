import { type LinkRelay, startLinkRelay, Uplink } from '../../node/cluster/index.ts'

export interface Endpoint {
  readonly address: string
  readonly port: number
  readonly webSocket?: boolean | undefined
}

export const multiaddrOf = ({ address, port, webSocket }: Endpoint): string =>
  `/${address.includes(':') ? 'ip6' : 'ip4'}/${address}/tcp/${port}${webSocket === true ? '/ws' : ''}`

export interface LinksOrder {
  /** The endpoint at which each replica listens for its peers. */
  readonly peers: readonly Endpoint[]
  /** Matrix of one-way delays between sites, in ms. Replica i is at site i modulo the number of sites. */
  readonly delays: readonly (readonly number[])[]
  /** The uplink bandwidth of each voting replica, in Mbit/s. */
  readonly bandwidthMbit?: number | undefined
  /** The replicas that a partition will cut off. */
  readonly cuttable?: readonly number[]
}

/**
 * Emulates network links for one machine's replicas, using relays. A replica sends to other voters on the connections
 * that it dials, so each direction of a link is relayed on the sender's machine and can have its own delay. A link with
 * no delay, bandwidth limit or scheduled partition needs no relay.
 */
export class Links {
  readonly #relays = new Map<string, Promise<LinkRelay>>()
  readonly #cuttable: { readonly from: number; readonly to: number; readonly relay: LinkRelay }[] = []

  /** Returns the address at which a replica reaches each peer. */
  async addressesOf(from: number, order: LinksOrder): Promise<Record<number, string[]>> {
    const { peers, delays, bandwidthMbit, cuttable = [] } = order
    const uplink = bandwidthMbit === undefined || from >= peers.length ? undefined : new Uplink(bandwidthMbit)
    const endpointOf = async (peer: Endpoint, to: number): Promise<Endpoint> => {
      const delayMs = delays[from % delays.length]?.[to % delays.length] ?? 0
      const isCuttable = cuttable.includes(from) || cuttable.includes(to)
      const isShared = uplink === undefined && !isCuttable
      if (from === to || (isShared && delayMs === 0)) return peer
      const key = isShared ? `${to} ${delayMs}` : `${from} to ${to}`
      const starting = this.#relays.get(key) ?? startLinkRelay(peer.port, delayMs, peer.address, uplink)
      this.#relays.set(key, starting)
      const relay = await starting
      if (isCuttable) this.#cuttable.push({ from, to, relay })
      return { ...peer, address: '127.0.0.1', port: relay.port }
    }
    const endpoints = await Promise.all(peers.map(endpointOf))
    return Object.fromEntries(endpoints.map((endpoint, to) => [to, [multiaddrOf(endpoint)]]))
  }

  /** Cuts each group off from all other replicas, and restores the remaining links. */
  partition(groups: readonly (readonly number[])[]): void {
    for (const { from, to, relay } of this.#cuttable) {
      if (groups.some((group) => group.includes(from) !== group.includes(to))) relay.cut()
      else relay.mend()
    }
  }
}
