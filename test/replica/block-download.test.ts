import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { MIB } from '../../src/base/units.ts'
import { decodeFrame } from '../../src/protocol/codec/frame.ts'
import type { BlockRecord, ReplicaId } from '../../src/protocol/types/index.ts'
import { PeerStatuses } from '../../src/replica/peering/peer-statuses.ts'
import { Fetcher } from '../../src/replica/sync/fetcher.ts'
import { BlockDownload } from '../../src/replica/sync/transfer/block-download.ts'
import { PeerSpeeds } from '../../src/replica/sync/transfer/peer-speeds.ts'
import { silent, statusOf } from '../support/in-process.ts'
import { ManualClock } from '../support/manual-clock.ts'

const STEP_MS = 10

/** A server that does not pace its replies. */
interface Peer {
  readonly bytesPerMs: number
  readonly claims?: number
  readonly fault?: 'withholds' | 'forges'
  readonly delayMs?: number
  readonly blocksMax?: number
  /** Its replies extend to a multiple of this height. */
  readonly certifiesEvery?: number
}

const GOOD: Peer = { bytesPerMs: 1_000 }

class Downloading {
  readonly clock = new ManualClock()
  readonly asked: { readonly peer: ReplicaId; readonly from: number; readonly to: number }[] = []
  readonly adopter = {
    isReady: true,
    next: 1,
    adopt: (peer: ReplicaId, records: readonly BlockRecord[]): void => {
      if (this.#peers[peer]?.fault === 'forges') return
      for (const { sealed } of records) if (sealed.header.height === this.adopter.next) this.adopter.next += 1
    },
  }
  readonly download: BlockDownload
  readonly #fetcher: Fetcher
  height: number
  sentBlocks = 0
  readonly #peers: readonly Peer[]
  readonly #blockBytes: number
  readonly #statuses = new PeerStatuses()
  readonly #arriving = new Map<ReplicaId, () => number>()

  constructor(peers: readonly Peer[], height: number, blockBytes = 10_000) {
    this.#peers = peers
    this.height = height
    this.#blockBytes = blockBytes
    const modules = {
      adopter: this.adopter,
      clock: this.clock,
      counters: { add: () => undefined },
      logger: silent,
      peering: {
        measures: { shortestRoundTripTo: () => 0 },
        peers: this.#statuses,
        ingress: { reject: () => undefined },
      },
      execution: { store: { digests: () => [] } },
      transfer: { height: undefined },
      transport: {
        arrivingBytes: (peer: ReplicaId) => this.#arriving.get(peer)?.() ?? 0,
        connected: () => [...peers.keys()],
        send: (peer: ReplicaId, _: string, bytes: Uint8Array) => this.#serve(peer, bytes),
      },
    }
    const speeds = new PeerSpeeds(modules)
    this.#fetcher = new Fetcher({ ...modules, speeds, report: () => undefined })
    this.download = new BlockDownload({ ...modules, speeds, fetcher: this.#fetcher })
  }

  reply(peer: ReplicaId, blocks: readonly BlockRecord[], bytes: number): void {
    this.#fetcher.onReply(peer, { kind: 'reply', reply: { batches: [], values: [], blocks } }, bytes)
  }

  #serve(peer: ReplicaId, bytes: Uint8Array): boolean {
    const frame = decodeFrame(nativeSuite.sha256, bytes)
    const { fromHeight: from, toHeight: to } = frame?.kind === 'fetch' ? frame.request : expect.fail()
    const { bytesPerMs, fault, delayMs = 0, blocksMax = 64, certifiesEvery = 1 } = this.#peers[peer] ?? expect.fail()
    this.asked.push({ peer, from, to })
    const last = Math.min(Math.ceil(to / certifiesEvery) * certifiesEvery, this.height, from + blocksMax - 1)
    if (fault === 'withholds' || last < from) return true
    const records = recordsOf(from, last)
    const size = records.length * this.#blockBytes
    const beginsMs = this.clock.monotonicMs() + delayMs
    this.sentBlocks += records.length
    this.#arriving.set(peer, () => Math.max(0, this.clock.monotonicMs() - beginsMs) * bytesPerMs)
    this.clock.after(delayMs + size / bytesPerMs, () => {
      this.#arriving.delete(peer)
      this.reply(peer, records, size)
    })
    return true
  }

  step(): void {
    for (const [id, { claims = this.height }] of this.#peers.entries()) {
      if (!this.#arriving.has(id)) this.#statuses.note(id, statusOf({ final: claims }), this.clock.monotonicMs())
    }
    this.download.request([...this.#peers.keys()])
    this.clock.advance(STEP_MS)
  }

  /** Returns the time until all blocks are adopted, ms. */
  run(limitMs = 100_000): number {
    let ms = 0
    for (; this.adopter.next <= this.height && ms < limitMs; ms += STEP_MS) this.step()
    return ms
  }
}

function recordsOf(from: number, to: number): readonly BlockRecord[] {
  const record = (height: number) => ({ sealed: { header: { height } }, body: Uint8Array.of(1) }) as BlockRecord
  return Array.from({ length: to - from + 1 }, (_, i) => record(from + i))
}

describe('T6: downloading blocks', () => {
  it('uses several peers at once, and requests each block once', () => {
    const test = new Downloading([GOOD, GOOD, GOOD], 900)
    expect(test.run()).toBeLessThan(3_500)
    expect(test.sentBlocks).toBe(900)
  })

  it.each([
    [100, 3],
    [1_000, 8],
    [100_000, 64],
  ])('adapts to a link of %i bytes per ms by requesting %i blocks at a time', (bytesPerMs, count) => {
    const test = new Downloading([{ bytesPerMs }], 200)
    test.run()
    const { from, to } = test.asked.at(-1) ?? expect.fail()
    expect(to - from + 1).toBe(count)
  })

  it('requests the next blocks immediately if a peer sent fewer than requested', () => {
    expect(new Downloading([{ ...GOOD, blocksMax: 1 }], 20).run()).toBe(20 * STEP_MS)
  })

  it('waits for a block that takes 16 s to arrive', () => {
    const slow: Peer = { bytesPerMs: 250, blocksMax: 1 }
    const test = new Downloading([slow, slow, slow], 6, 4_000_000)
    expect(test.run()).toBeLessThanOrEqual(64_000)
    expect(test.sentBlocks).toBe(6)
  })

  it('accepts a late reply, and does not ask that peer again in the meantime', () => {
    const test = new Downloading([{ ...GOOD, delayMs: 20_000 }], 4)
    expect(test.run()).toBeLessThan(20_100)
    expect(test.asked).toHaveLength(1)
  })

  it('fetches under 30 % more blocks than it needs, even if only every fourth block has a certificate', () => {
    const sparse: Peer = { ...GOOD, certifiesEvery: 4 }
    const test = new Downloading([sparse, sparse, sparse], 400, 100_000)
    expect(test.run()).toBeLessThan(20_000)
    expect(test.sentBlocks).toBeLessThan(1.3 * 400)
  })

  it.each<[string, Peer]>([
    ['is silent', { ...GOOD, fault: 'withholds', claims: 2 ** 50 }],
    ['sends only one byte per ms', { bytesPerMs: 1 }],
    ['sends one block just before each deadline', { ...GOOD, delayMs: 700, blocksMax: 1 }],
    ['sends garbage quickly', { bytesPerMs: 100_000, fault: 'forges' }],
  ])('switches away from a peer that %s', (_, faulty) => {
    const test = new Downloading([faulty, GOOD, GOOD], 600)
    expect(test.run()).toBeLessThan(4_000)
    expect(test.asked.filter(({ peer }) => peer === 0)).toHaveLength(1)
  })

  it('stops requesting while 16 MiB of blocks are waiting for execution', () => {
    const test = new Downloading([{ bytesPerMs: 10_000 }], 100, MIB)
    test.adopter.isReady = false
    test.run(10_000)
    expect(test.sentBlocks).toBe(16)
    test.adopter.isReady = true
    expect(test.run()).toBeLessThan(10_000)
  })

  it('discards later blocks that a peer sends unrequested', () => {
    const test = new Downloading([GOOD], 8)
    test.step()
    for (const peer of [0, 3]) test.reply(peer, recordsOf(5, 8), 1_000)
    test.run()
    expect(test.asked.map(({ from }) => from)).toEqual([1, 5])
  })
})

it('O2: an observer waits only once for a voter that withholds the blocks it advertises', () => {
  const test = new Downloading([{ ...GOOD, fault: 'withholds', claims: 1_000 }, GOOD], 1)
  expect(test.run()).toBeLessThan(900)
  for (let i = 0; i < 4; i++) {
    test.step()
    test.height += 1
    expect(test.run()).toBe(STEP_MS)
  }
})
