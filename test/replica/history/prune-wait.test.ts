import { beforeEach, describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { systemClock } from '../../../src/node/machine/system-clock.ts'
import { CounterMap } from '../../../src/node/monitoring/counters.ts'
import type { HistoryClaim } from '../../../src/protocol/codec/peer-status.ts'
import type { Ledger } from '../../../src/protocol/ports.ts'
import { DiskWatch } from '../../../src/replica/host/disk-watch.ts'
import { contextOf, type ReplicaContext } from '../../../src/replica/index.ts'
import { PeerStatuses } from '../../../src/replica/peering/peer-statuses.ts'
import { PruneWait } from '../../../src/replica/sync/history/prune-wait.ts'
import { appendBlocks, memoryDatabase, openWith } from '../../ledger/support.ts'
import { silent, statusOf, testGenesis, testReplica } from '../../support/in-process.ts'

const genesis = testGenesis(4)
const WAIT_MS = 1_000
const DUE = 50
const MIB = 1024 ** 2
const OBSERVER = 77

let context: ReplicaContext
let ledger: Ledger
let peers: PeerStatuses
let counters: CounterMap
let errors: object[]
let nowMs: number
let freeBytes: number
let disk: DiskWatch
const observers = new Map()

beforeEach(async () => {
  context = contextOf(genesis, genesis.replicas[0] ?? expect.fail(), nativeSuite)
  ledger = await openWith({ database: memoryDatabase() })
  // Their times are 1 ms apart.
  await appendBlocks(ledger, 60, { transactions: 0 })
  nowMs = ledger.tip().header.timeMs
  freeBytes = 2 ** 40
  observers.clear()
})

/** Starts a replica that has heard nobody yet. */
function start(waitMs = WAIT_MS): PruneWait {
  peers = new PeerStatuses()
  counters = new CounterMap()
  errors = []
  const logger = { ...silent, error: (fields: object) => errors.push(fields) }
  disk = new DiskWatch({ disk: { freeBytes: async () => freeBytes }, counters, logger: silent })
  const modules = {
    clock: systemClock,
    peering: { clocks: { networkMs: () => nowMs }, peers },
    counters,
    host: { disk },
    ledger,
    logger,
  }
  return new PruneWait({ context, ...modules, ordering: { roles: { observers } } }, waitMs)
}

const claim = (peer: number, history: Partial<HistoryClaim>) =>
  peers.note(peer, statusOf({ final: 60, history: { isFull: true, floor: 1, written: 60, gaps: [], ...history } }), 0)

/** Replicas 1 and 2 prune, and replica 3 is full. */
function started(third: Partial<HistoryClaim>, waitMs = WAIT_MS): PruneWait {
  const wait = start(waitMs)
  for (const peer of [1, 2]) claim(peer, { isFull: false, written: 3 })
  claim(3, third)
  return wait
}

const limit = (wait: PruneWait) => wait.limit(DUE, DUE)

describe('rule H3: pruning', () => {
  it.each<[string, Partial<HistoryClaim>, number]>([
    ['it has every block', {}, DUE],
    ['it lacks the blocks above its tip', { written: 20 }, 21],
    ['it has a gap', { gaps: [{ from: 7, to: 30 }] }, 7],
    ['its operator pruned old blocks', { floor: 31, gaps: [{ from: 1, to: 30 }], written: 40 }, 41],
  ])('keeps exactly the blocks that a full replica still needs when %s', (_, history, below) => {
    const wait = started(history)
    expect(limit(wait)).toBe(below)
    expect(wait.status()?.replicas).toEqual(
      below === DUE ? undefined : [{ replica: 3, organization: 'org3', needs: below }],
    )
    expect([errors, counters.get('history.pruned-in-spite')]).toEqual([[], 0])
  })

  it('does not wait for a full replica whose missing blocks have already been pruned', async () => {
    await ledger.prune(31)
    expect(limit(started({ gaps: [{ from: 7, to: 30 }] }))).toBe(DUE)
  })

  it('waits for a full replica that has never sent a status, or that is an observer', () => {
    expect(limit(start())).toBe(1)
    const wait = started({})
    observers.set(OBSERVER, { id: OBSERVER, ...testReplica(4) })
    claim(OBSERVER, { written: 9 })
    expect(limit(wait)).toBe(10)
    observers.clear()
    expect(limit(wait)).toBe(DUE)
  })

  it('does not wait for a full replica that has left the network, even while the pruning replica is still catching up', () => {
    const wait = started({ written: 20 })
    context.views.learn({ id: 5, replicas: genesis.replicas.slice(0, 3) })
    expect(limit(wait)).toBe(DUE)
  })

  it('keeps waiting for a full replica after a restart, with the original deadline', async () => {
    const before = started({ written: 20 })
    limit(before)
    await before.save(true)
    const sinceMs = nowMs
    nowMs += WAIT_MS - 1
    const wait = start()
    expect(limit(wait)).toBe(21)
    expect(wait.status()).toMatchObject({ sinceMs, untilMs: sinceMs + WAIT_MS, replicas: [{ replica: 3 }] })
    nowMs += 1
    expect(limit(wait)).toBe(DUE)
  })
})

describe('rule H3: pruning stops waiting for a full replica', () => {
  it('after pruneWaitMs, with an alert, but still keeps blocks younger than pruneWaitMs', () => {
    nowMs = ledger.header(30)?.header.timeMs ?? 0
    const wait = started({ written: 20 })
    limit(wait)
    nowMs += WAIT_MS
    expect([limit(wait), limit(wait)]).toEqual([31, 31])
    expect(counters.get('history.pruned-in-spite')).toBeGreaterThan(0)
    expect(errors).toEqual([{ replica: 3, organization: 'org3', needs: 21, reason: 'pruneWaitMs has passed' }])
  })

  it('after pruneWaitMs, even if that replica intermittently claims to have caught up', () => {
    const wait = started({ written: 0 })
    for (let passedMs = 0; passedMs < WAIT_MS; passedMs += 100) {
      claim(3, { written: 0 })
      expect(wait.limit(DUE, 2)).toBe(1)
      claim(3, {})
      wait.limit(DUE, 2)
      nowMs += 100
    }
    claim(3, { written: 0 })
    expect(limit(wait)).toBe(DUE)
  })

  it('immediately if pruneWaitMs is 0', () => {
    nowMs = 0
    expect(limit(started({ written: 20 }, 0))).toBe(DUE)
    expect(errors).toHaveLength(1)
  })

  it('when disk space gets low, before the replica has to refuse clients', async () => {
    const wait = started({ written: 20 })
    freeBytes = 1_024 * MIB
    await disk.check()
    expect(limit(wait)).toBe(21)
    freeBytes -= 1
    await disk.check()
    expect([limit(wait), disk.isShort]).toEqual([DUE, false])
    expect(errors).toMatchObject([{ reason: 'disk space is low' }])
  })
})

it('the pruneWaitMs timer restarts once a lagging full replica no longer holds pruning back', () => {
  const wait = started({ written: 20 })
  limit(wait)
  nowMs += WAIT_MS - 1
  claim(3, {})
  limit(wait)
  claim(3, { written: 20 })
  nowMs += 1
  expect(limit(wait)).toBe(21)
})
