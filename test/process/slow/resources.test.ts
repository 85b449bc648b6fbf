import { readdirSync, readFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { EtalonClient } from '../../../src/entries/client.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { etalonStart, type RealNode } from '../../support/real-node.ts'

/** Clients without a name must not be able to use up the descriptors or the memory of a replica. */

const MIB = 1024 * 1024
const OPEN_FILES = 1_024
let replica: RealNode
let client: EtalonClient
const sockets = new Set<Socket>()

beforeAll(async () => {
  const network = await RealNetwork.found(1, { processes: true })
  // The bounds must also hold without the allocator's setting that deployments have.
  const limited = ['sh', '-c', `unset MALLOC_ARENA_MAX; ulimit -n ${OPEN_FILES} && exec "$0" "$@"`]
  replica = await network.node(0).spawn([...limited, ...etalonStart()])
  client = replica.client()
})
afterAll(() => replica.network.close())

const openFiles = () => readdirSync(`/proc/${replica.child?.pid}/fd`).length
/** Resident memory, bytes. */
const memory = () =>
  Number(/^VmRSS:\s*(\d+) kB$/m.exec(readFileSync(`/proc/${replica.child?.pid}/status`, 'utf8'))?.[1]) * 1024

/** Opens connections from another address than that of the client, and sends the same bytes on each. */
async function open(count: number, bytes: Buffer | string): Promise<void> {
  const { hostname, port } = new URL(replica.url)
  const opened = Array.from({ length: count }, () => {
    const socket = connect({ host: hostname, port: Number(port), localAddress: '127.0.0.2' })
    sockets.add(socket)
    socket.on('error', () => undefined)
    socket.once('close', () => sockets.delete(socket))
    return new Promise((done) => {
      socket.once('connect', () => socket.write(bytes, done))
      socket.once('close', done)
    })
  })
  await Promise.all(opened)
}

async function closeAll(): Promise<void> {
  for (const socket of sockets) socket.destroy()
  await eventually(() => sockets.size === 0, 'closed connections')
}

const append = (payload: string) =>
  client.submit('logbook', 'append', { category: 'test', subject: 'resources', payload })

describe('a replica', () => {
  it('keeps working while one address opens more connections than the replica has file descriptors', async () => {
    await open(1_500, '')
    expect((await append('with idle connections')).status).toBe('done')
    await eventually(() => sockets.size < OPEN_FILES / 2, 'the others to be closed')
    expect(openFiles()).toBeLessThan(OPEN_FILES - 200)
    await closeAll()
  })

  it('buffers a bounded number of bytes for requests that never end', async () => {
    const before = memory()
    const body = Buffer.alloc(4 * MIB - 1, ' ')
    const head = `POST /v1/transactions/batch HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: ${4 * MIB}\r\n\r\n`
    for (let i = 0; i < 8; i++) await open(10, Buffer.concat([Buffer.from(head), body]))
    expect((await append('with stalled uploads')).status).toBe('done')
    await eventually(() => memory() - before < 200 * MIB, 'little memory in use')
    await closeAll()
  })

  it('buffers a bounded number of bytes for event stream clients that never read', async () => {
    await open(230, 'GET /v1/events?from=1 HTTP/1.1\r\nhost: localhost\r\n\r\n')
    for (const socket of sockets) socket.pause()
    const before = memory()
    const channel = await client.channel()
    const references = Array.from({ length: 16 }, (_, i) => `${i}`.padEnd(120, 'r'))
    const args = { category: 'test', subject: 'resources', payload: 'long', references }
    // About 2 KB each, so more than 2 MB for each listener.
    for (let round = 0; round < 12; round++) {
      const encoded = await Promise.all(Array.from({ length: 100 }, () => client.encode('logbook', 'append', args)))
      await Promise.all(encoded.map((transaction) => channel.submit(transaction)))
    }
    channel.close()
    await eventually(() => memory() - before < 150 * MIB, 'little memory in use')
    await closeAll()
  })
})
