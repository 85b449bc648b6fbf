import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { CHANNEL_ANSWER_MS_MAX } from '../../src/client/transport/channel.ts'
import { EtalonClient, type WebSocketLike } from '../../src/entries/client.ts'
import { testGenesis } from '../support/in-process.ts'

const TIMEOUT_MS = 1_000
const genesis = testGenesis(4)

/** A connection that never reports its end. It answers pings at most. */
function socketOf(url: string): WebSocketLike {
  const events = new EventTarget()
  if (!url.includes('mute')) setTimeout(() => events.dispatchEvent(new Event('open')))
  return {
    binaryType: '',
    bufferedAmount: 0,
    addEventListener: (type: string, listener: unknown) => events.addEventListener(type, listener as () => void),
    close: () => undefined,
    send(data) {
      if (data.length > 0 || !url.includes('pong')) return
      events.dispatchEvent(Object.assign(new Event('message'), { data: new ArrayBuffer(0) }))
    },
  }
}

async function submitTo(...urls: string[]) {
  const opening = new EtalonClient({ genesis, urls, timeoutMs: TIMEOUT_MS, webSocket: socketOf }).channel()
  await vi.advanceTimersByTimeAsync(urls.length * TIMEOUT_MS)
  const channel = await opening
  const onSubmitted = vi.fn()
  channel.submitThen({ id: '', bytes: Uint8Array.of(1) }, onSubmitted)
  return { channel, onSubmitted }
}

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
afterEach(() => void vi.useRealTimers())

it('a channel skips an address that never connects, and drops a connection that stops responding', async () => {
  const { channel, onSubmitted } = await submitTo('http://mute', 'http://forgetful')
  await vi.advanceTimersByTimeAsync(TIMEOUT_MS)
  expect(onSubmitted).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(TIMEOUT_MS)
  expect(onSubmitted).toHaveBeenCalledExactlyOnceWith({ kind: 'lost' })
  await channel.closed
  expect(vi.getTimerCount()).toBe(0)
})

it('a channel waits for the validity window plus the maximum response time before it reports a transaction as lost, if the replica still answers pings', async () => {
  const { onSubmitted } = await submitTo('http://pong')
  await vi.advanceTimersByTimeAsync(genesis.parameters.dedupWindowMs + CHANNEL_ANSWER_MS_MAX)
  expect(onSubmitted).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(TIMEOUT_MS)
  expect(onSubmitted).toHaveBeenCalledExactlyOnceWith({ kind: 'lost' })
})
