import { randomUUID } from 'node:crypto'
import { sleep } from '../../../platform/timers.ts'
import { newestFinal } from '../archive/archiver.ts'
import { type AskLeader, Leader, type LeaderModules, type LeaderOptions, type Leadership } from '../leader.ts'
import { PASS_MS } from '../pipeline.ts'
import type { Sharing } from '../store/counts.ts'
import { RowArchive } from '../store/row-archive.ts'
import { RequestForwarder } from './forwarding.ts'
import { warnOfLosses } from './losses.ts'
import { noteKeep, warnOfKeep } from './retention.ts'
import { Term } from './term.ts'

/**
 * Maximum number of consecutive heartbeats, one per second, that a gateway with a shared database may miss.
 * @limit heartbeats. Beyond the limit: The other gateways take over its work.
 */
const SILENT_BEATS_MAX = 10
/**
 * Maximum number of consecutive heartbeats during which the leading gateway's requests to the replicas may fail.
 * @bound heartbeats. Beyond the limit: It hands over to another gateway, if there is one, which may be able to reach
 * them.
 */
const FAILING_BEATS_MAX = 30
/** Minimum interval between heartbeats, however short a pass is. */
const BEAT_MS_MIN = 200
/** How many times per pass a gateway polls the database for the other gateways' writes. */
const READS_PER_PASS = 5
/** A database that has not responded for this long is reported as failing. */
const SLOW_MS = 5_000
/** The components that run only on the leader. Every member includes their problems in its own health status. */
const LEADERS_PARTS = ['network', 'archive'] as const

export interface MemberOptions extends LeaderOptions {
  /** Overrides `SILENT_BEATS_MAX`. */
  readonly silentBeats?: number
}

type Modules = LeaderModules & { readonly spillFolder: string }

/**
 * One of the gateways that share a database. It writes heartbeats, removes members that have stopped writing, and
 * becomes the leader if there is none. It detects silent members without comparing clocks between machines. Wrongly
 * declaring the leader dead causes only a delay, because `Term` fences off the old leader.
 */
export class Member implements Leadership {
  readonly #options: MemberOptions
  readonly #modules: Modules
  readonly #signal: AbortSignal
  readonly #id: string
  readonly #passMs: number
  readonly #forwarder: RequestForwarder
  #leading: { readonly term: Term; readonly leader: Leader; readonly running: Promise<unknown> } | undefined
  /** For each member, the version of its last commit, and for how many heartbeats that version has been unchanged. */
  #watched = new Map<string, { readonly version: number; readonly beats: number }>()
  #failingBeats = 0

  constructor(options: MemberOptions, modules: Modules, signal: AbortSignal) {
    this.#options = options
    this.#modules = modules
    this.#signal = signal
    this.#id = modules.store.engine.member ?? ''
    this.#passMs = options.passMs ?? PASS_MS
    this.#forwarder = new RequestForwarder(modules, this.#passMs / READS_PER_PASS, signal)
    signal.addEventListener('abort', () => this.#leading?.term.end())
  }

  get hasCaughtUp(): boolean {
    return (this.#leading?.leader ?? this.#modules.store.counts.sharing.report).hasCaughtUp
  }

  readonly ask: AskLeader = (name, ...args) => {
    if (this.#leading === undefined) return this.#forwarder.ask(name, ...args)
    const { leader, term } = this.#leading
    return leader.ask(name, ...args).catch(async (error: unknown) => {
      // The error may be misleading if this gateway has lost the leadership. Test for that with an empty write. If the
      // leadership is lost, the write throws instead, with an error that tells the sender to retry.
      await term.update(() => undefined)
      throw error
    })
  }

  async run(): Promise<void> {
    const { store, health } = this.#modules
    const signal = this.#signal
    const beatMs = Math.max(this.#passMs, BEAT_MS_MIN)
    const slow = `PostgreSQL has not responded for ${SLOW_MS / 1_000} s; it may be waiting for a lock or for its standby`
    const pollMs = this.#passMs / READS_PER_PASS
    let beatDueMs = 0
    while (!signal.aborted) {
      const timer = setTimeout(() => health.report('database', slow), SLOW_MS)
      try {
        if (performance.now() < beatDueMs) {
          await store.currentCounts()
        } else {
          await this.#beat()
          health.clear('database')
          // Subtract half a poll interval, so that the next heartbeat falls on the poll nearest to its due time.
          beatDueMs = performance.now() + beatMs - pollMs / 2
        }
        if (this.#leading !== undefined) this.#forwarder.serve(this.#leading.leader, this.#leading.term)
      } catch (error) {
        if (!signal.aborted) health.report('database', error)
        await sleep(beatMs, signal)
      }
      clearTimeout(timer)
      await sleep(pollMs, signal)
    }
    await this.#leading?.running
  }

  async #beat(): Promise<void> {
    const { store, health, totals, archive, logger } = this.#modules
    this.#failingBeats = this.#leading !== undefined && health.problems.has('network') ? this.#failingBeats + 1 : 0
    const token = randomUUID()
    const sharing = await store.update(({ counts }) => this.#applyBeat(counts.sharing, token))
    const before = this.#watched
    this.#watched = new Map()
    for (const [member, version] of Object.entries(sharing.members)) {
      const last = before.get(member)
      this.#watched.set(member, { version, beats: last?.version === version ? last.beats + 1 : 1 })
    }
    const members = [...this.#watched.keys()].join(' ')
    if (members !== [...before.keys()].join(' '))
      logger.info({ member: this.#id, members }, 'the set of gateways changed')
    if (sharing.leader?.token === token) this.#lead(new Term(store.engine, token))
    else if (sharing.leader?.member !== this.#id) this.#leading?.term.end()
    warnOfLosses(sharing, health)
    warnOfKeep(sharing, health)
    if (this.#leading !== undefined) return
    for (const part of LEADERS_PARTS) {
      if (sharing.report[part] === undefined) health.clear(part)
      else health.report(part, sharing.report[part])
    }
    totals.closing = await newestFinal(archive)
  }

  /**
   * Applies one heartbeat to the shared state: removes silent members, publishes this member's state, and takes or
   * hands over the leadership.
   * @param token the first token of the new term, used if this member becomes the leader
   */
  #applyBeat(sharing: Sharing, token: string): Sharing {
    const { inbox, health } = this.#modules
    const id = this.#id
    const { silentBeats = SILENT_BEATS_MAX } = this.#options
    for (const [member, { version, beats }] of this.#watched) {
      if (beats >= silentBeats && sharing.members[member] === version) remove(sharing, member)
    }
    const hasWritten = ([member, { version }]: [string, { readonly version: number }]): boolean =>
      (sharing.members[member] ?? version) > version
    const running = [...this.#watched].filter(hasWritten).map(([member]) => member)
    noteKeep(sharing, id, this.#options.keepMs ?? 0, running)
    this.#forwarder.deleteAbandoned(sharing)
    if (inbox.waitingFiles === undefined) delete sharing.piles[id]
    else sharing.piles[id] = inbox.waitingFiles.sinceMs
    if (sharing.leader === null || (sharing.leader.member === id && this.#leading === undefined)) {
      sharing.leader = { member: id, token }
    } else if (sharing.leader.member === id) {
      const [network, archive] = LEADERS_PARTS.map((part) => health.problems.get(part))
      sharing.report = { hasCaughtUp: this.hasCaughtUp, network, archive }
      const members = Object.keys(sharing.members)
      const next = members[(members.indexOf(id) + 1) % members.length] ?? id
      if (this.#failingBeats >= FAILING_BEATS_MAX && next !== id) sharing.leader = { member: next, token: '' }
    }
    return sharing
  }

  #lead(term: Term): void {
    const { logger, health, spillFolder } = this.#modules
    this.#leading?.term.end()
    if (this.#signal.aborted) return
    const modules = { ...this.#modules, store: term, archive: new RowArchive(term, spillFolder) }
    const leader = new Leader(this.#options, modules, term.signal)
    logger.info({ member: this.#id }, 'became the leader')
    this.#leading = { term, leader, running: leader.run() }
    term.signal.addEventListener('abort', () => {
      if (this.#signal.aborted) return
      logger.warn({ member: this.#id }, 'stepped down as leader')
      health.withdraw('not-deleting')
      this.#leading = undefined
    })
  }

  /** Removes this member, so that the others take over immediately. If that fails, they do so after a timeout. */
  async leave(): Promise<void> {
    await this.#modules.store.update(({ counts }) => remove(counts.sharing, this.#id)).catch(() => undefined)
  }
}

function remove(sharing: Sharing, member: string): void {
  delete sharing.members[member]
  delete sharing.piles[member]
  delete sharing.keeps?.[member]
  if (sharing.leader?.member === member) sharing.leader = null
  if (Object.keys(sharing.members).length === 0) sharing.report = { hasCaughtUp: false }
}
