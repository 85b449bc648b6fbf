import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import {
  backfillFrame,
  manifestFrame,
  type Purpose,
  purposeOf,
  type ReplyFrame,
  type RequestFrame,
  repairFrame,
  snapshotFrame,
} from '../../src/protocol/codec/download.ts'
import { decodeFrame, type SnapshotReply } from '../../src/protocol/codec/frame.ts'
import type { BlockRecord, ReplicaId } from '../../src/protocol/types/index.ts'
import { PeerStatuses } from '../../src/replica/peering/peer-statuses.ts'
import type { Demand, Failure, Verdict, Wanted } from '../../src/replica/sync/fetch-job.ts'
import { Fetcher } from '../../src/replica/sync/fetcher.ts'
import { LATE_MS_MIN, LOST_MS } from '../../src/replica/sync/timing.ts'
import { PeerSpeeds } from '../../src/replica/sync/transfer/peer-speeds.ts'
import { ManualClock } from '../support/manual-clock.ts'

const BLOCKS = { fromHeight: 1, toHeight: 4 }
const FRAMES: Readonly<Record<Purpose, RequestFrame>> = {
  'catch-up': { kind: 'fetch', request: { ...BLOCKS, batches: [], values: [], held: [] } },
  snapshot: snapshotFrame(30, BLOCKS),
  backfill: backfillFrame(1, BLOCKS),
  repair: repairFrame(BLOCKS),
}
const BACKOFF_MS = 100_000

function replyTo(frame: RequestFrame): ReplyFrame {
  if (frame.kind === 'snapshot-request') {
    const reply: SnapshotReply = { height: frame.request.height, manifest: new Uint8Array(), chunks: [], blocks: [] }
    return { kind: 'snapshot-reply', reply }
  }
  const block = { sealed: { header: { height: frame.request.fromHeight } }, body: Uint8Array.of(1) } as BlockRecord
  return { kind: 'reply', reply: { batches: [], values: [], blocks: [block] } }
}

function setUp() {
  const clock = new ManualClock()
  const sent: [Purpose, ReplicaId][] = []
  const rejected: string[] = []
  const errors: unknown[] = []
  const unreachable = new Set<ReplicaId>()
  const peers = new PeerStatuses()
  const fetcher = new Fetcher({
    clock,
    counters: { add: () => undefined },
    peering: { ingress: { reject: (reason) => void rejected.push(reason) }, peers },
    report: (event) => void errors.push(event.kind === 'failed' && event.error),
    speeds: new PeerSpeeds({ clock, peering: { measures: { shortestRoundTripTo: () => 0 }, peers }, transport: {} }),
    transport: {
      connected: () => [],
      send: (peer, _, bytes) => {
        if (!unreachable.has(peer)) sent.push([purposeOf(decodeFrame(nativeSuite.sha256, bytes) as RequestFrame), peer])
        return !unreachable.has(peer)
      },
    },
  })

  /** Registers a job that requests only when the test tells it to, and backs off after every failure but lateness. */
  function add(purpose: Purpose, verify: () => Promise<Verdict> = async () => 'useful') {
    const failures: [Failure, ReplicaId][] = []
    const verified: ReplicaId[] = []
    let demand: Demand<Wanted> | undefined
    const queue = fetcher.register<Wanted, ReplyFrame['reply']>({
      purpose,
      isBackground: purpose === 'backfill' || purpose === 'repair',
      plan: () => demand,
      verify: (peer) => {
        verified.push(peer)
        return verify()
      },
      penalize: (peer, failure) => {
        failures.push([failure, peer])
        return failure === 'late' ? 0 : BACKOFF_MS
      },
    })
    /** Polls, and returns the peers that were asked. */
    const ask = (from: readonly ReplicaId[], more: Partial<Demand<Wanted>> = {}): readonly ReplicaId[] => {
      const before = sent.length
      demand = { peers: from, concurrency: 1, next: () => ({ frame: FRAMES[purpose], lostMs: 5_000 }), ...more }
      queue.poll()
      demand = undefined
      return sent.slice(before).map(([, peer]) => peer)
    }
    const receive = (peer: ReplicaId) => fetcher.onReply(peer, replyTo(FRAMES[purpose]), 100)
    const answer = async (peer: ReplicaId): Promise<void> => {
      receive(peer)
      await fetcher.idle()
    }
    return { answer, ask, failures, queue, receive, verified }
  }
  return { add, clock, errors, fetcher, rejected, unreachable }
}

describe('the fetcher', () => {
  it('asks the least recently asked peer first, separately in each rotation', async () => {
    const job = setUp().add('snapshot')
    for (const expected of [0, 1, 2, 0]) {
      expect(job.ask([0, 1, 2])).toEqual([expected])
      await job.answer(expected)
    }
    expect(job.ask([0, 1, 2], { rotation: 'other' })).toEqual([0])
  })

  it("keeps to a job's concurrency, with one request per peer", () => {
    const job = setUp().add('snapshot')
    expect(job.ask([0, 1, 2], { concurrency: 2 })).toEqual([0, 1])
    expect(job.ask([0, 1, 2], { concurrency: 9 })).toEqual([2])
    expect(job.ask([3], { counted: [3] })).toEqual([3])
  })

  it('T6: asks another peer once a request is late, and still accepts its reply', async () => {
    const { add, clock } = setUp()
    const job = add('snapshot')
    job.ask([0, 1])
    clock.advance(LATE_MS_MIN - 1)
    expect(job.ask([0, 1])).toEqual([])
    clock.advance(1)
    expect(job.ask([0, 1], { concurrency: 2 })).toEqual([1])
    await job.answer(0)
    expect([job.failures, job.verified]).toEqual([[['late', 0]], [0]])
  })

  it('refuses the reply to a lost request, and asks that peer again after its backoff', async () => {
    const { add, clock, fetcher, rejected } = setUp()
    const job = add('snapshot')
    job.ask([0])
    clock.advance(LOST_MS)
    expect(job.ask([0])).toEqual([])
    await job.answer(0)
    expect([job.failures.at(-1), job.verified, rejected]).toEqual([['lost', 0], [], ['unwanted-reply']])
    // Disconnecting does not end a backoff.
    fetcher.tick()
    expect(job.ask([0])).toEqual([])
    clock.advance(BACKOFF_MS)
    expect(job.ask([0])).toEqual([0])
  })

  it('moves on at once if a request cannot be sent', () => {
    const { add, unreachable } = setUp()
    const job = add('snapshot')
    unreachable.add(0)
    expect([job.ask([0, 1]), job.failures]).toEqual([[1], [['unsent', 0]]])
  })

  it('routes each reply to the job that requested it, and accepts it only once', async () => {
    const { add, fetcher, rejected } = setUp()
    const jobs = (['repair', 'backfill', 'snapshot', 'catch-up'] as const).map((purpose) => add(purpose))
    for (const job of jobs) expect(job.ask([0])).toEqual([0])
    for (const outdated of [backfillFrame(2, BLOCKS), snapshotFrame(20, BLOCKS)])
      fetcher.onReply(0, replyTo(outdated), 100)
    expect(rejected).toHaveLength(2)
    for (const [i, job] of jobs.entries()) {
      job.receive(0)
      await job.answer(0)
      expect(jobs.map(({ verified }) => verified.length)).toEqual(jobs.map((_, other) => Number(other <= i)))
    }
    expect(rejected).toHaveLength(6)
  })

  it('applies a penalty when a job judges a reply later', async () => {
    const job = setUp().add('catch-up')
    job.ask([0])
    await job.answer(0)
    job.queue.judge(0, 'invalid')
    job.queue.judge(0, 'useful')
    expect(job.ask([0])).toEqual([])
  })

  it('does not verify a reply whose request was cancelled while it waited', async () => {
    const { add, fetcher } = setUp()
    const job = add('snapshot')
    job.ask([0])
    job.receive(0)
    job.queue.cancel()
    await fetcher.idle()
    expect(job.verified).toEqual([])
  })

  it('stops a job whose step fails, and reports the error', async () => {
    const { add, errors } = setUp()
    const error = new Error('the disk failed')
    const job = add('snapshot', () => Promise.reject(error))
    job.ask([0, 1], { concurrency: 2 })
    job.receive(0)
    await job.answer(1)
    expect([errors, job.verified, job.ask([2], { concurrency: 2 })]).toEqual([[error], [0], []])
  })
})

describe.each(['backfill', 'repair'] as const)('%s', (purpose) => {
  it('does not delay catch-up with its pending requests or its verification', async () => {
    const { add } = setUp()
    const [old, catchUp] = [add(purpose, () => new Promise(() => undefined)), add('catch-up')]
    expect(old.ask([0, 1], { concurrency: 2 })).toEqual([0, 1])
    expect(old.receive(0).reading).toBeUndefined()
    expect(catchUp.ask([0, 1], { concurrency: 2 })).toEqual([0, 1])
    await catchUp.receive(0).reading
    expect([old.verified, catchUp.verified]).toEqual([[0], [0]])
  })

  it('leaves a peer to catch-up, until that request is answered or late', async () => {
    const { add, clock } = setUp()
    const [old, catchUp] = [add(purpose), add('catch-up')]
    catchUp.ask([0, 1], { concurrency: 2 })
    expect(old.ask([0, 1, 2], { concurrency: 3 })).toEqual([2])
    await catchUp.answer(1)
    expect(old.ask([0, 1], { concurrency: 3 })).toEqual([1])
    clock.advance(LATE_MS_MIN)
    expect(old.ask([0])).toEqual([0])
  })

  it.each(['useless', 'invalid'] as const)(
    'does not ban a peer from catch-up for a reply that is %s',
    async (verdict) => {
      const { add } = setUp()
      const [old, catchUp] = [add(purpose, async () => verdict), add('catch-up')]
      old.ask([0])
      await old.answer(0)
      expect([old.ask([0]), catchUp.ask([0]), catchUp.failures]).toEqual([[], [0], []])
    },
  )
})

it('marks requests with the heights that peers expect', () => {
  const frames = [manifestFrame(), FRAMES.repair, FRAMES.snapshot, FRAMES.backfill]
  expect(frames.map(({ request }) => 'height' in request && request.height)).toEqual([0, 0, 30, 2 ** 52 + 1])
  expect(frames.map(purposeOf)).toEqual(['snapshot', 'repair', 'snapshot', 'backfill'])
})
