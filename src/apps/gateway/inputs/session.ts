import { setTimeout as sleep } from 'node:timers/promises'
import { pause } from '../pause.js'
import type { ClientId } from './client-id.js'
import type { InputModules } from './input.js'
import type { Topics } from './topics.js'

export const SESSION_NEVER_EXPIRES = 0xffff_ffff
/** Reason code of a DISCONNECT in MQTT 5. */
const SESSION_TAKEN_OVER = 0x8e
/** After so many short connections in a row, the gateway concludes that another client has the same id. */
const SHORT_CONNECTIONS = 3
/** A connection is short if it ends within so many pauses. The other client reconnects after one. */
const SHORT_PAUSES = 5
/** Time between two warnings of messages on an old topic, ms. */
const WARNING_PAUSE_MS = 600_000
const HOW_TO_END = 'to end it, start once with its filter as --topic, and then without it'

/** What a session needs of the client of MQTT. */
interface Subscriber {
  readonly options: { clientId?: string }
  subscribeAsync(filter: string, options: { readonly qos: 1 }): Promise<readonly { readonly qos: number }[]>
  unsubscribeAsync(filter: string): Promise<unknown>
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

/** Keeps the session at the broker subscribed to the topics, ends earlier subscriptions, and reports what endangers its queue. */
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
  /** Monotonic time before which no message causes a warning. */
  #quietUntilMs = 0
  /** Old filters that the broker has not ended, with its reason. It may refuse by disconnecting, so they wait for a restart. */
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
   * Subscribes first and only then ends old subscriptions, so that no message is lost between. It ends only those that the
   * store lists, because MQTT cannot list the subscriptions of a session.
   * @param missing loses each filter that the broker grants
   */
  async #adjust({ sessionPresent }: Connack, missing: Set<string>, signal: AbortSignal): Promise<void> {
    const { store, health } = this.#modules
    const { topics, clientId } = this.#options
    const note = async (filters: readonly string[]): Promise<void> => {
      await store.update((change) => change.put(clientId.noteKey, { clientId: clientId.value, filters }))
      signal.throwIfAborted()
    }
    const known = await store.get(clientId.noteKey)
    // An id that this start has derived from the topics belongs to a session with these topics.
    const isInherited = sessionPresent && known?.clientId !== clientId.value && !clientId.isProvisional
    if (isInherited && topics.unshared.length > 0) {
      const doubt = `the session ${clientId.value} may have an earlier subscription such as ${topics.unshared[0]}`
      health.warn('old-topic', `${doubt}, which would bring the messages of other gateways too; ${HOW_TO_END}`)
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
    const remedy = 'let it allow that, and restart the gateway'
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
   * Ends a subscription. EMQX up to 5.3 ignores the prefix of a shared subscription, and so also ends the equivalent
   * filters of this gateway. These are therefore subscribed again.
   */
  async #unsubscribe(filter: string, missing: Set<string>, signal: AbortSignal): Promise<void> {
    try {
      await this.#client.unsubscribeAsync(filter)
      this.#modules.logger.info({ filters: filter }, 'ended the subscriptions of an earlier start')
    } catch (error) {
      this.#refused.set(filter, (error as Error).message)
    }
    signal.throwIfAborted()
    for (const equivalent of this.#options.topics.equivalentsOf(filter)) missing.add(equivalent)
    await this.#subscribe(missing, signal)
  }

  /** Warns of a message that none of the topics explains. */
  received(topic: string): void {
    if (!this.#isSubscribed || this.#options.topics.matches(topic)) return
    const nowMs = performance.now()
    if (nowMs < this.#quietUntilMs) return
    this.#quietUntilMs = nowMs + WARNING_PAUSE_MS
    this.#modules.health.warn('old-topic', `an earlier subscription brought a message on ${topic}; ${HOW_TO_END}`)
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
