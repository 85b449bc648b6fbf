import type { MessageStream, Stream } from '@libp2p/interface'
import { multiaddrConnectionPair } from '@libp2p/utils'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { connectionBytes } from '../../src/p2p/libp2p-stream-ends.ts'
import { type MuxedStream, UNREAD_CHUNKS_MAX } from '../../src/p2p/muxer/muxed-stream.ts'
import { type Muxer, muxer, UNSENT_CONTROLS_MAX } from '../../src/p2p/muxer/muxer.ts'

const WINDOW_BYTES = 1024
const OPTIONS = { windowBytes: WINDOW_BYTES, inboundStreamsMax: 2 }

const message = (kind: number, stream: number, value: number, ...data: number[]): Uint8Array =>
  Uint8Array.of(kind, 0, 0, stream, 0, 0, value >> 8, value & 0xff, ...data)

const turns = async (count = 20): Promise<void> => {
  for (let i = 0; i < count; i++) await new Promise((resolve) => setImmediate(resolve))
}

/** A multiplexer, and the raw connection of its peer. */
function attacked(): { readonly peer: MessageStream; readonly own: MessageStream; readonly streams: Stream[] } {
  const [peer, own] = multiaddrConnectionPair()
  const streams: Stream[] = []
  muxer(OPTIONS)()
    .createStreamMuxer(own)
    .addEventListener('stream', ({ detail }) => {
      detail.addEventListener('message', () => undefined)
      streams.push(detail)
    })
  return { peer, own, streams }
}

describe('the multiplexer', () => {
  it('transfers more data than one flow-control window in both directions', async () => {
    const [left, right] = multiaddrConnectionPair()
    const [a, b] = [left, right].map((end) => muxer(OPTIONS)().createStreamMuxer(end))
    const received: number[] = []
    b?.addEventListener('stream', ({ detail }) => {
      detail.addEventListener('message', ({ data }) => {
        received.push(...data.subarray())
        detail.send(data)
      })
    })
    const stream = await a?.createStream()
    const echoed: number[] = []
    stream?.addEventListener('message', ({ data }) => void echoed.push(...data.subarray()))
    const sent = Array.from({ length: WINDOW_BYTES }, (_, i) => i % 251)
    for (let part = 0; part < 5; part++) {
      stream?.send(Uint8Array.from(sent))
      await turns()
    }
    const all = Array.from({ length: 5 }, () => sent).flat()
    expect(received).toEqual(all)
    expect(echoed).toEqual(all)
  })

  it('keeps the parts of writes in order when they exceed the credit', async () => {
    const [a, b] = multiaddrConnectionPair().map((end) => muxer(OPTIONS)().createStreamMuxer(end))
    const received: number[] = []
    b?.addEventListener('stream', ({ detail }) => {
      detail.addEventListener('message', ({ data }) => void received.push(...data.subarray()))
    })
    const stream = (await a?.createStream()) as MuxedStream
    const parts = [4, 600, 4, 600, 4, 600].map((length, i) => new Uint8Array(length).fill(i))
    for (let at = 0; at < parts.length; at += 2) stream.write(parts.slice(at, at + 2))
    await vi.waitFor(() => expect(received).toEqual(parts.flatMap((part) => [...part])), 60_000)
  })

  it('accepts messages that arrive one byte at a time', async () => {
    const { peer, streams } = attacked()
    for (const byte of [...message(0, 1, 0), ...message(1, 1, 3, 7, 8, 9), ...message(3, 1, 0)]) {
      peer.send(Uint8Array.of(byte))
    }
    await vi.waitFor(
      () => expect(streams.map(({ remoteWriteStatus }) => remoteWriteStatus)).toEqual(['closed']),
      60_000,
    )
  })

  it.each<[string, Uint8Array[]]>([
    [
      'more data than its credit',
      [message(0, 1, 0), message(1, 1, WINDOW_BYTES + 1, ...Array(WINDOW_BYTES + 1).fill(0))],
    ],
    ['a message of an unknown kind', [message(9, 1, 0)]],
    ['a request to open a stream whose number is reserved for this side', [message(0, 2, 0)]],
    ['a request to open a stream that is already open', [message(0, 1, 0), message(0, 1, 0)]],
  ])('closes the connection when the peer sends %s', async (_, messages) => {
    const { peer, own } = attacked()
    for (const bytes of messages) peer.send(bytes)
    await turns()
    expect(own.status).not.toBe('open')
  })

  it('refuses inbound streams beyond the limit, and keeps the connection open', async () => {
    const { peer, own, streams } = attacked()
    for (const number of [1, 3, 5]) peer.send(message(0, number, 0))
    await turns()
    expect(streams).toHaveLength(2)
    expect(own.status).toBe('open')
  })

  it('keeps a limited number of unread chunks, without retaining their backing buffers', async () => {
    const [, own] = multiaddrConnectionPair()
    const mux = muxer({ ...OPTIONS, windowBytes: 1_000_000 })().createStreamMuxer(own) as Muxer
    mux.addEventListener('stream', () => undefined)
    for (const number of [1, 3]) mux.onData(message(0, number, 0))
    const read = message(1, 1, 1, 7)
    mux.onData(read)
    read.fill(0)
    const kept = await new Promise((resolve) =>
      mux.streams[0]?.addEventListener('message', ({ data }) => resolve([...data.subarray()])),
    )
    expect(kept).toEqual([7])
    for (let i = 0; i < UNREAD_CHUNKS_MAX; i++) mux.onData(message(1, 3, 1, 7))
    expect(() => mux.onData(message(1, 3, 1, 7))).toThrow('too many small chunks')
  })

  it('sends flow-control credit early on a slow link, so that the sender sees the connection is alive', async () => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(0)
    onTestFinished(() => now.mockRestore())
    const options = { ...OPTIONS, windowBytes: 1_000_000 }
    const [a, b] = multiaddrConnectionPair().map((end) => muxer(options)().createStreamMuxer(end))
    let received = 0
    b?.addEventListener('stream', ({ detail }) =>
      detail.addEventListener('message', ({ data }) => {
        received += data.byteLength
      }),
    )
    const stream = (await a?.createStream()) ?? expect.fail()
    stream.send(new Uint8Array(10_000))
    await vi.waitFor(() => expect(received).toBe(10_000), 20_000)
    await turns()
    expect(connectionBytes(stream)).toBe(0)
    now.mockReturnValue(2_000)
    stream.send(new Uint8Array(1))
    await vi.waitFor(() => expect(connectionBytes(stream)).toBeGreaterThan(0), 20_000)
  })

  /** Opens one stream above the limit each second, which is slow enough for the limit on negotiations. */
  function causeResets(isRead: boolean): void {
    const [, own] = multiaddrConnectionPair()
    vi.spyOn(own, 'send').mockReturnValue(isRead)
    const now = vi.spyOn(performance, 'now').mockReturnValue(0)
    onTestFinished(() => now.mockRestore())
    const mux = muxer({ ...OPTIONS, inboundStreamsMax: 0 })().createStreamMuxer(own) as Muxer
    for (let second = 0; second < UNSENT_CONTROLS_MAX + 2; second++) {
      now.mockReturnValue(1_000 * second)
      mux.onData(message(0, 1, 0))
    }
  }

  it('keeps the connection open if the peer triggers many stream resets and reads the reset messages', () => {
    expect(() => causeResets(true)).not.toThrow()
  })

  it('closes the connection if the peer triggers many stream resets and never reads the reset messages', () => {
    expect(() => causeResets(false)).toThrow('is not reading the control messages')
  })

  it.each([
    ['data for an unknown stream', 100, Buffer.concat([message(1, 7, 60_000), Buffer.alloc(60_000)])],
    ['messages without data', 10, Buffer.concat(Array(1_000).fill(message(2, 7, 0)))],
    ['small chunks', 1_000, message(2, 7, 0)],
  ])(
    "P4: stops reading from a peer that floods it with %s, and resumes once the peer's budget has refilled",
    async (_, times, chunk) => {
      vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] })
      onTestFinished(() => void vi.useRealTimers())
      const [, own] = multiaddrConnectionPair()
      const onPause = vi.fn()
      const mux = muxer({ ...OPTIONS, onPause })().createStreamMuxer(own) as Muxer
      for (let i = 0; i < times; i++) mux.onData(chunk)
      await vi.advanceTimersByTimeAsync(100)
      expect(own).toHaveProperty('readStatus', 'paused')
      await vi.advanceTimersByTimeAsync(1_000)
      expect(own).toHaveProperty('readStatus', 'readable')
      expect(onPause).toHaveBeenCalledOnce()
    },
  )

  it('keeps the connection open when data arrives for an unknown stream', async () => {
    const { peer, own } = attacked()
    peer.send(message(1, 7, 2, 1, 2))
    await turns()
    expect(own.status).toBe('open')
  })
})
