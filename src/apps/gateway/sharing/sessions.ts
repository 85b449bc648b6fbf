import { sleep } from '../../../platform/timers.ts'
import { isSameJson } from '../../../protocol/codec/same-json.ts'
import { derivedId } from '../inputs/client-id.ts'
import type { Input, InputModules } from '../inputs/input.ts'
import type { Sharing } from '../store/counts.ts'

export interface SharedSessionOptions {
  /** The client id that the operator chose for this gateway. */
  readonly given: string | undefined
  readonly broker: string
  /** The network, organization and topic filters, from which the default client ids are derived. */
  readonly purpose: readonly string[]
  readonly passMs: number
}

type Connection = Input & { readonly isSubscribed: boolean }

/**
 * Assigns broker sessions to the gateways that share a database. A broker keeps queueing a share of the messages for a
 * dead gateway's session, so another gateway with the same broker and topics takes that session over until a
 * replacement starts.
 */
export class SharedSessions implements Input {
  readonly #options: SharedSessionOptions
  readonly #modules: InputModules
  readonly #connect: (clientId: string) => Connection
  readonly #purpose: string
  readonly #connections = new Map<string, Connection>()
  readonly #stop = new AbortController()

  constructor(options: SharedSessionOptions, modules: InputModules, connect: (clientId: string) => Connection) {
    this.#options = options
    this.#modules = modules
    this.#connect = connect
    this.#purpose = derivedId([options.broker, ...options.purpose], 0)
    void this.#run()
  }

  get isSubscribed(): boolean {
    return this.#connections.size > 0 && [...this.#connections.values()].every((it) => it.isSubscribed)
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop
    while (!signal.aborted) {
      // A failure of the database needs no report here, because the heartbeat reports it.
      await this.#adjust().catch(() => undefined)
      await sleep(this.#options.passMs / 4, signal)
    }
  }

  async #adjust(): Promise<void> {
    const { store, health, logger } = this.#modules
    const { member = '' } = store.engine
    const wanted = structuredClone(store.counts.sharing)
    if (wanted.members[member] === undefined) return
    // Run the claim on a copy of the state first, to find out whether a write is needed.
    this.#claim(wanted, member)
    if (!isSameJson(wanted.sessions, store.counts.sharing.sessions)) {
      const orphaned = await store.update(({ counts }) => this.#claim(counts.sharing, member))
      const text = `no gateway has the broker and the topics of ${orphaned.join(', ')}, so that queue is not being consumed`
      if (orphaned.length > 0) health.warn('client-id', text)
    }
    if (this.#stop.signal.aborted) return
    for (const [clientId, session] of Object.entries(store.counts.sharing.sessions)) {
      if (this.#connections.has(clientId) || !this.#isHeld(clientId)) continue
      if (!session.isOwn) logger.warn({ clientId }, 'took over the session of a gateway that is gone')
      this.#connections.set(clientId, this.#connect(clientId))
    }
    for (const [clientId, connection] of this.#connections) {
      if (this.#isHeld(clientId)) continue
      this.#connections.delete(clientId)
      connection.close().catch(() => undefined)
    }
    if (this.isSubscribed) health.clear('mqtt')
  }

  /**
   * Returns whether this gateway serves a session. If two gateways were given the same client id, both serve it, and
   * both report the conflict.
   */
  #isHeld(clientId: string): boolean {
    const { counts, engine } = this.#modules.store
    return clientId === this.#options.given || counts.sharing.sessions[clientId]?.member === engine.member
  }

  /**
   * Claims one session as the member's own, and takes over the matching sessions that no gateway serves. Also deletes a
   * session if no gateway serves any session with the same broker and topics.
   * @returns the client ids of the deleted sessions
   */
  #claim({ sessions, members }: Sharing, member: string): readonly string[] {
    const purpose = this.#purpose
    const isServed = (id: string): boolean => members[sessions[id]?.member ?? ''] !== undefined
    /** A new gateway may claim a session that another gateway has only taken over temporarily. */
    const isFree = (id: string): boolean => !isServed(id) || sessions[id]?.isOwn !== true
    const fitting = Object.keys(sessions).filter((id) => sessions[id]?.purpose === purpose)
    let own =
      this.#options.given ??
      fitting.find((id) => sessions[id]?.member === member && !isFree(id)) ??
      fitting.find(isFree)
    for (let attempt = 0; own === undefined; attempt++) {
      const id = derivedId(this.#options.purpose, attempt)
      if (!isServed(id)) own = id
    }
    if (isFree(own)) sessions[own] = { purpose, member, isOwn: true }
    for (const id of fitting) if (!isServed(id)) sessions[id] = { purpose, member, isOwn: false }
    const ids = Object.keys(sessions)
    const servedPurposes = new Set(ids.filter(isServed).map((id) => sessions[id]?.purpose))
    const orphaned = ids.filter((id) => !servedPurposes.has(sessions[id]?.purpose))
    for (const id of orphaned) delete sessions[id]
    return orphaned
  }

  async close(): Promise<void> {
    this.#stop.abort()
    await Promise.all([...this.#connections.values()].map((it) => it.close()))
  }
}
