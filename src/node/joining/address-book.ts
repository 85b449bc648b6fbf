import { webSocketAddress } from '../../net/peer-address.ts'
import { canonicalAddress } from '../../p2p/libp2p-host.ts'
import type { Libp2pTransport } from '../../p2p/libp2p-transport.ts'
import type { HintedPeer } from '../../p2p/peer-routes.ts'
import type { Clock, Transport } from '../../protocol/ports.ts'
import type { ReplicaInfo, TimeMs } from '../../protocol/types/index.ts'
import type { NodeConfig } from '../config/index.ts'
import { type Hint, isAnnounced, readHints, writeHints } from './hint-file.ts'

/**
 * Maximum number of addresses remembered per transport key and source. The limit is per source, so that a lying source
 * can only evict its own hints.
 */
const FOUND_PER_KEY_MAX = 2
/**
 * Maximum number of addresses remembered for one peer that announced them itself.
 * @bound addresses. Beyond the limit: The oldest is dropped.
 */
export const ANNOUNCED_MAX = 8
/**
 * Maximum number of discovered peer addresses that a replica remembers.
 * @bound addresses. Beyond the limit: The oldest address from the source that has reported the most is dropped.
 */
export const FOUND_MAX = 200
/**
 * Time for which a discovered peer address is remembered after it last worked.
 * @limit ms. Beyond the limit: It is forgotten, but a voter's only once another of its addresses has worked since.
 */
export const HINT_AGE_MS_MAX = 7 * 86_400_000
/** How long a successful handshake stays valid before the address is checked again, in ms. */
const RECENT_MS = 300_000
/**
 * Time for which a discovered peer address is passed on to other replicas after it last worked.
 * @bound ms. Beyond the limit: It is not passed on until it works again.
 */
export const SHARED_MS_MAX = 900_000

/**
 * Tells the transport where to dial each peer. A peer's regular addresses are its entry in the config's `peers`, or else
 * those in the view. Discovered addresses (hints) are the fallback for either.
 */
export class AddressBook {
  /**
   * The transport to give to the replica. The replica only knows the addresses in the views, so this wrapper adds the
   * configured and discovered ones.
   */
  readonly transport: Transport
  readonly #inner: Libp2pTransport
  readonly #clock: Pick<Clock, 'nowMs'>
  readonly #data: string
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
    this.#data = data
    this.#configured = peers
    this.#found = storedHints(data, clock.nowMs())
    // Hints written by release 0.7.0 have no timestamp. Save the one that `readHints` assigned, or every restart would
    // renew them and they would never expire.
    if (this.#found.length > 0) writeHints(data, this.#found)
    this.transport = {
      start: (handler) => inner.start(handler),
      setPeers: (peers) => this.#update(peers),
      send: (to, traffic, frame) => inner.send(to, traffic, frame),
      ban: (peer, forMs) => inner.ban(peer, forMs),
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
      const addresses = this.#configured?.[info.id] ?? info.addresses
      const found = this.#found.filter(({ peerId, address }) => peerId === info.peerId && !addresses.includes(address))
      return { ...info, addresses, hints: addressesOf(found), announced: addressesOf(found.filter(isAnnounced)) }
    })
  }

  /** All discovered addresses, including those from before the last restart. */
  get found(): readonly Hint[] {
    return this.#found
  }

  /**
   * Returns the addresses of a peer that come from the peer itself, the view or this replica's config. Only these are
   * shared with others. Verified ones come first, because the config or the view may be outdated.
   */
  firstHand({ id, peerId }: ReplicaInfo): readonly string[] {
    const nowMs = this.#clock.nowMs()
    const found = this.#found.filter((it) => it.peerId === peerId && [peerId, it.address].includes(it.source))
    const verified = found.filter(({ provenMs }) => nowMs - provenMs < SHARED_MS_MAX)
    const inView = this.#admitted.find((it) => it.id === id)?.addresses ?? []
    return [...addressesOf(verified), ...(this.#configured?.[id] ?? inView)]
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
    // The peer's own report replaces those of third parties. Otherwise each move would add one hint per voter.
    const covers = (one: Hint, other: Hint): boolean =>
      one.source === other.source || (isAnnounced(one) && other.source !== address)
    if (this.#isNeedless(hint) || known.some((it) => covers(it, hint) && this.#isRecent(it))) return false
    const rest = this.#found.filter((it) => it.address !== address || (it.peerId === peerId && !covers(hint, it)))
    const countMax = isAnnounced(hint) ? ANNOUNCED_MAX : FOUND_PER_KEY_MAX
    const surplus = rest.filter((it) => it.peerId === peerId && it.source === source).slice(countMax - 1)
    this.#keep(withinLimit([hint, ...rest.filter((it) => !surplus.includes(it))], this.#admitted))
    return known.length === 0
  }

  /** Renews the hints that are in use, and drops those that are expired or no longer needed. Called periodically. */
  review(): void {
    if (this.#found.length === 0) return
    const inUse = new Set(this.#inner.connections().map(({ source, dialled }) => `${source.peerId} ${dialled}`))
    const isDue = (hint: Hint): boolean =>
      !this.#isRecent(hint) && inUse.has(`${hint.peerId} ${canonicalAddress(hint.address)}`)
    const nowMs = this.#clock.nowMs()
    const renewed = this.#found.map((hint) => (isDue(hint) ? { ...hint, provenMs: nowMs } : hint))
    const kept = unexpired(renewed, nowMs, (peerId) => this.#dependsOnHints(peerId)).filter(
      (it) => !this.#isNeedless(it),
    )
    if (this.#found.some((hint, i) => hint !== kept[i])) this.#keep(kept)
  }

  /**
   * Returns whether a hint can be dropped because the peer is reachable at its regular address. A hint that equals that
   * address is kept, because it helps to find the peer after the ledger is lost. So is a WebSocket address that the
   * peer announced, because a firewall may block everything else, for another member or after a switch.
   */
  #isNeedless(hint: Hint): boolean {
    const { peerId, address } = hint
    if (isAnnounced(hint) && webSocketAddress(address) !== undefined) return false
    const peer = this.#admitted.find((it) => it.peerId === peerId)
    if (peer === undefined || this.#inner.routeTo(peer.id) !== 'own') return false
    return !(this.#configured?.[peer.id] ?? peer.addresses).includes(address)
  }

  /** Returns whether a key may be that of a peer whose regular address does not work. */
  #dependsOnHints(peerId: string): boolean {
    const peer = this.#admitted.find((it) => it.peerId === peerId)
    return peer === undefined ? this.#admitted.length === 0 : this.#inner.routeTo(peer.id) !== 'own'
  }

  #isRecent({ provenMs }: Hint): boolean {
    return this.#clock.nowMs() - provenMs < RECENT_MS
  }

  #keep(found: readonly Hint[]): void {
    this.#found = found
    this.#update()
    writeHints(this.#data, found)
  }

  #update(admitted = this.#admitted): void {
    this.#admitted = admitted
    this.#inner.setPeers(this.peers)
  }
}

/** Returns the hints in a data folder, newest first. Any of them may belong to a voter, so the last working ones stay. */
export const storedHints = (data: string, nowMs: TimeMs): readonly Hint[] =>
  unexpired(readHints(data, FOUND_MAX, nowMs), nowMs, () => true)

/** Returns when each peer's newest hint last worked. */
function lastWorked(hints: readonly Hint[]): ReadonlyMap<string, TimeMs> {
  const times = new Map<string, TimeMs>()
  for (const { peerId, provenMs } of hints) times.set(peerId, Math.max(provenMs, times.get(peerId) ?? 0))
  return times
}

/** @param isNeeded whether a peer's hints age only while another one of them works */
function unexpired(hints: readonly Hint[], nowMs: TimeMs, isNeeded: (peerId: string) => boolean): readonly Hint[] {
  const times = lastWorked(hints)
  const judgedMs = (peerId: string): TimeMs => (isNeeded(peerId) ? (times.get(peerId) ?? nowMs) : nowMs)
  return hints.filter(({ peerId, provenMs }) => judgedMs(peerId) - provenMs <= HINT_AGE_MS_MAX)
}

const addressesOf = (hints: readonly Hint[]): readonly string[] => [...new Set(hints.map(({ address }) => address))]

function withinLimit(hints: readonly Hint[], peers: readonly ReplicaInfo[]): readonly Hint[] {
  if (hints.length <= FOUND_MAX) return hints
  // Spare each peer's last working address, or the source that reported it could push it out.
  const times = lastWorked(hints)
  const spared = peers.map(({ peerId }) =>
    hints.findLast((it) => it.peerId === peerId && it.provenMs === times.get(peerId)),
  )
  const others = hints.filter((hint) => !spared.includes(hint))
  const counts = new Map<string, number>()
  for (const { source } of others) counts.set(source, (counts.get(source) ?? 0) + 1)
  const most = Math.max(...counts.values())
  const candidates = others.filter(({ source }) => counts.get(source) === most)
  const evicted = candidates.findLast((hint) => !isAnnounced(hint)) ?? candidates.at(-1) ?? hints.at(-1)
  return hints.filter((hint) => hint !== evicted)
}
