import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import { defineLog } from '../../../src/contracts/index.ts'
import { type ClientOptions, EtalonClient, ed25519Signer, type MemberKey } from '../../../src/entries/client.ts'
import { type Network, type Node, type ReplicatedService, startNetwork } from '../../../src/index.ts'
import { REPLY_BYTES_MAX } from '../../../src/node/services/replies/reply-cache.ts'
import { COMMAND_BYTES_MAX } from '../../../src/protocol/codec/commands.ts'
import { silent, until } from '../../support/in-process.ts'
import { PATIENTLY } from '../../support/replicated.ts'

const counter = defineLog({ name: 'counter' })
const rulings = defineLog({ name: 'rulings', roles: ['nmi'] })
const bytesOf = (text: unknown) => new TextEncoder().encode(`${text}`)
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString()
const isQuery = (url: unknown) => String(url).includes('/query?')
const hang = (init: RequestInit) =>
  new Promise<Response>((_, reject) => init.signal?.addEventListener('abort', () => reject(new Error('aborted'))))

let network: Network
let key: MemberKey
let services: ReplicatedService<unknown>[] = []
beforeAll(async () => {
  network = await startNetwork({ contracts: [counter, rulings], observers: 1, logger: silent })
  key = network.adminKey('utility') as MemberKey
})
afterEach(async () => {
  await Promise.all(services.map((service) => service.stop()))
  services = []
})
afterAll(() => network.stop())

const node = (id: number) => [...network.nodes, ...network.observers][id] as Node

/** Counts its commands. It has fields of its own, as a user's class does. */
class Counter {
  count = 0
  asked = []

  apply({ commands }) {
    return commands.map(() => ++this.count)
  }

  query(request, caller) {
    this.asked.push({ request: textOf(request), ...caller })
    return bytesOf(this.count)
  }
}

function serve(id: number, query?, log = counter) {
  const store = Object.assign(new Counter(), query && { query })
  const service = node(id).replicate(log, store)
  services.push(service)
  return { ...service, store }
}

function connect(options: Partial<ClientOptions> = {}, log = counter) {
  const urls = network.nodes.map(({ url }) => url)
  return new EtalonClient({ genesis: network.genesis, urls, identity: key, ...PATIENTLY, ...options }).log(log)
}

describe('query', () => {
  it('sees a write through any replica, names its caller, and adds no block', async () => {
    const all = [0, 1, 2, 3].map((id) => serve(id))
    const log = connect()
    for (const { submit } of all) {
      const count = await submit(bytesOf('one more'))
      expect(textOf(await log.query(bytesOf('count')))).toBe(`${count}`)
    }
    const heights = () => Math.max(...network.nodes.map(({ replica }) => replica.status().finalized))
    const before = heights()
    const request = bytesOf('again')
    const read = log.query(request)
    request.fill(0)
    await read
    expect(heights()).toBe(before)
    const caller = { organization: 'utility', member: 'admin', version: '1.0.0', signal: expect.any(AbortSignal) }
    expect(all.flatMap(({ store }) => store.asked)).toContainEqual({ request: 'again', ...caller })
  })

  it('waits for services that are behind, although they would agree on the old state', async () => {
    const gate = Promise.withResolvers<void>()
    const slow = [0, 1].map((id) => serve(id))
    await Promise.all(slow.map(({ sync }) => sync(PATIENTLY)))
    await Promise.all(slow.map(({ stop }) => stop()))
    const { count } = slow[0].store
    for (const id of [0, 1]) {
      let applied = 0
      const apply = async ({ commands }) => {
        if (applied >= count) await gate.promise
        return commands.map(() => ++applied)
      }
      services.push(node(id).replicate(counter, { apply, query: () => bytesOf(applied) }))
    }
    await connect().submit(bytesOf('one more'))
    let refusals = 0
    const fetch = async (url, init) => {
      const response = await globalThis.fetch(url, init)
      if ((await response.clone().json()).code === 'reply/pending' && ++refusals === 2) gate.resolve()
      return response
    }
    const read = connect({ fetch }).query(bytesOf(''))
    expect(textOf(await read.finally(gate.resolve))).toBe(`${count + 1}`)
  })

  it('asks each replica once, and for its view beside that, if they agree', async () => {
    const all = [0, 1, 2, 3].map((id) => serve(id))
    await Promise.all(all.map(({ sync }) => sync(PATIENTLY)))
    const paths: string[] = []
    const log = connect({
      fetch(url, init) {
        paths.push(new URL(url).pathname)
        return fetch(url, init)
      },
    })
    // A cold client asks for more, and so does one whose replicas have paused for seconds.
    await vi.waitFor(async () => {
      paths.length = 0
      await log.query(bytesOf(''))
      expect(paths.toSorted()).toEqual([...Array(4).fill('/v1/logs/counter/query'), ...Array(4).fill('/v1/views')])
    }, PATIENTLY.timeoutMs)
  })

  it('takes an empty request and the largest one, and returns the largest answer', async () => {
    for (const id of [0, 1]) serve(id, (request) => new Uint8Array(request.length > 0 ? REPLY_BYTES_MAX : 0))
    const log = connect()
    expect(await log.query(new Uint8Array())).toStrictEqual(new Uint8Array())
    expect(await log.query(new Uint8Array(COMMAND_BYTES_MAX))).toHaveLength(REPLY_BYTES_MAX)
    await expect(log.query(new Uint8Array(COMMAND_BYTES_MAX + 1))).rejects.toMatchObject({
      code: 'transaction/too-large',
    })
  })

  it("works with a browser's cryptography", async () => {
    for (const id of [0, 1]) serve(id, (request) => request)
    expect(textOf(await connect({ suite: nobleSuite }).query(bytesOf('echo')))).toBe('echo')
  })

  it('outvotes a liar, and does not count an observer as its witness', async () => {
    for (const id of [0, 4]) serve(id, () => bytesOf('lie'))
    const urls = [0, 4, 1, 2, 3].map((id) => node(id).url)
    await expect(connect({ urls: urls.slice(0, 2) }).query(bytesOf(''))).rejects.toThrow('observers do not count')
    for (const id of [1, 2]) serve(id, () => bytesOf('truth'))
    expect(textOf(await connect({ urls }).query(bytesOf('')))).toBe('truth')
  })

  it.each(['lies', 'is silent'])('succeeds while every block changes the answer, and one replica %s', async (fault) => {
    const [writer] = [1, 2, 3].map((id) => serve(id))
    serve(0, () => bytesOf(Math.random()))
    let [written, isWriting] = [0, true]
    const writing = (async () => {
      while (isWriting) written = (await writer.submit(bytesOf('one more'))) as number
    })()
    const windows: string[] = []
    let previous: Promise<unknown> = Promise.resolve()
    const twoBlocks = (from = written) => until(() => written >= from + 2 || !isWriting, 'further blocks')
    const fetch = async (url, init) => {
      const id = network.nodes.findIndex((it) => String(url).startsWith(`${it.url}/`))
      if (!isQuery(url)) return globalThis.fetch(url, init)
      if (id === 0 && fault === 'is silent') return hang(init)
      windows.push(new URL(url).searchParams.get('windowMs'))
      if (windows.at(-1) !== '0') return twoBlocks(written + id - 3).then(() => globalThis.fetch(url, init))
      // No two replicas answer the first round at the same block.
      const response = previous.then(() => globalThis.fetch(url, init))
      previous = response.catch(() => undefined).then(() => twoBlocks())
      return response
    }
    try {
      await until(() => written > 0, 'the first write')
      for (let i = 0; i < 3; i++) {
        const before = written
        const count = Number(textOf(await connect({ fetch }).query(bytesOf(''))))
        expect([count >= before, count <= written + 1]).toEqual([true, true])
      }
    } finally {
      isWriting = false
      await writing
    }
    expect(windows).toContain('20')
  })

  it('counts an answer that arrives during a later round, and then abandons the other requests', async () => {
    for (const [id, text] of ['lie', 'old', 'new', 'new'].entries()) serve(id, () => bytesOf(text))
    const secondRound = Promise.withResolvers<void>()
    const abandoned: AbortSignal[] = []
    const fetch = async (url, init) => {
      if (!isQuery(url)) return globalThis.fetch(url, init)
      if (url.endsWith('windowMs=0')) {
        if (url.startsWith(`${node(3).url}/`)) await secondRound.promise
        for (;;) {
          const response = await globalThis.fetch(url, init)
          if (response.ok) return response
        }
      }
      secondRound.resolve()
      abandoned.push(init.signal)
      return hang(init)
    }
    expect(textOf(await connect({ fetch }).query(bytesOf('')))).toBe('new')
    await until(() => abandoned.every(({ aborted }) => aborted), 'the requests are aborted', 100_000)
  })

  it('asks busy replicas again, although another is silent', async () => {
    for (const id of [1, 2]) serve(id, () => bytesOf('there'))
    const asked = new Set<string>()
    const fetch = async (url, init) => {
      const { origin } = new URL(url)
      if (isQuery(url) && origin === node(0).url) return hang(init)
      if (!isQuery(url) || asked.has(origin)) return globalThis.fetch(url, init)
      asked.add(origin)
      return Response.json({ code: 'replica/busy', detail: '' }, { status: 503 })
    }
    expect(textOf(await connect({ fetch }).query(bytesOf(''), { timeoutMs: 100_000 }))).toBe('there')
  })

  it('fails only that read if `query` throws or returns no bytes, and keeps the reason from the caller', async () => {
    const query = (request) => {
      if (textOf(request) === 'poison') throw new Error('a secret row')
      return textOf(request) === 'text' ? 'text' : new Uint8Array(Number(textOf(request)))
    }
    const [first] = [0, 1].map((id) => serve(id, query))
    const errorOf = (text: unknown) =>
      connect()
        .query(bytesOf(text))
        .catch((error) => error)
    expect(await errorOf('poison')).toMatchObject({
      code: 'reply/query-failed',
      message: expect.not.stringContaining('secret'),
    })
    for (const text of ['text', REPLY_BYTES_MAX + 1])
      expect(await errorOf(text)).toMatchObject({ code: 'reply/unusable' })
    expect(await errorOf(1)).toStrictEqual(new Uint8Array(1))
    expect(await first.submit(bytesOf('one more'))).toBe(first.store.count)
  })

  it('says why if no service answers, or if the services never agree, and can be cancelled', async () => {
    await expect(connect().query(bytesOf(''))).rejects.toMatchObject({ code: 'reply/no-service' })
    for (const id of [0, 1]) serve(id, () => bytesOf(id))
    await expect(connect().query(bytesOf(''), { timeoutMs: 300 })).rejects.toMatchObject({ code: 'client/no-quorum' })
    const cancel = new AbortController()
    const log = connect({
      fetch(url, init) {
        if (isQuery(url)) cancel.abort()
        return fetch(url, init)
      },
    })
    await expect(log.query(bytesOf(''), { signal: cancel.signal })).rejects.toMatchObject({ code: 'client/cancelled' })
  })
})

describe('who may query', () => {
  it("follows the log's roles", async () => {
    const stores = [0, 1].map((id) => serve(id, undefined, rulings).store)
    await expect(connect({}, rulings).query(bytesOf(''))).rejects.toMatchObject({ code: 'identity/not-authorized' })
    expect(stores.flatMap(({ asked }) => asked)).toEqual([])
    expect(textOf(await connect({}, rulings).query(bytesOf(''), { key: network.adminKey('nmi') }))).toBe('0')
  })

  it('is a member from its enrolment until its retirement, and never a token', async () => {
    for (const id of [0, 1, 2, 3]) serve(id, (_, { member }) => bytesOf(member))
    const signer = ed25519Signer(new Uint8Array(32).fill(9))
    const { keyType, publicKey } = signer
    const admin = new EtalonClient({ genesis: network.genesis, urls: [node(0).url], identity: key, ...PATIENTLY })
    const read = () => connect().query(bytesOf(''), { key: { organization: 'utility', signer } })
    await expect(read()).rejects.toMatchObject({ code: 'api/unauthorized' })
    await admin.submit('identity', 'enroll', { name: 'carol', kind: 'client', keyType, publicKey })
    expect(textOf(await read())).toBe('carol')
    await admin.submit('identity', 'retire', { name: 'carol' })
    await expect(read()).rejects.toMatchObject({ code: 'api/unauthorized' })
    const send = vi.fn()
    const vouched = connect({ fetch: send, identity: undefined })
    await expect(vouched.query(bytesOf(''))).rejects.toMatchObject({ code: 'client/no-identity' })
    expect(send).not.toHaveBeenCalled()
  })

  it("cannot be changed by a replica that replays a member's request, which gets only ciphertext", async () => {
    for (const id of [0, 1]) for (const log of [counter, rulings]) serve(id, () => bytesOf('secret'), log)
    let sent: [string, RequestInit]
    const fetch = (url, init) => {
      if (isQuery(url) && url.startsWith(`${node(0).url}/`)) sent = [url, { ...init, signal: null }]
      return globalThis.fetch(url, init)
    }
    await connect({ fetch }).query(bytesOf('mine'))
    const [url, init] = sent
    const replayed = await (await globalThis.fetch(url, init)).json()
    expect(Buffer.from(replayed.ciphertext, 'base64').includes('secret')).toBe(false)
    const statusOf = async (target: string, changes = {}) =>
      (await globalThis.fetch(target, { ...init, ...changes })).status
    expect(await statusOf(url, { body: bytesOf('yours') })).toBe(400)
    expect(await statusOf(url.replace('/counter/', '/rulings/'))).toBe(401)
    for (const name of ['recipient', 'digest'])
      expect(await statusOf(url.replace(new RegExp(`${name}=\\w+`), `${name}=${'9'.repeat(64)}`))).toBe(401)
  })
})
