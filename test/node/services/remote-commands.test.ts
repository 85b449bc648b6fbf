import { x25519 } from '@noble/curves/ed25519.js'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { toHex } from '../../../src/base/bytes.ts'
import { ReadSigner } from '../../../src/client/transport/read-signer.ts'
import { defineLog } from '../../../src/contracts/index.ts'
import {
  type ClientOptions,
  EtalonClient,
  ed25519Signer,
  type MemberKey,
  NoReplyError,
} from '../../../src/entries/client.ts'
import { type LogCommand, type Network, type Node, type ReplicatedService, startNetwork } from '../../../src/index.ts'
import { COMMAND_BYTES_MAX } from '../../../src/protocol/codec/commands.ts'
import { silent } from '../../support/in-process.ts'

const orders = defineLog({ name: 'orders' })
const rulings = defineLog({ name: 'rulings', roles: ['authority'] })
const bytesOf = (text: string) => new TextEncoder().encode(text)
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString()
const echo = ({ bytes }: LogCommand) => bytesOf(`got ${textOf(bytes)}`)
const problem = (status: number, code: string) => Response.json({ code, detail: code }, { status })
const isReplyRequest = (url: unknown) => String(url).includes('/replies/')

let network: Network
let key: MemberKey
let services: ReplicatedService<unknown>[] = []
beforeAll(async () => {
  network = await startNetwork({ contracts: [orders, rulings], observers: 1, logger: silent })
  key = network.adminKey('utility') as MemberKey
})
afterEach(async () => {
  await Promise.all(services.map((service) => service.stop()))
  services = []
})
afterAll(() => network.stop())

const node = (id: number) => [...network.nodes, ...network.observers][id] as Node

function serve(id: number, reply: (command: LogCommand) => unknown = echo) {
  const seen: LogCommand[] = []
  const service = node(id).replicate(orders, {
    apply: ({ commands }) => {
      seen.push(...commands)
      return commands.map(reply)
    },
  })
  services.push(service)
  return { ...service, seen, count: (text: string) => seen.filter(({ bytes }) => textOf(bytes) === text).length }
}

/** Returns a client, and the bodies of the transactions that it has posted. */
function connect({ fetch: send = fetch, ...options }: Partial<ClientOptions> = {}) {
  const posted: string[] = []
  const client = new EtalonClient({
    genesis: network.genesis,
    urls: network.nodes.map(({ url }) => url),
    identity: key,
    fetch: (url, init) => {
      if (String(url).endsWith('/v1/transactions')) posted.push(toHex(init?.body as Uint8Array))
      return send(url, init)
    },
    ...options,
  })
  return { client, log: client.log(orders), posted }
}

async function noReply(invoked: Promise<unknown>): Promise<NoReplyError> {
  const error = await invoked.catch((thrown) => thrown)
  expect(error).toBeInstanceOf(NoReplyError)
  expect(error).toMatchObject({ code: 'client/no-reply', receipt: { status: 'done' } })
  expect((error as Error).message).toContain('the command was ordered')
  return error as NoReplyError
}

describe('submit', () => {
  it('copies the command, and tells every service who sent it, even after the key is retired', async () => {
    const { client } = connect()
    const signer = ed25519Signer(new Uint8Array(32).fill(7))
    const { keyType, publicKey } = signer
    const enrolled = await client.submit('identity', 'enroll', { name: 'alice', kind: 'client', keyType, publicKey })
    expect(enrolled.status).toBe('done')
    const live = serve(3)
    const command = bytesOf('signed')
    const submitted = client.log('orders').submit(command, { key: { organization: 'utility', signer } })
    command.fill(0)
    const { transaction } = await submitted
    await live.submit(bytesOf('vouched'), { client: 'alice' })
    expect((await client.submit('identity', 'retire', { name: 'alice' })).status).toBe('done')
    const late = serve(0)
    await late.sync()
    const sender = { organization: 'utility', member: 'alice' }
    expect(live.seen.slice(-2)).toEqual([
      { bytes: bytesOf('signed'), ...sender, mode: 'signed', transaction },
      { bytes: bytesOf('vouched'), ...sender, mode: 'vouched', transaction: expect.stringMatching(/^[0-9a-f]{64}$/) },
    ])
    expect(late.seen).toEqual(live.seen)
  })

  it('sends nothing for a bad command or log, or for `invoke` without a key', async () => {
    const send = vi.fn()
    const { client, log } = connect({ fetch: send })
    const code = (code: string) => expect.objectContaining({ code })
    await expect(log.submit(new Uint8Array(COMMAND_BYTES_MAX + 1))).rejects.toEqual(code('transaction/too-large'))
    await expect(log.invoke('text' as never)).rejects.toEqual(code('client/bad-arguments'))
    await expect(log.invoke(bytesOf('x'), { client: 'billing' })).rejects.toEqual(code('client/no-identity'))
    expect(() => client.log({ name: 'pki', methods: {}, queries: {} })).toThrow(code('client/bad-arguments'))
    expect(send).not.toHaveBeenCalled()
  })

  it('is refused like any call', async () => {
    const { client } = connect()
    const codeOf = (sent: Promise<object>) => sent.catch((error) => error).then(({ code }) => code)
    expect(await codeOf(client.log(rulings).submit(bytesOf('x')))).toBe('identity/not-authorized')
    expect(await codeOf(client.log(rulings).invoke(bytesOf('x')))).toBe('identity/not-authorized')
  })
})

describe('invoke', () => {
  it('returns empty replies, takes the largest command, and can be repeated with an idempotency key', async () => {
    const [first] = [0, 1].map((id) => serve(id, ({ bytes }) => bytes))
    const { log } = connect()
    const large = new Uint8Array(COMMAND_BYTES_MAX).fill(255)
    expect(await log.invoke(large)).toStrictEqual(large)
    expect(await log.invoke(new Uint8Array())).toStrictEqual(new Uint8Array())
    const options = { idempotencyKey: 'once', validUntil: Date.now() + 45_000 }
    for (const _ of [1, 2]) expect(textOf(await log.invoke(bytesOf('keyed'), options))).toBe('keyed')
    expect(first?.count('keyed')).toBe(1)
  })

  it('outvotes a liar, and does not count an observer as its witness', async () => {
    for (const id of [0, 4]) serve(id, () => bytesOf('lie'))
    serve(1)
    const { log, posted } = connect({ urls: [0, 4, 1, 2, 3].map((id) => node(id).url) })
    expect((await noReply(log.invoke(bytesOf('first')))).reportedCodes).toEqual(['reply/no-service'])
    serve(2)
    expect(textOf(await log.invoke(bytesOf('second')))).toBe('got second')
    expect(posted).toHaveLength(2)
  })

  it('sends the same bytes to the next replica if a response is lost', async () => {
    const [, witness] = [0, 1, 2].map((id) => serve(id))
    const { log, posted } = connect({
      fetch: async (url, init) => {
        const response = await fetch(url, init)
        if (String(url).startsWith(`${node(0).url}/`) && posted.length > 0) throw new TypeError('connection reset')
        return response
      },
    })
    expect(textOf(await log.invoke(bytesOf('failover')))).toBe('got failover')
    expect(posted).toEqual([posted[0], posted[0]])
    expect(witness?.count('failover')).toBe(1)
  })

  it('asks again while services are behind, and lets no replicas without the service outvote them', async () => {
    for (const id of [2, 3]) serve(id)
    const asked = new Set<string>()
    const { log, posted } = connect({
      fetch: async (url, init) => {
        if (!isReplyRequest(url)) return fetch(url, init)
        const { origin } = new URL(String(url))
        if ([node(0).url, node(1).url].includes(origin)) return problem(404, 'reply/no-service')
        if (asked.has(origin)) return fetch(url, init)
        asked.add(origin)
        return problem(503, 'reply/pending')
      },
    })
    expect(textOf(await log.invoke(bytesOf('mixed')))).toBe('got mixed')
    expect(posted).toHaveLength(1)
  })

  it('says that the command was ordered if replies are not bytes, or services halt', async () => {
    const fragile = ({ bytes }: LogCommand) => {
      if (textOf(bytes) === 'poison') throw new Error('cannot apply')
      return 'text'
    }
    for (const id of [0, 1]) serve(id, fragile)
    const { log, posted } = connect()
    expect((await noReply(log.invoke(bytesOf('plain')))).message).toContain('the reply is not a `Uint8Array`')
    expect((await noReply(log.invoke(bytesOf('poison')))).reportedCodes).toEqual(['reply/no-service'])
    expect(posted).toHaveLength(2)
  })

  it('keeps the receipt if it is cancelled while it waits for the reply', async () => {
    const cancel = new AbortController()
    const { log } = connect({
      fetch: (url, init) => {
        if (isReplyRequest(url)) cancel.abort()
        return fetch(url, init)
      },
    })
    const error = await noReply(log.invoke(bytesOf('cancelled'), { signal: cancel.signal }))
    expect(error.message).toContain('its signal aborted')
  })
})

describe('the route for replies', () => {
  async function orderSecret() {
    serve(1)
    const { client, log } = connect()
    const { transaction, height } = await log.submit(bytesOf('secret'))
    const pathFor = (recipient: Uint8Array) =>
      `/v1/logs/orders/replies/${transaction}?minHeight=${height}&recipient=${toHex(recipient)}`
    const sign = (path: string, { signer } = key, nowMs = Date.now()) =>
      new ReadSigner(client.light.networkId).header(signer, path, nowMs)
    const get = (path: string, authorization = '') => fetch(`${node(1).url}${path}`, { headers: { authorization } })
    return { pathFor, sign, get, path: pathFor(x25519.keygen().publicKey) }
  }

  it('gives only ciphertext for a replayed signature, which fits no other recipient', async () => {
    const { path, pathFor, sign, get } = await orderSecret()
    const authorization = await sign(path)
    const [first, replayed] = [
      await (await get(path, authorization)).json(),
      await (await get(path, authorization)).json(),
    ]
    const ciphertext = Buffer.from(replayed.ciphertext, 'base64')
    expect(ciphertext).toHaveLength('got secret'.length + 16)
    expect(ciphertext.includes('secret')).toBe(false)
    expect(replayed.ciphertext).not.toBe(first.ciphertext)
    expect((await get(pathFor(x25519.keygen().publicKey), authorization)).status).toBe(401)
  })

  it("refuses no signature, an old one, another member's, and a recipient key of low order", async () => {
    const { path, pathFor, sign, get } = await orderSecret()
    expect((await get(path)).status).toBe(401)
    expect((await get(path, await sign(path, key, Date.now() - 60_000))).status).toBe(401)
    expect((await get(path, await sign(path, network.adminKey('nmi') as MemberKey))).status).toBe(410)
    const signer = ed25519Signer(new Uint8Array(32).fill(8))
    const { keyType, publicKey } = signer
    const { height } = await connect().client.submit('identity', 'enroll', {
      name: 'bob',
      kind: 'client',
      keyType,
      publicKey,
    })
    const later = path.replace(/minHeight=\d+/, `minHeight=${height}`)
    const colleague = await get(later, await sign(later, { organization: 'utility', signer }))
    expect(await colleague.json()).toMatchObject({ status: 401, detail: 'another key signed the command' })
    const weak = pathFor(new Uint8Array(32))
    expect((await get(weak, await sign(weak))).status).toBe(400)
  })
})
