import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import { EVENT_BACKLOG_BYTES_MAX, HEARTBEAT_MS } from '../../../src/node/api/events.ts'
import { type BlockEvent, blockEvents, expectProblem } from '../../support/http.ts'
import { InProcessNetwork, testSigner } from '../../support/in-process.ts'

let network: InProcessNetwork
let url: string
let client: EtalonClient

beforeAll(async () => {
  network = await InProcessNetwork.start(1)
  url = await network.serve(0)
  const identity = network.identity(0)
  client = new EtalonClient({ genesis: network.genesis, urls: [url], identity, suite: nativeSuite, timeoutMs: 200_000 })
  for (let i = 0; i < 5; i++) await append(`entry ${i}`)
})

afterAll(() => network.close())

const append = (payload: string) => client.submit('logbook', 'append', { category: 'test', subject: 'events', payload })
async function enroll(name: string): Promise<number> {
  const { publicKey } = testSigner(name)
  const args = { name, keyType: 'ed25519', publicKey, kind: 'client' }
  return (await network.call(0, network.identity(0, 'admin'), 'identity', 'enroll', args)).height
}
const heights = (events: readonly BlockEvent[]) => events.map(({ id }) => id)
const upTo = (height: number) => (events: readonly BlockEvent[]) => events.some(({ id }) => id >= height)

describe('GET /v1/events', () => {
  it('replays each block once and in order from a height, then follows new blocks', async () => {
    const following = blockEvents(`${url}/v1/events?from=2`, upTo(6))
    const { height, transaction } = await append('while listening')
    expect(height).toBe(6)
    const events = await following
    expect(heights(events)).toEqual([2, 3, 4, 5, 6])
    const [{ data } = expect.fail()] = events.slice(-1)
    expect(data).toMatchObject({
      height,
      view: 0,
      transactions: [{ id: transaction, status: 'done', events: [{ name: 'logbook/appended' }] }],
    })
  })

  it('resumes after the last event that the listener received', async () => {
    expect(heights(await blockEvents(`${url}/v1/events`, upTo(5), '3'))).toEqual([4, 5])
  })

  it('resumes after the last event id even if the URL has a start height, which browsers resend', async () => {
    expect(heights(await blockEvents(`${url}/v1/events?from=1`, upTo(5), '3'))).toEqual([4, 5])
  })

  it('replays everything from height 0, and waits for a height that does not exist yet', async () => {
    expect(heights(await blockEvents(`${url}/v1/events?from=0`, upTo(3)))).toEqual([1, 2, 3])
    expect(heights(await blockEvents(`${url}/v1/events`, upTo(3), '0'))).toEqual([1, 2, 3])
    const next = network.get(0).replica.status().finalized + 1
    const following = blockEvents(`${url}/v1/events?from=${next + 1}`, upTo(next + 1))
    await append('passed over')
    await append('wanted')
    expect(heights(await following)).toEqual([next + 1])
  })

  it('notifies the listener immediately if its start height is ahead of the newest block, or its last event id is from another network', async () => {
    const { finalized } = network.get(0).replica.status()
    const first = async (query: string, last?: string) => {
      const controller = new AbortController()
      const headers = last === undefined ? {} : { 'last-event-id': last }
      const response = await fetch(`${url}/v1/events${query}`, { headers, signal: controller.signal })
      const { value } = await (response.body ?? expect.fail('no body')).getReader().read()
      controller.abort()
      return new TextDecoder().decode(value)
    }
    const from = finalized + 100
    expect(await first(`?from=${from}`)).toBe(`event: ahead\ndata: ${JSON.stringify({ from, finalized })}\n\n`)
    expect(await first('', `${from - 1}`)).toContain(`event: ahead\ndata: {"from":${from},`)
    expect(await first('', `3@${'0'.repeat(8)}`)).toContain('event: other-network')
  })

  it('starts with the next block if there is no start height or the last event id is invalid', async () => {
    for (const last of [undefined, 'x', '-1', '1e3', '']) {
      const controller = new AbortController()
      const headers = last === undefined ? {} : { 'last-event-id': last }
      const response = await fetch(`${url}/v1/events`, { headers, signal: controller.signal })
      const reader = (response.body ?? expect.fail('no body')).getReader()
      const { height } = await append('the next')
      const { value } = await reader.read()
      expect(new TextDecoder().decode(value), `after ${last}`).toMatch(new RegExp(`^id: ${height}@[0-9a-f]{8}\n`))
      controller.abort()
    }
  })

  it('returns only blocks with events from the requested contract', async () => {
    expect(heights(await blockEvents(`${url}/v1/events?from=1&contract=logbook`, upTo(3)))).toEqual([1, 2, 3])
    const following = blockEvents(`${url}/v1/events?from=1&contract=identity`, (events) => events.length === 2)
    const first = await enroll('first')
    await append('between them')
    const second = await enroll('second')
    const events = await following
    expect(heights(events)).toEqual([first, second])
    for (const { data } of events)
      expect(data.transactions).toMatchObject([{ events: [{ name: 'identity/enrolled' }] }])
  })

  it('sends only the event id for filtered-out blocks, so that a listener can resume after them', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
    const controller = new AbortController()
    try {
      const response = await fetch(`${url}/v1/events?from=1&contract=pki`, { signal: controller.signal })
      const reader = (response.body ?? expect.fail('no body')).getReader()
      const { height } = await append('no match')
      let text = ''
      while (!text.includes(`id: ${height}@`)) {
        vi.advanceTimersByTime(HEARTBEAT_MS)
        text += new TextDecoder().decode((await reader.read()).value)
      }
      expect(text).toMatch(/^(id: \d+@[0-9a-f]{8}\n\n)+$/)
    } finally {
      controller.abort()
      vi.useRealTimers()
    }
  })

  it('refuses an invalid start height or contract name', async () => {
    for (const query of ['from=-1', 'from=x', 'from=1.5', `from=${'1'.repeat(16)}`, `contract=${'c'.repeat(65)}`]) {
      await expectProblem(await fetch(`${url}/v1/events?${query}`), 400, 'api/invalid-request')
    }
  })

  it('replays all blocks even if their total size exceeds the backlog limit for a listener', async () => {
    const channel = await client.channel()
    const references = Array.from({ length: 16 }, (_, i) => `reference ${i} ${'r'.repeat(100)}`)
    const args = { category: 'test', subject: 'events', payload: 'long', references }
    // About 2 KB each, in many blocks.
    for (let round = 0; round < 12; round++) {
      const encoded = await Promise.all(Array.from({ length: 70 }, () => client.encode('logbook', 'append', args)))
      const submitted = await Promise.all(encoded.map((transaction) => channel.submit(transaction)))
      for (const { kind } of submitted) expect(kind).toBe('final')
    }
    channel.close()
    const height = network.get(0).replica.status().finalized
    const events = await blockEvents(`${url}/v1/events?from=1`, upTo(height))
    expect(heights(events)).toEqual(Array.from({ length: height }, (_, i) => i + 1))
    expect(JSON.stringify(events).length).toBeGreaterThan(1.5 * EVENT_BACKLOG_BYTES_MAX)
  })
})
