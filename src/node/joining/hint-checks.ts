import { SerialQueue } from '../../base/serial-queue.ts'
import type { Libp2pTransport } from '../../p2p/libp2p-transport.ts'
import type { Prober, ViewSource } from '../../p2p/view-stream.ts'
import type { ReplicaModules } from '../../replica/index.ts'
import type { AddressBook } from './address-book.ts'
import type { LinkReader } from './link-reader.ts'
import type { SourceAccounts } from './source-accounts.ts'

export interface HintModules extends Pick<ReplicaModules, 'logger'> {
  readonly accounts: SourceAccounts
  readonly book: AddressBook
  readonly createProber: () => Pick<Prober, 'dial' | 'close'>
  readonly reader: LinkReader
  readonly stopped: AbortSignal
  readonly transport: Pick<Libp2pTransport, 'mistaken'>
}

/**
 * Verifies the addresses that a source reports, by dialling them to see who is listening. Discovery is not recursive:
 * hints reported by those listeners are ignored.
 */
export class HintChecks {
  readonly #modules: HintModules
  /** Addresses that are being checked. */
  readonly #pending = new Set<string>()
  /**
   * How many hints have been dialled for each source. If a list exceeds the budget, the next search resumes where the
   * last one stopped.
   */
  readonly #dialled = new Map<string, number>()

  constructor(modules: HintModules) {
    this.#modules = modules
  }

  /**
   * Dials the addresses concurrently. Listeners that are not known peers are then asked for view links, one at a time.
   */
  async check(source: string, addresses: readonly string[]): Promise<void> {
    const { accounts, createProber, reader } = this.#modules
    const chosen = this.#affordable(source, this.#unknown(source, addresses))
    const prober = createProber()
    const reads = new SerialQueue()
    const checkOne = async (address: string): Promise<void> => {
      this.#pending.add(address)
      const owner = await reader.inTime((signal) => prober.dial(address, signal)).catch(() => undefined)
      const isPeer = owner !== undefined && this.note(owner, address, source)
      if (owner !== undefined && !isPeer) {
        // The listener is not a known peer, but its view links may prove that it is a voter.
        await reads.run(() => reader.read(owner, accounts.ofHints(source))).catch(() => undefined)
        this.note(owner, address, source)
      }
      this.#pending.delete(address)
    }
    await Promise.all(chosen.map(checkOne)).finally(() => prober.close())
  }

  /**
   * Records the address at which a transport key authenticated, if that key belongs to a known peer.
   * @returns whether it does. Always false once the search has stopped.
   */
  note({ peerId }: Pick<ViewSource, 'peerId'>, address: string, source: string): boolean {
    const { book, logger, stopped } = this.#modules
    const peer = book.peers.find((it) => it.peerId === peerId)
    if (peer === undefined || stopped.aborted) return false
    const isNews = book.note({ peerId, address, source })
    if (isNews) logger.info({ peer: peer.id, address }, 'found a peer')
    return true
  }

  /**
   * Returns the addresses that need a handshake. Recently verified addresses are recorded under this source without
   * being dialled again.
   */
  #unknown(source: string, addresses: readonly string[]): readonly string[] {
    const { book, transport } = this.#modules
    const mistaken = transport.mistaken()
    const keys = book.peers.filter(({ id }) => !mistaken.includes(id)).map(({ peerId }) => peerId)
    const unknown: string[] = []
    for (const address of new Set(addresses)) {
      const recent = book.recentAt(address)
      if (recent !== undefined && keys.includes(recent.peerId)) book.note({ ...recent, source }, recent.provenMs)
      else if (!this.#pending.has(address)) unknown.push(address)
    }
    return unknown
  }

  #affordable(source: string, addresses: readonly string[]): readonly string[] {
    const { accounts, stopped } = this.#modules
    if (addresses.length === 0 || stopped.aborted) return []
    const dialled = this.#dialled.get(source) ?? 0
    const start = dialled % addresses.length
    const chosen: string[] = []
    for (const address of [...addresses.slice(start), ...addresses.slice(0, start)]) {
      const isPaid = accounts.payDial(source)
      if (!isPaid) break
      chosen.push(address)
    }
    this.#dialled.set(source, dialled + chosen.length)
    return chosen
  }
}
