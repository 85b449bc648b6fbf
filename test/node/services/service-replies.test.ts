import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { ReplyRequest } from '../../../src/node/api/reply-source.ts'
import {
  ORGANIZATION_REPLY_BYTES_MAX,
  REPLIES_BYTES_MAX,
  REPLY_BYTES_MAX,
  REPLY_KEPT_MS_MAX,
  ReplyCache,
} from '../../../src/node/services/replies/reply-cache.ts'
import {
  REPLY_WAIT_MS_MAX,
  type ReplySink,
  ServiceReplies,
  WAITING_REPLIES_MAX,
} from '../../../src/node/services/replies/service-replies.ts'

const signed = { mode: 'signed', keyType: 'ed25519', publicKey: 'key' } as const
const entry = (id: string) => ({ id, organization: 'utility', authentication: signed })

let replies: ServiceReplies
beforeEach(() => {
  vi.useFakeTimers()
  replies = new ServiceReplies(() => Date.now())
})
afterEach(() => vi.useRealTimers())

/** Applies a block with one transaction, whose id is its height. */
function apply(sink: ReplySink, height: number, ...given: unknown[]): void {
  sink.keep({ timeMs: Date.now(), entries: [entry(`${height}`)], starts: [0], replies: given })
  sink.advance(height)
}

/** Resolves to the reply as an array, or to the error's code and message. */
function get(height: number, more: Partial<ReplyRequest> = {}) {
  const request = {
    log: 'orders',
    transaction: `${height}`,
    command: 0,
    height,
    organization: 'utility',
    signer: 'key',
  }
  return replies.get({ ...request, ...more }).then(
    (bytes) => [...bytes],
    ({ code, message }) => `${code}: ${message}`,
  )
}

describe('replies', () => {
  it('are copied for each signed command of a transaction, and not kept for vouched ones', async () => {
    const sink = replies.open('orders', 0)
    const given = [1, 2, 3, 4].map((byte) => Buffer.of(byte))
    const vouched = { ...entry('b'), authentication: { mode: 'vouched', client: 'key' } } as const
    sink.keep({ timeMs: Date.now(), entries: [entry('a'), vouched, entry('c')], starts: [0, 2, 3], replies: given })
    sink.advance(1)
    for (const reply of given) reply.fill(0)
    expect(await get(1, { transaction: 'a', command: 1 })).toEqual([2])
    expect(await get(1, { transaction: 'c' })).toEqual([4])
    expect(await get(1, { transaction: 'a', command: 2 })).toMatch('reply/not-kept')
    expect(await get(1, { transaction: 'b' })).toMatch('reply/not-kept')
    expect(await get(1, { transaction: 'c', log: 'invoices' })).toMatch('reply/no-service')
  })

  it('expire, and have a size limit', async () => {
    apply(replies.open('orders', 0), 1, Uint8Array.of(1), new Uint8Array(REPLY_BYTES_MAX + 1))
    vi.advanceTimersByTime(REPLY_KEPT_MS_MAX)
    expect(await get(1)).toEqual([1])
    expect(await get(1, { command: 1 })).toMatch('reply/unusable: the reply has more than')
    vi.advanceTimersByTime(1)
    expect(await get(1)).toMatch('reply/not-kept')
  })

  it('are awaited until the service applies the block, skips it or ends, or the time is over', async () => {
    const sink = replies.open('orders', 0)
    const [applied, skipped, late] = [get(1), get(2), get(4)]
    apply(sink, 1, Uint8Array.of(1))
    expect(await applied).toEqual([1])
    sink.skipTo(3)
    expect(await skipped).toMatch('reply/not-kept: the service skipped block 2')
    vi.advanceTimersByTime(REPLY_WAIT_MS_MAX)
    expect(await late).toMatch('reply/pending')
    const orphaned = get(4)
    sink.close()
    expect(await orphaned).toMatch('reply/no-service')
    expect(vi.getTimerCount()).toBe(0)
  })

  it('are awaited by a limited number of requests per organization', async () => {
    const sink = replies.open('orders', 0)
    const waiting = Array.from({ length: WAITING_REPLIES_MAX }, () => get(1))
    expect(await get(1)).toMatch('replica/busy')
    const other = get(1, { organization: 'nmi' })
    apply(sink, 1, Uint8Array.of(1))
    expect(await other).toMatch('reply/not-kept')
    expect(await Promise.all(waiting)).toEqual(waiting.map(() => [1]))
  })

  it('do not depend on which of several services is faster', async () => {
    const [one, other] = [replies.open('orders', 0), replies.open('orders', 0)]
    apply(one, 1, Uint8Array.of(1))
    const contested = get(1)
    apply(other, 1, Uint8Array.of(2))
    expect(await contested).toMatch('reply/unusable: several services')
    for (const sink of [one, other]) apply(sink, 2, Uint8Array.of(3))
    expect(await get(2)).toEqual([3])
    one.skipTo(3)
    apply(other, 3, Uint8Array.of(4))
    expect(await get(3)).toMatch('reply/not-kept')
  })

  it('are neither hidden nor delayed by a service that replies with no bytes', async () => {
    const [index, main] = [replies.open('orders', 0), replies.open('orders', 0)]
    apply(index, 1, null)
    const first = get(1)
    for (const height of [1, 2]) apply(main, height, Uint8Array.of(height))
    expect([await first, await get(2)]).toEqual([[1], [2]])
  })
})

describe('the cache of replies', () => {
  const large = { signer: 'key', timeMs: 0, content: new Uint8Array(REPLY_BYTES_MAX) }
  const small = { ...large, content: Uint8Array.of(1) }

  it("evicts an organization's own oldest replies", () => {
    const cache = new ReplyCache()
    cache.add('modest', 'first', small)
    for (let i = 0; i < 200; i++) cache.add('greedy', `${i}`, large)
    expect(cache.bytes).toBeLessThanOrEqual(ORGANIZATION_REPLY_BYTES_MAX)
    expect([cache.get('greedy', '0', 0), cache.get('modest', 'first', 0)]).toEqual([undefined, small])
    expect(cache.get('greedy', '199', 0)).toBe(large)
  })

  it('evicts from the largest holders when it is full, and frees expired replies', () => {
    const cache = new ReplyCache()
    cache.add('modest', 'first', small)
    for (let i = 0; i < 400; i++) cache.add(`greedy-${i % 20}`, `${i}`, large)
    expect(cache.bytes).toBeLessThanOrEqual(REPLIES_BYTES_MAX)
    expect(cache.get('modest', 'first', 0)).toBe(small)
    cache.expire(REPLY_KEPT_MS_MAX + 1)
    expect(cache.bytes).toBe(0)
  })
})
