import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { generate, type IConnackPacket, type Packet, parser } from 'mqtt-packet'
import { onTestFinished } from 'vitest'

const V5 = { protocolVersion: 5 }
const withoutPrefix = (filter: string): string => filter.replace(/^\$share\/[^/]+\//, '')

/** A broker of MQTT 5 with persistent sessions, which a test can make misbehave. It routes no messages by itself. */
export class Broker {
  url = ''
  /** The filters of each session, by client id. */
  readonly sessions = new Map<string, Set<string>>()
  /** By client id. */
  readonly connections = new Map<string, Socket>()
  /** Answers to the next subscriptions. Later ones get QoS 1. */
  readonly grants: number[] = []
  properties: IConnackPacket['properties'] = {}
  /** Whether a client learns why it is disconnected when another one takes its id. */
  givesReason = true
  /** As in EMQX up to 5.3, an UNSUBSCRIBE ends a filter whatever its prefix `$share/GROUP/` is. */
  ignoresPrefix = false
  /** Filters whose UNSUBSCRIBE is not authorized, each with the way in which the broker says so. */
  readonly forbidden = new Map<string, 'reason code' | 'disconnect'>()
  /** The filters of each UNSUBSCRIBE. */
  readonly unsubscribed: (readonly string[])[] = []

  /** The password of each CONNECT that had one. */
  readonly passwords: string[] = []
  /** The packet id of each PUBACK. */
  readonly acknowledged: number[] = []

  static async start(): Promise<Broker> {
    const broker = new Broker()
    const server = createServer((socket) => broker.#serve(socket)).listen(0, '127.0.0.1')
    await once(server, 'listening')
    onTestFinished(() => void server.close())
    broker.url = `mqtt://127.0.0.1:${(server.address() as AddressInfo).port}`
    return broker
  }

  /** The filters of all sessions. */
  get filters(): readonly string[] {
    return [...this.sessions.values()].flatMap((filters) => [...filters])
  }

  /** Sends a message to every client. */
  publish(topic: string, payload: string, messageId = 1, qos: 0 | 1 = 1): void {
    const packet = generate({ cmd: 'publish', topic, payload, qos, messageId, dup: false, retain: false }, V5)
    for (const socket of this.connections.values()) socket.write(packet)
  }

  /** @returns the reason code for each filter of the request */
  #unsubscribe(filters: Set<string>, request: readonly string[]): number[] {
    this.unsubscribed.push(request)
    const ended = this.ignoresPrefix ? request.map(withoutPrefix) : []
    for (const filter of filters) if (ended.includes(withoutPrefix(filter))) filters.delete(filter)
    return request.map((it) => (this.forbidden.has(it) ? 0x87 : filters.delete(it) ? 0 : 0x11))
  }

  #serve(socket: Socket): void {
    const send = (packet: Packet): unknown => socket.write(generate(packet, V5))
    let filters = new Set<string>()
    const packets = parser(V5).on('packet', (packet) => {
      const messageId = packet.messageId ?? 0
      if (packet.cmd === 'connect') {
        const { clientId, password } = packet
        if (password !== undefined) this.passwords.push(String(password))
        const sessionPresent = this.sessions.has(clientId)
        this.connections
          .get(clientId)
          ?.end(this.givesReason ? generate({ cmd: 'disconnect', reasonCode: 0x8e }, V5) : '')
        this.connections.set(clientId, socket)
        filters = this.sessions.get(clientId) ?? filters
        this.sessions.set(clientId, filters)
        send({ cmd: 'connack', reasonCode: 0, sessionPresent, properties: { ...this.properties } })
      } else if (packet.cmd === 'subscribe') {
        const granted = packet.subscriptions.map(({ topic }) => {
          const grant = this.grants.shift() ?? 1
          if (grant <= 1) filters.add(topic)
          return grant
        })
        send({ cmd: 'suback', messageId, granted })
      } else if (packet.cmd === 'unsubscribe') {
        const granted = this.#unsubscribe(filters, packet.unsubscriptions)
        if (packet.unsubscriptions.some((it) => this.forbidden.get(it) === 'disconnect')) socket.destroy()
        else send({ cmd: 'unsuback', messageId, granted })
      } else if (packet.cmd === 'puback') this.acknowledged.push(messageId)
    })
    socket.on('data', (data: Buffer) => packets.parse(data)).on('error', () => undefined)
  }
}
