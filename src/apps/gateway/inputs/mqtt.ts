import { domainToASCII } from 'node:url'
import { connect, type IClientOptions, type IPublishPacket, type MqttClient } from 'mqtt'
import { SerialQueue } from '../../../base/serial-queue.ts'
import { recordFileText } from '../../../metrology/formats/containers/file-text.ts'
import { DELIVERY_BYTES_MAX, tooLarge } from '../inbox.ts'
import type { Delivery } from '../store/rows.ts'
import type { ClientId } from './client-id.ts'
import type { Input, InputModules } from './input.ts'
import { SESSION_NEVER_EXPIRES, Session } from './session.ts'
import type { Topics } from './topics.ts'

/**
 * Maximum number of MQTT messages that a gateway has received but not yet acknowledged.
 * @bound messages. Beyond the limit: The broker keeps the others.
 */
const UNACKNOWLEDGED_MAX = 1_024
/** Reading from the connection pauses while the unacknowledged messages exceed this size. */
const UNACKNOWLEDGED_BYTES = 4 * DELIVERY_BYTES_MAX
/** Delay before the next attempt to connect or subscribe. */
const PAUSE_MS = 1_000
const PUBACK = 0x40
/** Minimum interval at which the warning about QoS 0 is renewed, in ms. */
const QOS_WARNING_MS = 60_000
const QOS_WARNING =
  'messages arrive with QoS 0, which a broker drops when a connection breaks, and queues for a stopped gateway only if told to (Mosquitto: queue_qos0_messages); have the meters publish with QoS 1'

export interface MqttOptions extends Pick<IClientOptions, 'username' | 'password' | 'ca' | 'cert' | 'key'> {
  readonly url: string
  readonly topics: Topics
  readonly clientId: ClientId
  /** The MQTT protocol level: 4 for MQTT 3.1.1, or 5 for MQTT 5. */
  readonly protocolVersion: 4 | 5
  /** Overrides `PAUSE_MS`. */
  readonly pauseMs?: number
}

/** Messages from one connection that are stored with the same disk sync. */
interface Group {
  readonly synced: Promise<void>
  readonly stream: MqttClient['stream']
  /** The packet ids to acknowledge. Messages with QoS 0 have none. */
  readonly ids: number[]
  messages: number
  bytes: number
}

/** Passing an error to the MQTT library's callback makes it skip its own PUBACK and continue with the next packet. */
const ACKNOWLEDGED_LATER = new Error('the message is acknowledged after the sync')

/** Splits a broker's URL, because the MQTT library's own parser prints a deprecation warning amid the JSON log. */
function brokerAt(url: string): IClientOptions {
  const { protocol, hostname, port, searchParams } = new URL(url)
  return {
    protocol: protocol === 'mqtts:' ? 'mqtts' : 'mqtt',
    host: domainToASCII(hostname).replace(/^\[|\]$/g, ''),
    query: Object.fromEntries(searchParams),
    ...(port === '' ? {} : { port: Number(port) }),
  }
}

/**
 * Subscribes with QoS 1 in a persistent session, and acknowledges each message once it is stored durably.
 *
 * The MQTT library would wait for each acknowledgement before reading the next message, which would cost one disk sync
 * per message. So this class writes the PUBACKs itself, in message order. It withholds them while the inbox is full,
 * which makes the broker pause.
 */
export class MqttInput implements Input {
  readonly #topics: Topics
  readonly #modules: InputModules
  readonly #client: MqttClient
  readonly #session: Session
  readonly #stop: AbortController = new AbortController()
  #group: Group | undefined
  readonly #acknowledgements = new SerialQueue()
  #messages = 0
  #bytes = 0
  #warnedOfQosMs = Number.NEGATIVE_INFINITY
  /** Set while reading is paused. Calling it lets the library read the next packet. */
  #resume: (() => void) | undefined

  constructor({ url, topics, clientId, pauseMs = PAUSE_MS, ...options }: MqttOptions, modules: InputModules) {
    this.#topics = topics
    this.#modules = modules
    const properties = { sessionExpiryInterval: SESSION_NEVER_EXPIRES, receiveMaximum: UNACKNOWLEDGED_MAX }
    const client = connect({
      ...brokerAt(url),
      ...options,
      ...(options.protocolVersion === 5 ? { properties } : {}),
      clientId: clientId.value,
      reconnectPeriod: pauseMs,
      clean: false,
      resubscribe: false,
      reconnectOnConnackError: true,
      log: () => undefined,
    })
    this.#client = client
    client.handleMessage = (packet, done) => this.#receive(packet, () => done(ACKNOWLEDGED_LATER))
    this.#session = new Session(client, { topics, clientId, pauseMs }, modules)
    let reasonCode: number | undefined
    client.on('connect', (connack) => this.#session.connected(connack))
    client.on('error', (error) => modules.health.report('mqtt', error))
    client.on('disconnect', (packet) => {
      reasonCode = packet.reasonCode
    })
    client.on('close', () => {
      if (this.#stop.signal.aborted) this.#session.end()
      else this.#session.closed(reasonCode)
      reasonCode = undefined
    })
  }

  get isSubscribed(): boolean {
    return this.#session.isSubscribed
  }

  #receive({ topic, payload, qos, messageId }: IPublishPacket, readOn: () => void): void {
    if (this.#stop.signal.aborted) {
      readOn()
      return
    }
    this.#session.received(topic)
    if (qos === 0) this.#warnOfQos()
    const synced = this.#modules.inbox.accept('mqtt', this.#deliveryOf(topic, payload as Buffer))
    const { stream } = this.#client
    if (this.#group?.synced !== synced || this.#group.stream !== stream) {
      const group: Group = { synced, stream, ids: [], messages: 0, bytes: 0 }
      // The rejection needs no handling here, because a gateway whose store fails shuts down.
      synced.catch(() => undefined)
      this.#group = group
      this.#acknowledgements.run(() => this.#acknowledge(group)).catch(() => undefined)
    }
    if (qos === 1 && messageId !== undefined) this.#group.ids.push(messageId)
    this.#group.messages += 1
    this.#group.bytes += payload.length
    this.#messages += 1
    this.#bytes += payload.length
    // Pause reading if too many messages are unacknowledged. MQTT's Receive Maximum does not prevent this, because it
    // does not apply to QoS 0 and does not exist in MQTT 3.1.1.
    if (this.#isOverrun()) this.#resume = readOn
    else readOn()
  }

  #warnOfQos(): void {
    if (performance.now() - this.#warnedOfQosMs < QOS_WARNING_MS) return
    this.#warnedOfQosMs = performance.now()
    this.#modules.health.warn('qos-0', QOS_WARNING)
  }

  #isOverrun(): boolean {
    return this.#messages > UNACKNOWLEDGED_MAX || this.#bytes > UNACKNOWLEDGED_BYTES
  }

  #deliveryOf(topic: string, payload: Buffer): Delivery {
    const source = `mqtt ${topic}`
    if (payload.length > DELIVERY_BYTES_MAX) return tooLarge(source, payload.length)
    return {
      source,
      receivedMs: Date.now(),
      text: recordFileText(payload),
      instrument: this.#topics.instrumentIn(topic),
    }
  }

  async #acknowledge(group: Group): Promise<void> {
    await group.synced
    // The messages are already durable, so acknowledge them even if the wait for room fails.
    await this.#modules.inbox.room(this.#stop.signal).catch(() => undefined)
    const { stream, ids, messages, bytes } = group
    // Packet ids are valid only on their own connection. After a reconnect, the broker resends the messages.
    if (stream.writable) stream.write(Buffer.from(ids.flatMap((id) => [PUBACK, 2, id >> 8, id & 0xff])))
    this.#messages -= messages
    this.#bytes -= bytes
    if (this.#isOverrun()) return
    const resume = this.#resume
    this.#resume = undefined
    resume?.()
  }

  async close(): Promise<void> {
    this.#stop.abort()
    await this.#acknowledgements.drained()
    await this.#client.endAsync(!this.#client.connected)
  }
}
