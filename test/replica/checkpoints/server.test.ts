import { expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { decodeFrame, encodeFrame } from '../../../src/protocol/codec/frame.ts'
import { encodeWire, wire } from '../../../src/protocol/codec/wire.ts'
import { LIMITS } from '../../../src/protocol/types/index.ts'
import { CheckpointServer } from '../../../src/replica/sync/checkpoints/checkpoint-server.ts'
import { LEASE_IDLE_MS_MAX, RETAINED_MS_MAX } from '../../../src/replica/sync/timing.ts'
import { silent } from '../../support/in-process.ts'
import { ManualClock } from '../../support/manual-clock.ts'

const OBSERVER = 100

function setUp() {
  const clock = new ManualClock()
  const listed = new Set(['a', 'b', 'c'])
  const held: string[] = []
  const disk = { hasRoomForHistory: true }
  async function read(name: string) {
    if (name === 'failing') throw new Error('too many open files')
    return name === 'missing' ? undefined : new Uint8Array(10)
  }
  async function open(root: string) {
    if (!listed.has(root)) return undefined
    held.push(root)
    return { read, release: () => held.splice(held.indexOf(root), 1) }
  }
  const context = { views: { isVoter: (id: number) => id < OBSERVER } }
  const server = new CheckpointServer({ checkpoints: { open }, clock, context, host: { disk }, logger: silent })
  /** Returns the lengths of the chunks in the reply. */
  const ask = async (peer: number, root: string, names = ['x'], bytesMax = 100) =>
    (await server.answer(peer, { id: 1, root, names }, bytesMax)).map(({ length }) => length)
  const pass = (ms: number) => {
    clock.advance(ms)
    server.tick()
  }
  return { ask, disk, held, listed, pass }
}

it('sends what fits but at least one chunk, and says what it lacks', async () => {
  const { ask } = setUp()
  expect(await ask(0, 'a', ['x', 'y', 'z'], 25)).toEqual([10, 10])
  expect(await ask(0, 'a', ['x', 'y'], 1)).toEqual([10])
  expect(await ask(0, 'a', ['x', 'missing', 'y'])).toEqual([10, 0])
  expect(await ask(0, 'a', ['failing'])).toEqual([])
  expect(await ask(0, 'unknown')).toEqual([])
})

it('keeps serving a superseded checkpoint to the peer that is fetching it, for a limited time', async () => {
  const { ask, held, listed, pass } = setUp()
  await ask(0, 'a')
  listed.clear()
  expect(await ask(1, 'a')).toEqual([])
  for (let ms = 0; ms <= RETAINED_MS_MAX; ms += LEASE_IDLE_MS_MAX) {
    expect(await ask(0, 'a')).toEqual([10])
    pass(LEASE_IDLE_MS_MAX)
  }
  expect([await ask(0, 'a'), held]).toEqual([[], []])
})

it('ends a lease if the peer moves on or is idle, or the disk runs low', async () => {
  const { ask, disk, held, pass } = setUp()
  await ask(0, 'a')
  await ask(0, 'b')
  expect(held).toEqual(['b'])
  pass(LEASE_IDLE_MS_MAX + 1)
  expect(held).toEqual([])
  await ask(0, 'a')
  disk.hasRoomForHistory = false
  pass(0)
  expect(held).toEqual([])
})

it('retains two checkpoints for observers, whose leases never displace those of voters', async () => {
  const { ask, held } = setUp()
  for (const [i, root] of ['a', 'b', 'c'].entries()) expect(await ask(OBSERVER + i, root)).toEqual([10])
  expect(held).toEqual(['a', 'b'])
  await ask(0, 'c')
  expect(held).toEqual(['a', 'b', 'c'])
})

it('decodes only frames that are within their bounds', () => {
  const name = 'ab'.repeat(32)
  const decode = (bytes: Uint8Array) => decodeFrame(nativeSuite.sha256, bytes)
  const request = (length: number) => ({ id: 7, root: name, names: Array(length).fill(name) })
  const reply = (length: number) => ({ id: 7, chunks: Array.from({ length }, (_, i) => new Uint8Array(i)) })
  const carry = (frame) => decode(encodeFrame(frame))
  for (const length of [0, LIMITS.fetchItemsMax]) {
    expect(carry({ kind: 'checkpoint-request', request: request(length) })?.request).toEqual(request(length))
    const { id, chunks } = carry({ kind: 'checkpoint-reply', reply: reply(length) }).reply
    expect({ id, chunks: chunks.map((chunk) => new Uint8Array(chunk)) }).toEqual(reply(length))
  }
  expect(carry({ kind: 'checkpoint-request', request: request(LIMITS.fetchItemsMax + 1) })).toBeUndefined()
  expect(carry({ kind: 'checkpoint-reply', reply: reply(LIMITS.fetchItemsMax + 1) })).toBeUndefined()
  const [whole, short] = [new Uint8Array(32), new Uint8Array(31)]
  for (const checkpointRequest of [{ root: short }, { root: whole, names: [short] }, { root: whole, id: 2 ** 60 }])
    expect(decode(encodeWire(wire.Frame, { checkpointRequest }))).toBeUndefined()
})
