import { LightClient } from '../../client/light-client.js'
import type { Libp2pTransport } from '../../p2p/libp2p-transport.js'
import { BadAnswer, Prober, type ProberOptions, type ViewSource } from '../../p2p/view-stream.js'
import type { ReplicaInfo } from '../../protocol/types/index.js'
import { hasObserverId } from '../../protocol/types/observer.js'
import { type Replica, type ReplicaContext, type ReplicaModules, viewLinks } from '../../replica/index.js'
import type { Whereabouts } from '../api/modules.js'
import type { LiveOptions } from '../config/live-options.js'
import type { AddressBook } from './address-book.js'
import { readViewsPage, sourceAt } from './views-page.js'

/** Interval at which the config and the connections are checked, and the first pause between searches, ms. */
const CHECK_MS = 500
/** Longest pause between searches, ms. */
const PAUSE_MS_MAX = 30_000
/** The same while no voter is connected. */
const CUT_OFF_PAUSE_MS_MAX = 4_000
/**
 * Timeout per address during voter discovery.
 * @limit ms: It is asked again in the next search.
 */
const ANSWER_MS_MAX = 10_000

const REMEDY =
  'If the voters have moved or were replaced, add the address of a current one to `peers`, or its URL to `observer.forwardTo`, and reload.'

export interface VoterSearchModules extends Pick<ReplicaModules, 'clock' | 'ledger' | 'logger'> {
  readonly book: AddressBook
  readonly live: Pick<LiveOptions, 'peers' | 'forwardTo'>
  readonly transport: Libp2pTransport
  readonly prober: ProberOptions
}

interface Round {
  readonly replica: Pick<Replica, 'learnView' | 'claimedView'>
  readonly prober: Prober
  readonly visited: Set<string>
  /** Why the addresses in the config were of no use. */
  readonly problems: string[]
}

/**
 * Finds the current voters from any one live address (rule V5). No source is trusted: view links prove the voters'
 * transport keys from the genesis, and an address counts only once a handshake there has proven such a key.
 */
export class VoterSearch {
  readonly #context: ReplicaContext
  readonly #modules: VoterSearchModules
  readonly #stopped = new AbortController()
  #light: LightClient
  #round: Promise<void> | undefined
  #cancel: (() => void) | undefined
  /** What the last search started from. A change ends the pause. */
  #situation = ''
  #pauseMs = CHECK_MS
  #dueMs = 0
  #problem: string | undefined

  constructor(context: ReplicaContext, modules: VoterSearchModules) {
    this.#context = context
    this.#modules = modules
    this.#light = new LightClient(context.genesis, context.suite)
  }

  /** Why this replica reaches no voter, once a search has failed. */
  get problem(): string | undefined {
    return this.#problem !== undefined && this.#isCutOff() ? this.#problem : undefined
  }

  /** What this replica tells others that search. Each voter's first address comes first, in case they cut the list. */
  whereabouts(): Whereabouts {
    const { book, transport } = this.#modules
    const lists = book.peers.filter(({ id }) => this.#newest.replicas.some((voter) => voter.id === id))
    const working = transport.connections().flatMap(({ dialled }) => dialled ?? [])
    const first = lists.flatMap(({ addresses }) => addresses.find((it) => working.includes(it)) ?? addresses[0] ?? [])
    return {
      addresses: [...new Set([...first, ...lists.flatMap(({ addresses }) => addresses)])],
      peerPorts: [...new Set(transport.addresses().map((address) => Number(address.split('/')[4])))],
    }
  }

  start(replica: Round['replica']): void {
    const { clock, logger } = this.#modules
    this.#cancel = clock.after(CHECK_MS, () => {
      this.start(replica)
      if (!this.#isDue(replica)) return
      this.#round = this.#search(replica)
        .catch((error: unknown) => logger.error({ problem: String(error) }, 'the search for voters failed'))
        .finally(() => {
          this.#round = undefined
        })
    })
  }

  async stop(): Promise<void> {
    this.#cancel?.()
    this.#stopped.abort()
    await this.#round
  }

  get #newest() {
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

  /** Returns the voters without a working address. One that has connected by itself counts, so that others can be told. */
  #missing(): readonly ReplicaInfo[] {
    const dialled = this.#modules.transport.connections().filter(({ dialled }) => dialled !== undefined)
    return this.#otherVoters().filter(({ peerId }) => !dialled.some(({ source }) => source.peerId === peerId))
  }

  /** Whether a peer claims a view that this replica will not enter in the ordinary way. The claim only prompts a search. */
  #seemsOutdated(replica: Round['replica']): boolean {
    return replica.claimedView() > this.#newest.id + 1
  }

  #isDue(replica: Round['replica']): boolean {
    const { book, clock, live, transport } = this.#modules
    book.configure(live.peers)
    if (this.#round !== undefined) return false
    const missing = this.#missing().map(({ id }) => id)
    const peers = [missing, transport.connected(), transport.mistaken(), this.#seemsOutdated(replica)]
    const situation = JSON.stringify([live.peers, live.forwardTo, peers])
    if (situation !== this.#situation) this.#pauseMs = CHECK_MS
    else if (clock.monotonicMs() < this.#dueMs) return false
    this.#situation = situation
    this.#pauseMs = Math.min(2 * this.#pauseMs, this.#isCutOff() ? CUT_OFF_PAUSE_MS_MAX : PAUSE_MS_MAX)
    this.#dueMs = clock.monotonicMs() + this.#pauseMs
    return true
  }

  async #search(replica: Round['replica']): Promise<void> {
    const { book, live, transport } = this.#modules
    const round: Round = { replica, prober: new Prober(this.#modules.prober), visited: new Set(), problems: [] }
    const connections = this.#missing().length > 0 || this.#seemsOutdated(replica) ? transport.connections() : []
    const sources = new Map(connections.map(({ source }) => [source.peerId, source]))
    // An observer learns of views from the voters, and listens nowhere.
    for (const { peerId } of book.peers.filter(hasObserverId)) sources.delete(peerId)
    const configured = Object.entries(live.peers ?? {}).filter(([id]) => Number(id) !== this.#context.self)
    // A successor often takes over the address of the replica that it replaces.
    const inherited = book.peers.filter(({ id }) => transport.mistaken().includes(id)).flatMap((it) => it.addresses)
    try {
      await Promise.all([
        ...live.forwardTo.map((url) => this.#ask(round, url, async () => sourceAt(url), true)),
        ...configured.flatMap(([, addresses]) => addresses).map((address) => this.#probe(round, address, true)),
        ...[...sources].map(([peerId, source]) => this.#ask(round, peerId, async () => source)),
        ...[...inherited, ...(this.#isCutOff() ? book.found : [])].map((address) => this.#probe(round, address)),
      ])
    } finally {
      await round.prober.close()
    }
    if (!this.#stopped.signal.aborted) this.#report(round.problems.sort())
  }

  /** Asks whoever listens at an address, unless the transport already dials it with the right key. */
  async #probe(round: Round, address: string, isConfigured = false): Promise<void> {
    const { book, transport } = this.#modules
    const dialled = book.peers.filter(({ addresses }) => addresses.includes(address))
    if (dialled.some(({ id }) => !transport.mistaken().includes(id))) return
    await this.#ask(round, address, (signal) => round.prober.dial(address, signal), isConfigured)
  }

  /** Learns the links of a source. Follows its hints only if it is in the config or a peer, so a stranger causes no dials. */
  async #ask(
    round: Round,
    name: string,
    open: (signal: AbortSignal) => Promise<ViewSource>,
    isConfigured = false,
  ): Promise<void> {
    if (round.visited.has(name) || this.#stopped.signal.aborted) return
    round.visited.add(name)
    const { book, logger } = this.#modules
    let source: ViewSource | undefined
    let hints: readonly string[] = []
    try {
      source = await this.#inTime(open)
      hints = await this.#follow(round, source)
    } catch (error) {
      if (isConfigured) round.problems.push(`${name}: ${reasonOf(error, source)}.`)
    }
    const peer = book.peers.find(({ peerId }) => peerId === source?.peerId)
    if (this.#stopped.signal.aborted || (peer === undefined && !isConfigured)) return
    if (peer !== undefined && name.startsWith('/') && book.note(peer.peerId, name))
      logger.info({ peer: peer.id, address: name }, 'found a peer')
    if (this.#missing().length > 0) await Promise.all(hints.map((address) => this.#probe(round, address)))
  }

  /** Reads pages for as long as they prove newer views. @returns the hints of the last page */
  async #follow(round: Round, source: ViewSource): Promise<readonly string[]> {
    const { sha256, views } = this.#context
    this.#followLedger()
    for (;;) {
      const after = this.#light.newestView
      const text = await this.#inTime((signal) => source.ask(after, signal))
      const { links, hints } = readViewsPage(sha256, text, source.host)
      const problem = this.#light.follow(links.filter(({ view }) => view.id > after))
      const { view } = this.#light
      if (view.id > views.newest.id) {
        this.#modules.logger.info({ view: view.id }, 'learned of a newer view')
        round.replica.learnView(view)
      }
      if (problem !== undefined) throw new BadAnswer(`its view links are invalid (${problem})`)
      if (view.id === after || links.length === 0) return hints
    }
  }

  /** Starts from the views in the ledger, which prevail over anything that a source has sent. */
  #followLedger(): void {
    const { genesis, suite, views } = this.#context
    const { id } = views.current.view
    const own = (after: number) => viewLinks(this.#context, this.#modules.ledger, id, after)
    if (this.#light.follow(own(Math.max(0, Math.min(id - 1, this.#light.newestView)))) === undefined) return
    this.#light = new LightClient(genesis, suite)
    this.#light.follow(own(0))
  }

  async #inTime<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const late = new AbortController()
    const cancel = this.#modules.clock.after(ANSWER_MS_MAX, () => late.abort())
    return await work(AbortSignal.any([late.signal, this.#stopped.signal])).finally(cancel)
  }

  #report(problems: readonly string[]): void {
    const { book, logger } = this.#modules
    const voters = book.peers.filter(({ id }) => this.#otherVoters().some((voter) => voter.id === id))
    const named = voters.map(({ id, organization }) => `${organization} (replica ${id})`).join(', ')
    const text = [`It reaches no voter of view ${this.#newest.id}: ${named}.`, ...problems, REMEDY].join(' ')
    // Replicas that start together need a moment to find each other.
    const problem = this.#isCutOff() && this.#pauseMs >= CUT_OFF_PAUSE_MS_MAX ? text : this.problem
    if (problem !== undefined && problem !== this.#problem) logger.warn({ problem }, 'cannot join the network')
    this.#problem = problem
  }
}

function reasonOf(error: unknown, source: ViewSource | undefined): string {
  if (error instanceof BadAnswer) return error.message
  if (source === undefined || source.peerId === '') return 'no answer'
  if ((error as Error).name === 'UnsupportedProtocolError') return 'it runs another network, or a release before 0.7.0'
  return 'it closed the connection, probably because no vote has admitted this replica'
}
