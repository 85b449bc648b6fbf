import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Libp2pTransport } from '../../p2p/libp2p-transport.js'
import { OWNER_ONLY } from '../../platform/private-files.js'
import type { Transport } from '../../protocol/ports.js'
import type { ReplicaInfo } from '../../protocol/types/index.js'
import { isPeerAddress, type NodeConfig } from '../config/config.js'
import { readBounded, SETUP_FILE_BYTES_MAX } from '../files/bounded-file.js'

/** Addresses that are remembered per transport key, newest first. */
const FOUND_PER_KEY_MAX = 2
/**
 * Discovered peer addresses that a replica remembers.
 * @limit addresses: The oldest is forgotten.
 */
const FOUND_MAX = 200

type Found = readonly [peerId: string, address: string]

/** Decides where the transport dials each peer: at its entry in `peers`, or else wherever it was found and the view says. */
export class AddressBook {
  /** The transport for the replica, which knows only the addresses in the views. */
  readonly transport: Transport
  readonly #inner: Libp2pTransport
  readonly #path: string
  #configured: NodeConfig['peers']
  #admitted: readonly ReplicaInfo[] = []
  /** Newest first. */
  #found: readonly Found[]

  constructor(inner: Libp2pTransport, { data, peers }: Pick<NodeConfig, 'data' | 'peers'>) {
    this.#inner = inner
    this.#path = join(data, 'addresses')
    this.#configured = peers
    this.#found = readFound(this.#path)
    this.transport = {
      start: (handler) => inner.start(handler),
      setPeers: (peers) => this.#update(peers),
      send: (to, traffic, frame) => inner.send(to, traffic, frame),
      bar: (peer, forMs) => inner.bar(peer, forMs),
      connected: () => inner.connected(),
      strangers: () => inner.strangers(),
      addresses: () => inner.addresses(),
      counters: () => inner.counters(),
      stop: () => inner.stop(),
    }
  }

  /** The admitted peers, with the addresses at which they are dialled. */
  get peers(): readonly ReplicaInfo[] {
    return this.#admitted.map((info) => {
      const found = this.#found.filter(([peerId]) => peerId === info.peerId).map(([, address]) => address)
      return { ...info, addresses: this.#configured?.[info.id] ?? [...new Set([...found, ...info.addresses])] }
    })
  }

  /** Every address at which a peer was found, also before the last restart. */
  get found(): readonly string[] {
    return this.#found.map(([, address]) => address)
  }

  configure(peers: NodeConfig['peers']): void {
    if (peers === this.#configured) return
    this.#configured = peers
    this.#update()
  }

  /** Notes that a handshake at an address has proven a transport key. @returns whether that is news */
  note(peerId: string, address: string): boolean {
    if (this.#found.some((found) => found[0] === peerId && found[1] === address)) return false
    const rest = this.#found.filter((found) => found[1] !== address)
    const surplus = rest.filter((found) => found[0] === peerId).slice(FOUND_PER_KEY_MAX - 1)
    this.#found = [[peerId, address] as const, ...rest.filter((found) => !surplus.includes(found))].slice(0, FOUND_MAX)
    this.#update()
    try {
      // A sync would block the event loop, and losing this cache only costs a search.
      writeFileSync(this.#path, this.#found.map((found) => `${found.join(' ')}\n`).join(''), { mode: OWNER_ONLY })
    } catch {
      // The disk may be full. The next start then searches again.
    }
    return true
  }

  #update(admitted = this.#admitted): void {
    this.#admitted = admitted
    this.#inner.setPeers(this.peers)
  }
}

/** The file is only a cache, so whatever cannot be read is skipped. */
function readFound(path: string): readonly Found[] {
  try {
    const lines = readBounded(path, SETUP_FILE_BYTES_MAX).toString().split('\n', FOUND_MAX)
    return lines.flatMap((line): Found[] => {
      const [peerId = '', address] = line.split(' ')
      return isPeerAddress(address) ? [[peerId, address]] : []
    })
  } catch {
    return []
  }
}
