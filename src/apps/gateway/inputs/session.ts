import { setTimeout } from 'node:timers/promises'
import { errorMessage } from '../../../base/thrown.ts'
import { sleep } from '../../../platform/timers.ts'
import type { ClientId } from './client-id.ts'
import type { InputModules } from './input.ts'
import type { Topics } from './topics.ts'

export const SESSION_NEVER_EXPIRES = 0xffff_ffff
/** The MQTT 5 DISCONNECT reason code for "another client has connected with the same id". */
const SESSION_TAKEN_OVER = 0x8e
/** After this many short connections in a row, the gateway concludes that another client has the same id. */
const SHORT_CONNECTIONS = 3
/**
 * A connection counts as short if it ends within this many times `pauseMs`. A competing gateway would reconnect after
 * one `pauseMs`.
 */
const SHORT_PAUSES = 5
/** Minimum interval between two warnings about messages on a topic that is no longer configured. */
const WARNING_PAUSE_MS = 600_000
const HOW_TO_END = 'to end it, start once with its filter as --topic, and then without it'

/** The part of the MQTT client that a session uses. */
interface Subscriber {
  readonly options: { clientId?: string }
  subscribeAsync(filter: string, options: { readonly qos: 1 }): Promise<readonly { readonly qos: number }[]>
  unsubscribeAsync(filter: string): Promise<unknown>
}

/** The CONNACK packet, with which the broker accepts a connection. */
interface Connack {
  readonly sessionPresent: boolean
  readonly properties?: { readonly sessionExpiryInterval?: number }
}

export interface SessionOptions {
  readonly topics: Topics
  readonly clientId: ClientId
  /** Delay before the next attempt to connect or subscribe, in ms. */
  readonly pauseMs: number
}

/**
 * Keeps the broker session subscribed to the configured topics, and removes outdated subscriptions. It also reports
 * anything that puts the session's queued messages at risk.
 */
export class Session {
  readonly #client: Subscriber
  readonly #options: SessionOptions
  readonly #modules: InputModules
  /** The current connection, from the time the broker accepts it until it ends. */
  #connection: { readonly sinceMs: number; readonly end: AbortController } | undefined
  #isSubscribed = false
  /**
   * Whether subscribing has ever succeeded. A broker may refuse a subscription by closing the connection. That looks
   * like a client id conflict, but switching to another client id would not help.
   */
  #wasSubscribed = false
  #shortConnections = 0
  /** Monotonic time until which warnings about messages on an old topic are suppressed. */
  #quietUntilMs = 0
  /**
   * Old filters that could not be unsubscribed, with the reason. They are not retried until a restart, because the
   * broker may refuse by disconnecting.
   */
  readonly #refused = new Map<string, string>()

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

  /** Cancels the work in progress on the current connection. */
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
        // After a client id conflict, report success only once the connection has stayed up for a while. Otherwise two
        // gateways with the same id would each look healthy half of the time.
        if (this.#shortConnections >= SHORT_CONNECTIONS) await setTimeout(SHORT_PAUSES * pauseMs, undefined, { signal })
        this.#isSubscribed = true
        health.clear('mqtt')
        return
      } catch (error) {
        if (!signal.aborted) health.report('mqtt', error)
        await sleep(pauseMs, signal)
      }
    }
  }

  /** Checks the CONNACK, and warns if the client id has changed or the session was lost or will expire. */
  async #examine({ sessionPresent, properties }: Connack): Promise<void> {
    const { store, health, logger } = this.#modules
    const { clientId } = this.#options
    const id = clientId.value
    const known = (await store.get(clientId.noteKey))?.clientId
    logger.info({ clientId: id, resumed: sessionPresent }, 'connected to the broker')
    if (known !== undefined && known !== id && !clientId.isProvisional) {
      health.warn('client-id', `the client id is now ${id}, so no gateway consumes the queue of session ${known}`)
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
   * Subscribes to the current filters before unsubscribing from the old ones, so that no message is lost in between. It
   * can remove only the filters recorded in the store, because MQTT cannot list a session's subscriptions.
   * @param missing the filters still to subscribe to. Each is removed from the set once the broker grants it
   */
  async #adjust({ sessionPresent }: Connack, missing: Set<string>, signal: AbortSignal): Promise<void> {
    const { store, health } = this.#modules
    const { topics, clientId } = this.#options
    const note = async (filters: readonly string[]): Promise<void> => {
      await store.update((change) => change.put(clientId.noteKey, { clientId: clientId.value, filters }))
      signal.throwIfAborted()
    }
    const known = await store.get(clientId.noteKey)
    // Detect an existing session whose subscriptions the store has no record of. A provisional id is exempt: it was
    // just derived from the topics, so an existing session with that id has the same topics.
    const isInherited = sessionPresent && known?.clientId !== clientId.value && !clientId.isProvisional
    if (isInherited && topics.unshared.length > 0) {
      const doubt = `the session ${clientId.value} may have an earlier subscription such as ${topics.unshared[0]}`
      health.warn('old-topic', `${doubt}, which would also deliver messages meant for other gateways; ${HOW_TO_END}`)
    }
    const earlier = sessionPresent ? (known?.filters ?? []) : []
    const old = earlier.filter((filter) => !topics.filters.includes(filter))
    await note([...topics.filters, ...old])
    await this.#subscribe(missing, signal)
    if (old.length === 0) return
    for (const filter of old) if (!this.#refused.has(filter)) await this.#unsubscribe(filter, missing, signal)
    const staying = old.filter((filter) => this.#refused.has(filter))
    await note([...topics.filters, ...staying])
    if (staying.length === 0) return
    const refusals = staying.map((filter) => `${filter} (${this.#refused.get(filter)})`).join(', ')
    const remedy = 'configure the broker to allow unsubscribing, and restart the gateway'
    health.warn('old-topic', `the broker has not ended the subscription to ${refusals}; ${remedy}`)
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
   * Unsubscribes from a filter, and then subscribes again to the configured filters that differ from it only in the
   * shared subscription prefix. EMQX up to 5.3 ignores that prefix when unsubscribing, and so removes them too.
   */
  async #unsubscribe(filter: string, missing: Set<string>, signal: AbortSignal): Promise<void> {
    try {
      await this.#client.unsubscribeAsync(filter)
      this.#modules.logger.info({ filters: filter }, 'removed the subscriptions of an earlier run')
    } catch (error) {
      this.#refused.set(filter, errorMessage(error))
    }
    signal.throwIfAborted()
    for (const equivalent of this.#options.topics.equivalentsOf(filter)) missing.add(equivalent)
    await this.#subscribe(missing, signal)
  }

  /** Warns if a message's topic matches none of the configured filters. */
  received(topic: string): void {
    if (!this.#isSubscribed || this.#options.topics.matches(topic)) return
    const nowMs = performance.now()
    if (nowMs < this.#quietUntilMs) return
    this.#quietUntilMs = nowMs + WARNING_PAUSE_MS
    this.#modules.health.warn('old-topic', `an earlier subscription delivered a message on ${topic}; ${HOW_TO_END}`)
  }

  /**
   * Handles a connection that has ended or failed.
   * @param reasonCode the code in the broker's DISCONNECT packet, if it sent one
   */
  closed(reasonCode: number | undefined): void {
    const { health } = this.#modules
    const { clientId, pauseMs } = this.#options
    const isShort = performance.now() - (this.#connection?.sinceMs ?? -Infinity) < SHORT_PAUSES * pauseMs
    this.end()
    // Count short connections that end without a reason code as a sign of a client id conflict. Not every broker
    // reports a takeover, and MQTT 3.1.1 has no way to do so.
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
