import { beforeEach, describe, expect, it } from 'vitest'
import { CounterMap } from '../../src/node/monitoring/counters.ts'
import { PeerStatuses } from '../../src/replica/peering/peer-statuses.ts'
import { LEASE_IDLE_MS_MAX, RETAINED_MS_MAX } from '../../src/replica/sync/timing.ts'
import { SnapshotLeases } from '../../src/replica/sync/transfer/snapshot-leases.ts'
import { silent, statusOf } from '../support/in-process.ts'

/** Height of the older of the two current snapshots. */
const CURRENT = 100

let nowMs: number
let disk: { hasRoomForHistory: boolean }
let peers: PeerStatuses
let counters: CounterMap
let warnings: object[]
let leases: SnapshotLeases

beforeEach(() => {
  nowMs = 1_000
  disk = { hasRoomForHistory: true }
  peers = new PeerStatuses()
  counters = new CounterMap()
  warnings = []
  const logger = { ...silent, warn: (fields: object) => warnings.push(fields) }
  leases = new SnapshotLeases({
    clock: { monotonicMs: () => nowMs },
    counters,
    host: { disk },
    logger,
    peering: { peers },
  })
})

const retained = (...superseded: number[]) => [...leases.retain(superseded, CURRENT)]
const report = (peer: number, final: number) => peers.note(peer, statusOf({ final }), nowMs)

describe('T6: a superseded snapshot', () => {
  it('is retained only if a peer is using it, and increments the `snapshot.retained` counter only once', () => {
    leases.renew(1, 20)
    expect(retained(10, 20, 30)).toEqual([20])
    expect(retained(20)).toEqual([20])
    expect([...counters.entries()]).toEqual([['snapshot.retained', 1]])
    expect(warnings).toEqual([])
  })

  it('is dropped once its peer has been idle for too long', () => {
    leases.renew(1, 20)
    nowMs += LEASE_IDLE_MS_MAX
    expect(retained(20)).toEqual([20])
    nowMs += 1
    expect(retained(20)).toEqual([])
  })

  it('is retained while its peer fetches the following blocks, until the peer reaches a current snapshot', () => {
    leases.renew(1, 20)
    for (const final of [20, 60, CURRENT - 1]) {
      nowMs += LEASE_IDLE_MS_MAX
      report(1, final)
      expect(retained(20)).toEqual([20])
    }
    report(1, CURRENT)
    expect(retained(20)).toEqual([])
    expect(warnings).toEqual([])
  })

  it("is retained for a peer that requested it before it was superseded, even if that peer's height is above the previous snapshot's", () => {
    report(1, CURRENT + 5)
    leases.renew(1, CURRENT + 10)
    expect(retained()).toEqual([])
    expect([...leases.retain([CURRENT + 10], CURRENT + 20)]).toEqual([CURRENT + 10])
  })

  it('is dropped when its peer switches to another snapshot, so at most one is retained per peer', () => {
    leases.renew(1, 10)
    leases.renew(1, 20)
    leases.renew(2, 30)
    expect(retained(10, 20, 30)).toEqual([20, 30])
  })

  it('is dropped with a warning if two older ones are already retained', () => {
    for (const peer of [1, 2, 3]) leases.renew(peer, 10 * peer)
    expect(retained(10, 20, 30)).toEqual([10, 20])
    expect(warnings).toEqual([{ height: 30, peers: '3', reason: 'too many snapshots are retained' }])
    expect(new Map(counters.entries()).get('snapshot.dropped-in-use')).toBe(1)
  })

  it('is dropped with a warning after a day, even if its peer keeps requesting parts', () => {
    const retainedAfter = (ms: number) => {
      nowMs += ms
      leases.renew(1, 20)
      return retained(20)
    }
    expect(retainedAfter(0)).toEqual([20])
    expect(retainedAfter(RETAINED_MS_MAX)).toEqual([20])
    expect(retainedAfter(1)).toEqual([])
    expect(warnings).toEqual([{ height: 20, peers: '1', reason: 'it has been retained for too long' }])
  })

  it('is dropped with a warning when disk space is low', () => {
    leases.renew(1, 20)
    expect(retained(20)).toEqual([20])
    disk.hasRoomForHistory = false
    expect(retained(20)).toEqual([])
    expect(warnings).toEqual([{ height: 20, peers: '1', reason: 'disk space is low' }])
  })
})
