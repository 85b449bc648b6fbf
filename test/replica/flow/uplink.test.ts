import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { Random } from '../../../src/base/random.ts'
import { decodeFrame } from '../../../src/protocol/codec/frame.ts'
import { unpackFrame } from '../../../src/replica/common/deflation.ts'
import { WINDOW_BYTES_MIN } from '../../../src/replica/ordering/flow/send-window.ts'
import { Uplink } from '../../../src/replica/ordering/flow/uplink.ts'
import { BASE_DELAY_VALID_MS, IN_TRANSIT_MS_MAX, UNFILLED_WINDOW_MS } from '../../../src/replica/ordering/timing.ts'
import { transportMs, WASTE_MS_PER_SECOND } from '../../../src/replica/peering/peer-time.ts'

const PEERS = [1, 2, 3]
/** Compression leaves it as it is, so the line carries what the lane sends. */
const DATA = new Random(1).bytes(256 * 1024)

const pieceOf = (bytes) => ({
  author: 1,
  view: 0,
  length: 2 * bytes,
  root: DATA.subarray(0, 32),
  path: [],
  data: DATA.subarray(0, bytes),
})

/** Replica 0 of four on a first-in, first-out line, in steps of 1 ms. */
class Line {
  nowMs = 0
  bytesPerMs = 1_250
  oneWayMs = 15
  /** The queue of other traffic. */
  crossMs = 0
  /** Returns the time that a peer reports, or `undefined` to withhold the acknowledgement. */
  report = (_peer, receivedMs) => receivedMs
  isOpen = true
  data = DATA
  frames = []
  kinds = new Set()
  pieceBytes = 0
  saturated = []
  warnings = []
  notices = []
  counts = new Map()
  catchingUp = new Set()
  #busyUntilMs = 0
  #acknowledgements = []
  #number = 0

  constructor(changes = {}) {
    Object.assign(this, changes)
    const ids = [0, ...PEERS]
    const views = {
      current: { members: new Set(ids), view: { id: 0, replicas: ids.map((id) => ({ id })) } },
      othersThan: (self) => ids.filter((id) => id !== self),
    }
    this.uplink = new Uplink({
      context: { self: 0, views },
      clock: { monotonicMs: () => this.nowMs },
      peering: {
        measures: { isSaturated: () => this.saturated.includes(0) },
        peers: { isHeard: () => true, recent: () => ({}) },
      },
      cores: { core: { withholdsFrom: (peer) => this.catchingUp.has(peer), requestedRegency: () => 1 } },
      counters: { add: (name, count = 1) => this.counts.set(name, (this.counts.get(name) ?? 0) + count) },
      logger: { warn: (_, text) => this.warnings.push(text), info: (fields) => this.notices.push(fields) },
      transport: { send: (to, _, bytes) => this.isOpen && this.#send(to, bytes) },
    })
  }

  #send(to, bytes) {
    const { kind, sequence } = unpackFrame(nativeSuite.sha256, bytes).frame
    this.frames.push({ to, sequence })
    this.kinds.add(`${to} ${decodeFrame(nativeSuite.sha256, bytes).kind}`)
    if (kind === 'piece') this.pieceBytes += bytes.length
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.nowMs) + bytes.length / this.bytesPerMs
    const receivedMs = this.#busyUntilMs + this.crossMs + this.oneWayMs
    const claimedMs = this.report(to, receivedMs)
    if (sequence && claimedMs !== undefined)
      this.#acknowledgements.push({ to, sequence, claimedMs, atMs: receivedMs + this.oneWayMs })
    return true
  }

  publish(bytes) {
    this.#number += 1
    const batch = { number: this.#number, digest: `${this.#number}`, bytes: this.data.subarray(0, Math.max(1, bytes)) }
    this.uplink.publish(batch)
    return batch
  }

  /** Sends all that the window allows. Returns the busy share of the line, and its longest queue. */
  saturate(ms, { sends = true, pieceBytes = 0 } = {}) {
    let [busyMs, queueMs] = [0, 0]
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.nowMs++) {
      while (this.#acknowledgements[0]?.atMs <= this.nowMs) {
        const { to, sequence, claimedMs } = this.#acknowledgements.shift()
        this.uplink.acknowledged(to, sequence, claimedMs, this.saturated.includes(to))
      }
      if (pieceBytes > 0 && this.nowMs % 10 === 0) this.uplink.forwardPiece(pieceOf(pieceBytes))
      for (let i = 0; sends && i < 32 && this.uplink.room(Infinity) > 0; i++) this.publish(this.uplink.room(Infinity))
      if (this.nowMs % 1_000 === 0) this.uplink.check()
      if (this.#busyUntilMs > this.nowMs) busyMs += 1
      queueMs = Math.max(queueMs, this.#busyUntilMs - this.nowMs)
    }
    return { share: busyMs / ms, queueMs }
  }
}

function expectFullWithShortQueue(line) {
  line.saturate(4_000)
  const { share, queueMs } = line.saturate(11_000)
  expect(share).toBeGreaterThan(0.9)
  expect(queueMs).toBeLessThan(line.oneWayMs * 2 + 200)
}

describe('L9: the send window', () => {
  it.each([
    ['at 2 Mbit/s', { bytesPerMs: 250 }],
    ['at 10 Mbit/s', {}],
    ['on a long path', { bytesPerMs: 2_500, oneWayMs: 150 }],
    ['with clocks that drift', { report: (peer, ms) => peer * 1e9 + ms * 1.001 }],
    ['if a peer withholds its acknowledgements', { report: (peer, ms) => (peer === 1 ? undefined : ms) }],
    ['if the fastest peer claims a long queue', { report: (peer, ms) => (peer === 1 ? 9 * ms : ms) }],
    [
      'if the fastest peer claims a long queue on a long path',
      { oneWayMs: 150, report: (peer, ms) => (peer === 1 ? 9 * ms : ms) },
    ],
    ['if a peer claims that there is no queue', { report: (peer, ms) => (peer === 1 ? 0 : ms) }],
    ['if a peer is catching up', { catchingUp: new Set([1]) }],
  ])('fills the link and keeps the queue short %s', (_, changes) => expectFullWithShortQueue(new Line(changes)))

  it.each([
    ['slows down', { bytesPerMs: 250 }],
    ['speeds up', { bytesPerMs: 5_000 }],
    ['takes a longer route', { oneWayMs: 120 }],
  ])('fills the link and keeps the queue short after the link %s', (_, changes) => {
    const line = new Line()
    line.saturate(2_000)
    expectFullWithShortQueue(Object.assign(line, changes))
  })

  it('keeps the link more than 60 % busy even if another flow builds up a queue', () => {
    const line = new Line()
    line.saturate(1_000)
    line.crossMs = 200
    expect(line.saturate(8_000).share).toBeGreaterThan(0.6)
  })
})

describe('L9: a burst of transactions', () => {
  /** Returns an idle line whose window has grown, and whose next probe is not due for several seconds. */
  function idleLine() {
    const line = new Line()
    line.saturate(2_000)
    line.uplink.finalized(Infinity)
    return line
  }

  it('goes into one batch if all of it fits in the send window', () => {
    const { uplink } = idleLine()
    const bytes = Math.floor(uplink.windowBytes)
    expect(uplink.room(bytes)).toBe(bytes)
  })

  it('is split if it exceeds the free part of the send window', () => {
    const line = idleLine()
    const bytes = Math.floor(line.uplink.windowBytes)
    expect(line.uplink.room(bytes + 1)).toBeLessThan(bytes / 2)
    line.publish(1_000)
    expect(line.uplink.room(bytes)).toBeLessThan(bytes / 2)
  })

  it('starts with a small batch if the link is due to be probed', () => {
    const line = idleLine()
    line.nowMs += 10_000
    expect(line.uplink.room(Math.floor(line.uplink.windowBytes))).toBe(WINDOW_BYTES_MIN / PEERS.length)
  })
})

describe('L9: acknowledgements', () => {
  it('are not requested while each small batch is final before the next one is sent', () => {
    const line = new Line()
    for (let i = 0; i < 50; i++) line.uplink.finalized(line.publish(600).number)
    expect(line.frames.map(({ sequence }) => sequence)).toEqual(Array(150).fill(undefined))
  })

  it('open the send window only if they come from a quorum of members and cover data that was sent', () => {
    const line = new Line()
    line.publish(100_000)
    const claims = [
      [1, 1],
      [1, 1],
      [2, 2],
      [9, 1],
    ]
    expect(claims.map(([peer, sequence]) => line.uplink.acknowledged(peer, sequence, 0))).toEqual([
      true,
      false,
      false,
      false,
    ])
    expect(line.uplink.room(1)).toBe(0)
    line.uplink.acknowledged(2, 1, 0)
    expect(line.uplink.room(1)).toBeGreaterThan(0)
  })

  it('of a peer that is catching up cannot open the send window alone', () => {
    const line = new Line({ catchingUp: new Set([1]) })
    line.publish(100_000)
    line.uplink.acknowledged(1, 1, 0)
    expect(line.uplink.room(1)).toBe(0)
    line.uplink.acknowledged(2, 1, 0)
    expect(line.uplink.room(1)).toBeGreaterThan(0)
  })

  it('are still needed from Q - 1 peers if others claim to be catching up', () => {
    const line = new Line({ catchingUp: new Set([1]) })
    line.publish(100_000)
    line.uplink.acknowledged(2, 1, 0)
    expect(line.uplink.room(1)).toBe(0)
  })

  it('are not needed once a batch is final', () => {
    const line = new Line()
    line.uplink.finalized(line.publish(100_000).number)
    expect(line.uplink.room(1)).toBeGreaterThan(0)
  })
})

describe('L9: a batch is sent again', () => {
  function resend(line, batch) {
    line.frames.length = 0
    line.uplink.forward(PEERS, batch)
    return line.frames.map(({ to }) => to)
  }

  it('once a later batch or ping has reached the peer, or when the transit timeout expires', () => {
    const line = new Line({ nowMs: 10 })
    const batch = line.publish(100_000)
    line.publish(100_000)
    line.nowMs += IN_TRANSIT_MS_MAX - 1
    line.uplink.pong(3, 9)
    expect(resend(line, batch)).toEqual([])
    line.uplink.acknowledged(1, 2, 0)
    line.uplink.pong(2, 11)
    expect(resend(line, batch)).toEqual([1, 2])
    line.nowMs += 1
    expect(resend(line, batch)).toEqual([3])
  })

  it('immediately if the transport refused it', () => {
    const line = new Line({ isOpen: false })
    const batch = line.publish(100_000)
    line.isOpen = true
    expect(resend(line, batch)).toEqual(PEERS)
  })
})

describe('L9: a peer that is catching up', () => {
  it('gets no batch, whether small, large or forwarded, which is counted and logged once', () => {
    const line = new Line({ catchingUp: new Set([1]) })
    line.publish(100)
    line.uplink.forward([1], line.publish(100_000))
    expect(line.frames.map(({ to }) => to)).toEqual([2, 3, 2, 3])
    expect([line.counts.get('catch-up.frames-withheld'), line.notices]).toEqual([3, [{ peers: '1' }]])
  })

  it('can fetch a withheld batch at once, and is sent it again after it has caught up', () => {
    const line = new Line({ catchingUp: new Set([1]) })
    const batch = line.publish(100_000)
    expect(line.uplink.isInTransit(1, batch.digest)).toBe(false)
    line.catchingUp.clear()
    line.uplink.forward(PEERS, batch)
    expect(line.frames.map(({ to }) => to)).toEqual([2, 3, 1])
  })
})

describe('the uplink', () => {
  it("is reported as the bottleneck while it is saturated, and then limits admission to a few seconds' worth of bytes", () => {
    const line = new Line()
    line.saturate(5_001)
    const { limited, bytesPerS } = line.uplink.status(0)
    expect([limited, line.warnings]).toEqual([true, ['the uplink is the bottleneck, so transactions wait']])
    expect(bytesPerS / 1_250_000).toBeCloseTo(1, 1)
    const secondsFor = (bytes) => (PEERS.length * bytes) / bytesPerS
    expect(secondsFor(line.uplink.capacityBytes)).toBeLessThan(3)
    expect(secondsFor(line.uplink.burstBytes)).toBeLessThan(8)
    line.uplink.unblocked()
    line.uplink.check()
    expect([line.uplink.isLimited, line.uplink.burstBytes]).toEqual([false, Infinity])
  })

  it('is not reported as the bottleneck if no quorum responds', () => {
    const line = new Line({ report: () => undefined })
    line.saturate(5_001)
    expect([line.uplink.isLimited, line.warnings]).toEqual([false, []])
  })

  it('resets its send window after two idle minutes', () => {
    const line = new Line({ bytesPerMs: 12_500 })
    const initial = line.uplink.windowBytes
    line.saturate(1_000)
    expect(line.uplink.windowBytes).toBeGreaterThan(8 * initial)
    for (; line.nowMs < 120_000; line.nowMs += 1_000) line.uplink.check()
    expect(line.uplink.windowBytes).toBe(initial)
  })
})

describe('L9: a full line', () => {
  it.each([
    [[0], 'whole'],
    [[1, 2], 'whole'],
    [[1], 'compressed'],
  ])('with the replicas %j short of CPU time, sends %s batches', (saturated, mode) => {
    const line = new Line({ saturated })
    line.saturate(3_000)
    expect(line.uplink.mode).toBe(mode)
  })

  it('compresses for every peer once the line is full', () => {
    const line = new Line({ data: new Uint8Array(DATA.length) })
    line.saturate(2_000)
    line.kinds.clear()
    line.saturate(2_000)
    expect([...line.kinds].sort()).toEqual(['1 deflated', '2 deflated', '3 deflated'])
    expect(line.uplink.status(0).mode).toBe('compressed')
  })
})

describe("L11: another author's pieces", () => {
  it('fill an idle line without a long queue', () => {
    const line = new Line()
    line.saturate(3_000, { sends: false, pieceBytes: 5_900 })
    const { share, queueMs } = line.saturate(11_000, { sends: false, pieceBytes: 5_900 })
    expect([share > 0.9, queueMs < 250], `${share} ${queueMs}`).toEqual([true, true])
    expect([...line.kinds].sort()).toEqual(['1 mark', '2 piece', '3 piece'])
    expect([line.counts.get('spreading.pieces-dropped'), line.uplink.forwards]).toEqual([undefined, true])
  })

  it('are not forwarded by a line that cannot keep up, which says so, and tries again ever more rarely', () => {
    const line = new Line()
    const busySeconds = Array.from({ length: 120 }, (_, second) => {
      const { share, queueMs } = line.saturate(1_000, { sends: false, pieceBytes: 20_000 })
      expect(queueMs).toBeLessThan(250)
      return share > 0.1 ? [second] : []
    })
    expect(busySeconds.flat()).toEqual([0, 10, 31, 71, 72, 112])
    expect([line.counts.get('spreading.pieces-dropped') > 0, line.uplink.forwards]).toEqual([true, false])
  })

  it("take nothing from the replica's own transactions", () => {
    const line = new Line()
    line.saturate(100)
    line.saturate(3_000, { pieceBytes: 5_000 })
    expect([line.pieceBytes, line.uplink.forwards]).toEqual([0, false])
  })

  it('do not hold up the lane before a probe if their acknowledgements are lost', () => {
    const line = new Line({ oneWayMs: 100 })
    line.saturate(4_000)
    line.saturate(1_000, { sends: false })
    line.uplink.unblocked()
    line.nowMs += UNFILLED_WINDOW_MS
    const batch = line.publish(0.6 * line.uplink.windowBytes)
    line.nowMs += BASE_DELAY_VALID_MS
    line.uplink.forwardPiece(pieceOf(4_000))
    expect(line.pieceBytes).toBeGreaterThan(0)
    // The unused window is halved, so the lane must wait for its batch.
    line.uplink.check()
    expect(line.uplink.room(Infinity)).toBe(0)
    line.uplink.finalized(batch.number)
    expect(line.uplink.room(Infinity)).toBeGreaterThan(0)
  })

  it('are not forwarded if one would block the line', () => {
    const line = new Line()
    line.saturate(1_000, { sends: false, pieceBytes: 250_000 })
    expect(line.pieceBytes).toBe(0)
  })

  it("stay far within each receiver's budget on a fast line", () => {
    const line = new Line({ bytesPerMs: 125_000, oneWayMs: 1 })
    line.saturate(1_000, { sends: false, pieceBytes: 20_000 })
    line.saturate(9_000, { sends: false, pieceBytes: 80_000 })
    const receiverMsPerSecond = transportMs(line.pieceBytes / 2 / 10)
    expect(receiverMsPerSecond).toBeGreaterThan(10)
    expect(receiverMsPerSecond).toBeLessThan(0.4 * WASTE_MS_PER_SECOND.batches)
  })
})
