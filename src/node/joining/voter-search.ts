import { errorMessage } from '../../base/thrown.ts'
import { hasCause } from '../../client/transport/dial-errors.ts'
import { webSocketAddress } from '../../net/peer-address.ts'
import type { Libp2pTransport } from '../../p2p/libp2p-transport.ts'
import { BadAnswer, type ViewSource } from '../../p2p/view-stream.ts'
import { DialError } from '../../p2p/websocket/dial-error.ts'
import type { ReplicaInfo, View } from '../../protocol/types/index.ts'
import { hasObserverId } from '../../protocol/types/observer.ts'
import type { Replica, ReplicaContext, ReplicaModules } from '../../replica/index.ts'
import type { Whereabouts } from '../api/index.ts'
import type { LiveOptions } from '../config/index.ts'
import { HintChecks, type HintModules } from './hint-checks.ts'
import { LinkReader } from './link-reader.ts'
import { SearchPace, type Situation, type Subject } from './search-pace.ts'
import { SourceAccounts } from './source-accounts.ts'
import { sourceAt } from './views-page.ts'

/** Interval at which the config and the connections are checked, in ms. */
const CHECK_MS = 500

const REMEDY =
  'If the voters have moved or were replaced, add the address of a current one to `peers`, or its URL to `observer.forwardTo`, and reload.'

export interface VoterSearchModules
  extends Pick<ReplicaModules, 'clock' | 'counters' | 'ledger' | 'logger'>,
    Pick<HintModules, 'book' | 'createProber'> {
  readonly live: Pick<LiveOptions, 'peers' | 'forwardTo'>
  readonly transport: Libp2pTransport
}

/**
 * The search's components that depend on the replica. They are set up in `start`, because the replica is created after
 * the search.
 */
interface Parts {
  readonly replica: Pick<Replica, 'claimedView' | 'learnView' | 'peerTime'>
  readonly accounts: SourceAccounts
  readonly reader: LinkReader
  readonly hints: HintChecks
}

/**
 * Finds the current voters, starting from any one live address (rule V5). No source is trusted. The voters' transport
 * keys are verified through the view links from the genesis, and an address is used only after authenticating with one
 * of those keys. Searches may overlap, so a stalled source does not delay the others.
 */
export class VoterSearch {
  readonly #context: ReplicaContext
  readonly #modules: VoterSearchModules
  readonly #stopped = new AbortController()
  readonly #pace: SearchPace
  readonly #tasks = new Set<Promise<unknown>>()
  /** Sources whose answer is pending. */
  readonly #asked = new Set<string>()
  /** Why each configured address failed. */
  readonly #reasons = new Map<string, string>()
  #cancel: (() => void) | undefined
  #problem: string | undefined

  constructor(context: ReplicaContext, modules: VoterSearchModules) {
    this.#context = context
    this.#modules = modules
    this.#pace = new SearchPace(modules)
  }

  /** Why this replica cannot reach any voter. Set only after a search has failed. */
  get problem(): string | undefined {
    return this.#problem !== undefined && this.#isCutOff() ? this.#problem : undefined
  }

  /**
   * Returns the addresses to share with other searching replicas. The list starts with one address per voter, in case
   * the receiver truncates it.
   */
  whereabouts(): Whereabouts {
    const { book, transport } = this.#modules
    const lists = this.#newest.replicas.map((voter) => book.firstHand(voter))
    const working = transport.connections().flatMap(({ dialled }) => dialled ?? [])
    const first = lists.flatMap((addresses) => addresses.find((it) => working.includes(it)) ?? addresses[0] ?? [])
    const overTcp = transport.addresses().filter((address) => webSocketAddress(address) === undefined)
    return {
      addresses: [...new Set([...first, ...lists.flat()])],
      peerPorts: [...new Set(overTcp.map((address) => Number(address.split('/')[4])))],
    }
  }

  start(replica: Parts['replica']): void {
    const modules = { ...this.#modules, replica, stopped: this.#stopped.signal }
    const accounts = new SourceAccounts(this.#context, modules)
    const reader = new LinkReader(this.#context, modules)
    this.#watch({ replica, accounts, reader, hints: new HintChecks({ ...modules, accounts, reader }) })
  }

  async stop(): Promise<void> {
    this.#cancel?.()
    this.#stopped.abort()
    await Promise.all(this.#tasks)
  }

  #watch(parts: Parts): void {
    const { book, clock, live } = this.#modules
    this.#cancel = clock.after(CHECK_MS, () => {
      this.#watch(parts)
      book.configure(live.peers)
      book.review()
      if (this.#pace.isDue(this.#situation(parts))) this.#inBackground(this.#search(parts))
    })
  }

  #inBackground(work: Promise<void>): void {
    const task: Promise<unknown> = work
      .catch((error: unknown) => this.#modules.logger.error({ problem: String(error) }, 'the search for voters failed'))
      .finally(() => this.#tasks.delete(task))
    this.#tasks.add(task)
  }

  get #newest(): View {
    return this.#context.views.newest
  }

  #otherVoters(): readonly ReplicaInfo[] {
    return this.#newest.replicas.filter(({ id }) => id !== this.#context.self)
  }

  #isCutOff(): boolean {
    const connected = this.#modules.transport.connected()
    const voters = this.#otherVoters()
    return voters.length > 0 && !voters.some(({ id }) => connected.includes(id))
  }

  /**
   * Returns the voters that are not connected through their regular addresses. This includes voters connected by
   * another route, so that their hints keep being refreshed.
   */
  #missing(): readonly ReplicaInfo[] {
    const { transport } = this.#modules
    return this.#otherVoters().filter(({ id }) => transport.routeTo(id) !== 'own')
  }

  /**
   * Returns whether a peer claims a view that is more than one ahead of the newest view known here. The claim is not
   * trusted, and only triggers a search.
   */
  #seemsOutdated({ replica }: Parts): boolean {
    return replica.claimedView() > this.#newest.id + 1
  }

  #situation(parts: Parts): Situation {
    const { book, live, transport } = this.#modules
    const mistaken = transport.mistaken()
    const states = new Map<Subject, string>([['claimed-view', String(this.#seemsOutdated(parts))]])
    for (const { id } of book.peers.filter((peer) => !hasObserverId(peer)))
      states.set(id, `${transport.routeTo(id)} ${mistaken.includes(id)}`)
    const trusted = JSON.stringify([live.peers, live.forwardTo, this.#newest.id])
    return { trusted, states, isCutOff: this.#isCutOff() }
  }

  async #search(parts: Parts): Promise<void> {
    const { book, counters, live, transport } = this.#modules
    counters.add('search.started')
    this.#askPeers(parts)
    const mistaken = book.peers.filter(({ id }) => transport.mistaken().includes(id))
    // Find out who is listening at these addresses now. A new voter often takes over the address of the one that it
    // replaces.
    for (const { peerId, addresses } of mistaken.filter(({ id }) => live.peers?.[id] === undefined))
      this.#inBackground(parts.hints.check(peerId, this.#undialled(addresses)))
    const found = book.found.filter(({ peerId }) => this.#isCutOff() || mistaken.some((it) => it.peerId === peerId))
    for (const source of new Set(found.map((hint) => hint.source))) {
      const addresses = found.filter((hint) => hint.source === source).map(({ address }) => address)
      this.#inBackground(parts.hints.check(source, this.#undialled(addresses)))
    }
    await Promise.all(this.#configured().map((name) => this.#ask(parts, name, () => this.#readConfigured(parts, name))))
    if (!this.#stopped.signal.aborted) this.#report()
  }

  /** Filters out the addresses that the transport already dials, unless a different key responds there. */
  #undialled(addresses: readonly string[]): readonly string[] {
    const { book, transport } = this.#modules
    const mistaken = transport.mistaken()
    const dialled = book.peers.flatMap((it) => (mistaken.includes(it.id) ? [] : [...it.addresses, ...it.hints]))
    return addresses.filter((address) => !dialled.includes(address))
  }

  #configured(): readonly string[] {
    const { live } = this.#modules
    const others = Object.entries(live.peers ?? {}).filter(([id]) => Number(id) !== this.#context.self)
    return [...new Set([...live.forwardTo, ...this.#undialled(others.flatMap(([, addresses]) => addresses))])]
  }

  #askPeers(parts: Parts): void {
    const { book, transport } = this.#modules
    const connections = transport.connections()
    // Skip observers: they learn their views from the voters, and do not accept connections.
    for (const { id, peerId } of book.peers.filter((peer) => !hasObserverId(peer))) {
      const source = connections.findLast((it) => it.source.peerId === peerId)?.source
      if (source === undefined) continue
      this.#inBackground(this.#ask(parts, peerId, () => parts.reader.read(source, parts.accounts.ofPeer(id))))
    }
  }

  /** Reads from a source, unless its last answer is still pending, and then checks its hints. */
  async #ask(parts: Parts, name: string, read: () => Promise<readonly string[] | undefined>): Promise<void> {
    const { counters, logger } = this.#modules
    if (this.#asked.has(name)) return
    this.#asked.add(name)
    const hints = await read().catch((error: unknown): undefined => {
      counters.add(error instanceof BadAnswer ? 'search.bad-answers' : 'search.unanswered')
      logger.debug({ source: name, problem: String(error) }, 'a request for view links failed')
    })
    this.#asked.delete(name)
    const wanted = this.#worthChecking(hints ?? [])
    if (wanted.length > 0) this.#inBackground(parts.hints.check(name, wanted))
  }

  /**
   * Selects the hints that may tell this replica something new. While all voters answer at their regular addresses,
   * these are only WebSocket addresses, which a member announces before its firewall closes.
   */
  #worthChecking(hints: readonly string[]): readonly string[] {
    const { book, transport } = this.#modules
    const missing = this.#missing()
    const isAnyLost = missing.some(({ id }) => transport.routeTo(id) === undefined)
    // A voter that cannot be found may have taken over the address that another one has left.
    const moved = isAnyLost ? missing.filter(({ id }) => transport.routeTo(id) !== undefined) : []
    const settled = book.peers.filter(({ id }) => !moved.some((it) => it.id === id))
    const regular = new Set(settled.flatMap(({ addresses }) => addresses))
    return hints.filter((it) => !regular.has(it) && (missing.length > 0 || webSocketAddress(it) !== undefined))
  }

  async #readConfigured({ accounts, hints, reader }: Parts, name: string): Promise<readonly string[] | undefined> {
    const prober = this.#modules.createProber()
    let source: ViewSource | undefined
    try {
      source = name.startsWith('/') ? await reader.inTime((signal) => prober.dial(name, signal)) : sourceAt(name)
      const reported = await reader.read(source, accounts.ofAddress(name))
      if (reported !== undefined) this.#reasons.delete(name)
      return reported
    } catch (error) {
      this.#reasons.set(name, `${name}: ${reasonOf(error, source)}.`)
      throw error
    } finally {
      if (source !== undefined) hints.note(source, name, name)
      await prober.close()
    }
  }

  #report(): void {
    const { book, logger } = this.#modules
    const reasons = this.#configured().flatMap((name) => this.#reasons.get(name) ?? [])
    const voters = book.peers.filter(({ id }) => this.#otherVoters().some((voter) => voter.id === id))
    const named = voters.map(({ id, organization }) => `${organization} (replica ${id})`).join(', ')
    const text = [`It reaches no voter of view ${this.#newest.id}: ${named}.`, ...reasons.sort(), REMEDY].join(' ')
    // Report the problem only after several searches, because replicas that start together need a moment to find each
    // other.
    const problem = this.#isCutOff() && this.#pace.hasSettled ? text : this.problem
    if (problem !== undefined && problem !== this.#problem) logger.warn({ problem }, 'cannot join the network')
    this.#problem = problem
  }
}

function reasonOf(error: unknown, source: ViewSource | undefined): string {
  if (error instanceof BadAnswer || error instanceof DialError) return error.message
  if (hasCause(error)) return errorMessage(error)
  if (source === undefined || source.peerId === '') return 'no answer'
  if ((error as Error).name === 'UnsupportedProtocolError') return 'it runs another network'
  return 'it closed the connection, probably because no vote has admitted this replica'
}
