import { join } from 'node:path'
import type { Libp2pTransport } from '../../p2p/libp2p-transport.js'
import type { HintedPeer } from '../../p2p/peer-routes.js'
import type { Clock, Transport } from '../../protocol/ports.js'
import type { ReplicaInfo, TimeMs } from '../../protocol/types/index.js'
import type { NodeConfig } from '../config/config.js'
import { type Hint, readHints, writeHints } from './hint-file.js'

/**
 * Maximum number of addresses remembered per transport key and source. The limit is per source, so that a lying source
 * can only evict its own hints.
 */
const FOUND_PER_KEY_MAX = 2
/**
 * Maximum number of discovered peer addresses that a replica remembers.
 * @limit addresses. Beyond the limit: The oldest address from the source that has reported the most is dropped.
 */
export const FOUND_MAX = 200
/**
 * Time for which a discovered peer address is remembered after it last worked.
 * @limit ms. Beyond the limit: It is forgotten.
 */
export const HINT_AGE_MS_MAX = 7 * 86_400_000
/** How long a successful handshake stays valid before the address is checked again, in ms. */
const RECENT_MS = 300_000

/**
 * Tells the transport where to dial each peer. An entry in the config's `peers` takes precedence. Otherwise it uses the
 * addresses in the view, with discovered addresses (hints) as a fallback.
 */
export class AddressBook {
  /**
   * The transport to give to the replica. The replica only knows the addresses in the views, so this wrapper adds the
   * configured and discovered ones.
   */
  readonly transport: Transport
  readonly #inner: Libp2pTransport
  readonly #clock: Pick<Clock, 'nowMs'>
  readonly #path: string
  #configured: NodeConfig['peers']
  #admitted: readonly ReplicaInfo[] = []
  /** The discovered addresses, newest first. */
  #found: readonly Hint[]

  constructor(
    inner: Libp2pTransport,
    { data, peers }: Pick<NodeConfig, 'data' | 'peers'>,
    clock: Pick<Clock, 'nowMs'>,
  ) {
    this.#clock = clock
    this.#inner = inner
    this.#path = join(data, 'addresses')
    this.#configured = peers
    this.#found = readHints(this.#path, FOUND_MAX, clock.nowMs()).filter((hint) => !this.#isExpired(hint))
    // Hints written by release 0.7.0 have no timestamp. Save the one that `readHints` assigned, or every restart would
    // renew them and they would never expire.
    if (this.#found.length > 0) writeHints(this.#path, this.#found)
    this.transport = {
      start: (handler) => inner.start(handler),
      setPeers: (peers) => this.#update(peers),
      send: (to, traffic, frame) => inner.send(to, traffic, frame),
      bar: (peer, forMs) => inner.bar(peer, forMs),
      arrivingBytes: (peer) => inner.arrivingBytes?.(peer) ?? 0,
      connected: () => inner.connected(),
      strangers: () => inner.strangers(),
      addresses: () => inner.addresses(),
      counters: () => inner.counters(),
      stop: () => inner.stop(),
    }
  }

  /** The admitted peers, with the addresses at which they are dialled. */
  get peers(): readonly Required<HintedPeer>[] {
    return this.#admitted.map((info) => {
      const configured = this.#configured?.[info.id]
      if (configured !== undefined) return { ...info, addresses: configured, hints: [] }
      const found = this.#found.filter(({ peerId }) => peerId === info.peerId).map(({ address }) => address)
      return { ...info, hints: [...new Set(found)].filter((address) => !info.addresses.includes(address)) }
    })
  }

  /** All discovered addresses, including those from before the last restart. */
  get found(): readonly Hint[] {
    return this.#found
  }

  /**
   * Returns the addresses of a peer that come from the peer itself, the view or this replica's config. Only these are
   * shared with others.
   */
  firstHand({ id, peerId }: ReplicaInfo): readonly string[] {
    const found = this.#found.filter((it) => it.peerId === peerId && [peerId, it.address].includes(it.source))
    const inView = this.#admitted.find((it) => it.id === id)?.addresses ?? []
    return this.#configured?.[id] ?? [...found.map(({ address }) => address), ...inView]
  }

  recentAt(address: string): Hint | undefined {
    return this.#found.find((hint) => hint.address === address && this.#isRecent(hint))
  }

  configure(peers: NodeConfig['peers']): void {
    if (peers === this.#configured) return
    this.#configured = peers
    this.#update()
  }

  /**
   * Records that a handshake at an address proved a transport key.
   * @returns whether a new address was added for the peer
   */
  note({ peerId, address, source }: Omit<Hint, 'provenMs'>, provenMs: TimeMs = this.#clock.nowMs()): boolean {
    const hint = { peerId, address, source, provenMs }
    const known = this.#found.filter((it) => it.peerId === peerId && it.address === address)
    if (this.#isNeedless(hint) || known.some((it) => it.source === source && this.#isRecent(it))) return false
    const rest = this.#found.filter((it) => it.address !== address || (it.peerId === peerId && it.source !== source))
    const surplus = rest.filter((it) => it.peerId === peerId && it.source === source).slice(FOUND_PER_KEY_MAX - 1)
    this.#keep(withinLimit([hint, ...rest.filter((it) => !surplus.includes(it))]))
    return known.length === 0
  }

  /** Renews the hints that are in use, and drops those that are expired or no longer needed. Called periodically. */
  review(): void {
    if (this.#found.length === 0) return
    const inUse = new Set(this.#inner.connections().map(({ source, dialled }) => `${source.peerId} ${dialled}`))
    const isDue = (hint: Hint): boolean => !this.#isRecent(hint) && inUse.has(`${hint.peerId} ${hint.address}`)
    const kept = this.#found
      .map((hint) => (isDue(hint) ? { ...hint, provenMs: this.#clock.nowMs() } : hint))
      .filter((hint) => !this.#isExpired(hint) && !this.#isNeedless(hint))
    if (this.#found.some((hint, i) => hint !== kept[i])) this.#keep(kept)
  }

  /**
   * Returns whether a hint can be dropped because the peer is reachable at its regular address. A hint that equals that
   * address is kept, because it helps to find the peer after the ledger is lost.
   */
  #isNeedless({ peerId, address }: Hint): boolean {
    const peer = this.#admitted.find((it) => it.peerId === peerId)
    if (peer === undefined || this.#inner.routeTo(peer.id) !== 'own') return false
    return !(this.#configured?.[peer.id] ?? peer.addresses).includes(address)
  }

  #isRecent({ provenMs }: Hint): boolean {
    return this.#clock.nowMs() - provenMs < RECENT_MS
  }

  #isExpired({ provenMs }: Hint): boolean {
    return this.#clock.nowMs() - provenMs > HINT_AGE_MS_MAX
  }

  #keep(found: readonly Hint[]): void {
    this.#found = found
    this.#update()
    writeHints(this.#path, found)
  }

  #update(admitted = this.#admitted): void {
    this.#admitted = admitted
    this.#inner.setPeers(this.peers)
  }
}

function withinLimit(hints: readonly Hint[]): readonly Hint[] {
  if (hints.length <= FOUND_MAX) return hints
  const counts = new Map<string, number>()
  for (const { source } of hints) counts.set(source, (counts.get(source) ?? 0) + 1)
  const most = Math.max(...counts.values())
  const evicted = hints.findLast(({ source }) => counts.get(source) === most)
  return hints.filter((hint) => hint !== evicted)
}
