import { setTimeout as sleep } from 'node:timers/promises'
import { pause } from '../pause.js'
import type { ClientId } from './client-id.js'
import type { InputModules } from './input.js'
import { bare, filtersMatching, type Topics } from './topics.js'

export const SESSION_NEVER_EXPIRES = 0xffff_ffff
/** Reason code of a DISCONNECT in MQTT 5. */
const SESSION_TAKEN_OVER = 0x8e
/** After so many short connections in a row, the gateway concludes that another client has the same id. */
const SHORT_CONNECTIONS = 3
/** A connection is short if it ends within so many pauses. The other client reconnects after one. */
const SHORT_PAUSES = 5
/** Filters in one UNSUBSCRIBE. AWS IoT Core takes no more. */
const FILTERS_PER_REQUEST = 8

/** What a session needs of the client of MQTT. */
interface Subscriber {
  readonly options: { clientId?: string }
  subscribeAsync(filter: string, options: { readonly qos: 1 }): Promise<readonly { readonly qos: number }[]>
  unsubscribeAsync(filters: string[]): Promise<unknown>
}

/** What the broker says when it accepts a connection. */
interface Connack {
  readonly sessionPresent: boolean
  readonly properties?: { readonly sessionExpiryInterval?: number }
}

export interface SessionOptions {
  readonly topics: Topics
  readonly clientId: ClientId
  /** Pause before the next attempt to connect or to subscribe, ms. */
  readonly pauseMs: number
}

/** Keeps the session at the broker subscribed to the topics and to no others, and reports what endangers its queue. */
export class Session {
  readonly #client: Subscriber
  readonly #options: SessionOptions
  readonly #modules: InputModules
  /** Present while the broker has accepted a connection. */
  #connection: { readonly sinceMs: number; readonly end: AbortController } | undefined
  #isSubscribed = false
  /** A broker may refuse a subscription by closing the connection, which another id would not change. */
  #wasSubscribed = false
  #shortConnections = 0
  /** Monotonic time of the last search for unknown subscriptions. */
  #searchedMs: number | undefined
  /** The gateway has resumed a session that it had not noted, and has not searched its subscriptions yet. */
  #isInherited = false
  /** Noted filters that were unsubscribed, without their prefix. The queue may still have their messages. */
  readonly #ended = new Set<string>()

  constructor(client: Subscriber, options: SessionOptions, modules: InputModules) {
    this.#client = client
    this.#options = options
    this.#modules = modules
  }

  get isSubscribed(): boolean {
    return this.#isSubscribed
  }

  connected(connack: Connack): void {
    const end = new AbortController()
    this.#connection = { sinceMs: performance.now(), end }
    this.#options.clientId.connected()
    void this.#maintain(connack, end.signal)
  }

  /** Ends the work on the connection. */
  end(): void {
    this.#isSubscribed = false
    this.#connection?.end.abort()
    this.#connection = undefined
  }

  async #maintain(connack: Connack, signal: AbortSignal): Promise<void> {
    const { health } = this.#modules
    const { pauseMs } = this.#options
    const missing = new Set(this.#options.topics.filters)
    let isExamined = false
    while (!signal.aborted) {
      try {
        if (!isExamined) await this.#examine(connack)
        isExamined = true
        await this.#adjust(connack, missing, signal)
        this.#wasSubscribed = true
        // After a conflict, a connection counts only once it has lasted. Otherwise two gateways with one id would each
        // look healthy half of the time.
        if (this.#shortConnections >= SHORT_CONNECTIONS) await sleep(SHORT_PAUSES * pauseMs, undefined, { signal })
        this.#isSubscribed = true
        health.clear('mqtt')
        return
      } catch (error) {
        if (!signal.aborted) health.report('mqtt', error)
        await pause(pauseMs, signal)
      }
    }
  }

  /** Reports what the broker says of the session. */
  async #examine({ sessionPresent, properties }: Connack): Promise<void> {
    const { store, health, logger } = this.#modules
    const { clientId } = this.#options
    const id = clientId.value
    const known = (await store.get(clientId.noteKey))?.clientId
    logger.info({ clientId: id, resumed: sessionPresent }, 'connected to the broker')
    if (known !== undefined && known !== id && !clientId.isProvisional) {
      health.warn('client-id', `the client id is now ${id}, so nobody takes the queue of the session ${known}`)
    }
    const expectsSession = known === undefined ? clientId.mayHaveHadSession : known === id
    if (expectsSession && !sessionPresent) {
      const when = new Date().toISOString()
      const unless = known === undefined ? ', unless the gateway never used this broker' : ''
      health.warn('session-lost', `at ${when} the broker had lost the session ${id} with its queue${unless}`)
    }
    const seconds = properties?.sessionExpiryInterval ?? SESSION_NEVER_EXPIRES
    if (seconds === SESSION_NEVER_EXPIRES) {
      health.withdraw('session-expires')
    } else {
      health.warn('session-expires', `the broker drops the session and its queue ${seconds} s after a connection ends`)
    }
  }

  /**
   * Subscribes first and only then ends old subscriptions, so that no message is lost between. The store lists every
   * filter that the session may have.
   * @param missing loses each filter that the broker grants
   */
  async #adjust({ sessionPresent }: Connack, missing: Set<string>, signal: AbortSignal): Promise<void> {
    const { store, logger } = this.#modules
    const { topics, clientId } = this.#options
    const note = async (filters: readonly string[]): Promise<void> => {
      await store.update((change) => change.put(clientId.noteKey, { clientId: clientId.value, filters }))
      signal.throwIfAborted()
    }
    const known = await store.get(clientId.noteKey)
    const earlier = sessionPresent ? [...(known?.filters ?? [])] : []
    if (sessionPresent && known?.clientId !== clientId.value) {
      this.#isInherited = true
      // The unknown session may subscribe to the same topics without the prefix of a shared subscription.
      earlier.push(...topics.unshared)
    }
    const old = [...new Set(earlier)].filter((filter) => !topics.filters.includes(filter))
    await note([...topics.filters, ...old])
    await this.#subscribe(missing, signal)
    if (old.length === 0) return
    await this.#unsubscribe(old, missing, signal)
    for (const filter of old) this.#ended.add(bare(filter))
    await note(topics.filters)
    logger.info({ filters: old.join(' ') }, 'ended the subscriptions of an earlier start')
  }

  async #subscribe(missing: Set<string>, signal: AbortSignal): Promise<void> {
    const refusals: string[] = []
    for (const filter of missing) {
      const refusal = await this.#client.subscribeAsync(filter, { qos: 1 }).then(
        ([granted]) => (granted?.qos === 1 ? undefined : 'it grants only QoS 0'),
        (error: Error) => error.message,
      )
      signal.throwIfAborted()
      if (refusal === undefined) missing.delete(filter)
      else refusals.push(`${filter} (${refusal})`)
    }
    if (missing.size > 0) throw new Error(`the broker does not grant QoS 1 for ${refusals.join(', ')}`)
  }

  /**
   * Ends subscriptions. EMQX up to 5.3 ignores the prefix of a shared subscription, and so also ends the equivalent
   * filters of this gateway. These are therefore subscribed again.
   */
  async #unsubscribe(filters: readonly string[], missing: Set<string>, signal: AbortSignal): Promise<void> {
    for (let at = 0; at < filters.length; at += FILTERS_PER_REQUEST) {
      const request = filters.slice(at, at + FILTERS_PER_REQUEST)
      await this.#client.unsubscribeAsync(request)
      signal.throwIfAborted()
      for (const filter of this.#options.topics.equivalentsOf(request)) missing.add(filter)
      await this.#subscribe(missing, signal)
    }
  }

  /**
   * Ends unknown subscriptions that may have brought a message. MQTT cannot list the subscriptions of a session, so the
   * gateway unsubscribes from every filter that matches the topic. It does so if no known filter explains the message. In an
   * inherited session it also does so once for a wanted topic, because an old filter would duplicate a shared subscription.
   */
  received(topic: string): void {
    const { topics, clientId, pauseMs } = this.#options
    const signal = this.#connection?.end.signal
    if (signal === undefined || !this.#isSubscribed || clientId.isProvisional) return
    const isWanted = topics.matches(topic)
    if (isWanted && !(this.#isInherited && topics.unshared.length > 0)) return
    const nowMs = performance.now()
    if (nowMs - (this.#searchedMs ?? -pauseMs) < pauseMs) return
    this.#searchedMs = nowMs
    const matching = filtersMatching(topic)
    if (isWanted) this.#isInherited = false
    else this.#modules.health.warn('old-topic', `an earlier subscription brought a message on ${topic}`)
    if (!isWanted && matching.some((filter) => this.#ended.has(filter))) return
    // A guess must never cost a subscription that is wanted.
    const guesses = matching.filter((filter) => topics.equivalentsOf([filter]).length === 0)
    this.#unsubscribe(guesses, new Set(), signal).catch(() => undefined)
  }

  /** Reports a connection that has ended or failed. @param reasonCode of the broker's DISCONNECT, if it sent one */
  closed(reasonCode: number | undefined): void {
    const { health } = this.#modules
    const { clientId, pauseMs } = this.#options
    const isShort = performance.now() - (this.#connection?.sinceMs ?? -Infinity) < SHORT_PAUSES * pauseMs
    this.end()
    // Not every broker gives a reason, and none can in MQTT 3.1.1.
    this.#shortConnections = isShort && reasonCode === undefined ? this.#shortConnections + 1 : 0
    if (reasonCode === SESSION_TAKEN_OVER) this.#shortConnections = SHORT_CONNECTIONS
    const id = clientId.value
    if (this.#shortConnections < SHORT_CONNECTIONS) {
      const reason = reasonCode === undefined ? '' : ` with the reason code ${reasonCode}`
      if (!health.problems.has('mqtt')) health.report('mqtt', `the connection to the broker has closed${reason}`)
    } else if (clientId.isProvisional && (this.#wasSubscribed || reasonCode !== undefined)) {
      this.#changeClientId()
    } else {
      const how = reasonCode === undefined ? 'the broker closes each connection at once, so probably ' : ''
      const remedy = 'give each gateway its own --mqtt-client-id'
      health.report('mqtt', `${how}another client with the client id ${id} has taken over the session; ${remedy}`)
    }
  }

  #changeClientId(): void {
    const { health } = this.#modules
    const { clientId } = this.#options
    const taken = clientId.value
    try {
      clientId.useNext()
    } catch (error) {
      health.report('mqtt', error)
      return
    }
    this.#client.options.clientId = clientId.value
    this.#shortConnections = 0
    health.warn('client-id', `another gateway has the client id ${taken}, so this one has taken ${clientId.value}`)
  }
}
