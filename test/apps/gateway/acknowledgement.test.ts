import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { Level } from 'level'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { GatewayOptions } from '../../../src/apps/gateway/gateway.ts'
import { Topics } from '../../../src/apps/gateway/inputs/topics.ts'
import { eventually } from '../../support/eventually.ts'
import { type Caller, World } from './support.ts'

const world = new World()
/** The gateway stores a delivery before it reads it, so any text will do. */
const TEXT = 'a delivery that must not be lost'

interface HeldWrite {
  readonly options: unknown
  /** Lets the write happen, or fail. */
  readonly end: (error?: Error) => void
}

/** Holds back the first write to the store in a data folder that contains `TEXT`, and resolves when it is asked for. */
function heldWrite(data: string): Promise<HeldWrite> {
  return new Promise((resolve) => {
    const original = Level.prototype.batch as () => ReturnType<Level['batch']>
    const spy = vi.spyOn(Level.prototype, 'batch').mockImplementation(function (this: Level, ...args: []) {
      const batch = original.apply(this, args)
      if (!this.location.startsWith(data)) return batch
      const put = vi.spyOn(batch, 'put')
      const write = batch.write.bind(batch)
      batch.write = async (options: object = {}) => {
        if (put.mock.calls.some(([, value]) => String(value).includes(TEXT))) {
          spy.mockRestore()
          const error = await new Promise<Error | undefined>((end) => resolve({ options, end }))
          if (error !== undefined) throw error
        }
        return write(options)
      }
      return batch
    })
    onTestFinished(() => spy.mockRestore())
  })
}

/** Whoever hands `TEXT` to a gateway. */
interface Sender {
  readonly options: Partial<GatewayOptions>
  send(gateway: Caller): void
  isAcknowledged(): boolean
  /** Resolves when all that a stopped gateway has sent is here. */
  ended(): Promise<unknown>
}

function httpSender(path: string): Sender {
  let isOk = false
  let answered: Promise<void>
  return {
    options: {},
    send(gateway) {
      answered = gateway.send(TEXT, path).then(({ ok }) => {
        isOk = ok
      })
    },
    isAcknowledged: () => isOk,
    ended: () => answered,
  }
}

function folderSender(): Sender {
  const path = world.newFolder()
  mkdirSync(path)
  return {
    options: { folder: { path, settledMs: 20 } },
    send: () => writeFileSync(join(path, 'record.txt'), TEXT),
    isAcknowledged: () => !existsSync(join(path, 'record.txt')) || readdirSync(join(path, 'taken')).length > 0,
    ended: () => Promise.resolve(),
  }
}

const PACKET = { connect: 0x10, connack: 0x20, publish: 0x32, puback: 0x40, subscribe: 0x82, suback: 0x90 }
const MESSAGE_ID = [1, 7]

/** A broker of MQTT 3.1.1 that publishes one message with QoS 1. All packets are shorter than 128 bytes. */
async function mqttSender(): Promise<Sender> {
  let isAcknowledged = false
  let closed: Promise<unknown>
  const serve = (socket: Socket): void => {
    const send = (type: number, body: readonly number[]) => socket.write(Buffer.from([type, body.length, ...body]))
    const unread: number[] = []
    closed = new Promise((resolve) => socket.on('close', resolve).on('error', () => undefined))
    socket.on('data', (data: Buffer) => {
      unread.push(...data)
      while (unread.length >= 2 + (unread[1] ?? 0)) {
        const [type, , ...body] = unread.splice(0, 2 + (unread[1] ?? 0))
        if (type === PACKET.connect) send(PACKET.connack, [0, 0])
        if (type === PACKET.puback) isAcknowledged = body.join() === MESSAGE_ID.join()
        if (type !== PACKET.subscribe) continue
        send(PACKET.suback, [...body.slice(0, 2), 1])
        send(PACKET.publish, [0, 1, ...Buffer.from('m'), ...MESSAGE_ID, ...Buffer.from(TEXT)])
      }
    })
  }
  const broker = createServer(serve).listen(0, '127.0.0.1')
  await once(broker, 'listening')
  onTestFinished(() => void broker.close())
  const url = `mqtt://127.0.0.1:${(broker.address() as AddressInfo).port}`
  return {
    options: { mqtt: { url, topics: new Topics(['m']), protocolVersion: 4 } },
    send: () => undefined,
    isAcknowledged: () => isAcknowledged,
    ended: () => closed,
  }
}

describe.each([
  ['an MQTT PUBACK', mqttSender],
  ['an HTTP success response', () => httpSender('/v1/records')],
  ['an HTTP success response with wait=false', () => httpSender('/v1/records?wait=false')],
  ['the acknowledgement of a file (moving it to taken/)', folderSender],
])('%s', (_, newSender: () => Sender | Promise<Sender>) => {
  /** Delivers the text, and ends its write once the gateway has had the chance to acknowledge too early. */
  async function deliver(error?: Error) {
    const sender = await newSender()
    const data = world.newFolder()
    const held = heldWrite(data)
    const gateway = await world.start({ ...sender.options, data })
    sender.send(gateway)
    const { options, end } = await held
    for (let i = 0; i < 3; i++) await gateway.json('/v1/health')
    const isEarly = sender.isAcknowledged()
    end(error)
    expect({ options, isEarly }).toEqual({ options: { sync: true }, isEarly: false })
    return { sender, gateway }
  }

  it('is issued after the delivery has been synced to disk', async () => {
    const { sender } = await deliver()
    await eventually(sender.isAcknowledged, 'the acknowledgement')
  })

  it('is not issued if writing the delivery fails', async () => {
    const { sender, gateway } = await deliver(new Error('no space left on device'))
    await gateway.stop()
    await sender.ended()
    expect(sender.isAcknowledged()).toBe(false)
  })
})
