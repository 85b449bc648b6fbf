import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import type { Ledger } from '../../src/protocol/ports.ts'
import { contextOf } from '../../src/replica/index.ts'
import { PeerStatuses } from '../../src/replica/peering/peer-statuses.ts'
import { SnapshotPeers } from '../../src/replica/sync/transfer/snapshot-peers.ts'
import { statusOf, testGenesis } from '../support/in-process.ts'

const genesis = testGenesis(4)
const context = contextOf(genesis, genesis.replicas[0] ?? expect.fail(), nativeSuite)
const READER = 7
const roles = { onlyReads: (id: number) => id === READER }
const PRUNED = statusOf({ final: 61, snapshot: 61, oldest: 62 })
const FAR = statusOf({ final: 9_000, snapshot: 9_000, oldest: 1 })

/** Returns whether a replica at height 60 wants a snapshot after these peers made a claim for a minute. */
function isConvinced(
  prunes: boolean,
  claim: typeof FAR,
  ids: readonly number[],
  base = 0,
  behind: number[] = [],
  logs?: object,
) {
  const ledger = {
    tip: () => ({ header: { height: 60 } }),
    recoveries: () => [{ sealed: { header: { height: base } } }],
  }
  const statuses = new PeerStatuses()
  const modules = { ledger: ledger as unknown as Ledger, peering: { peers: statuses }, ordering: { roles } }
  const peers = new SnapshotPeers({ ...modules, context, logs }, prunes)
  return [0, 30_000, 60_000].some((nowMs) => {
    for (const id of ids) statuses.note(id, claim, nowMs)
    for (const id of behind) statuses.note(id, statusOf({ final: 60 }), nowMs)
    return peers.isNeeded(nowMs)
  })
}

describe('a replica', () => {
  it.each([
    ['keeps all blocks, and peers have pruned', false, PRUNED],
    ['prunes, and peers have pruned', true, PRUNED],
    ['prunes, and is far behind', true, FAR],
  ])('needs reports from f + 1 peers before it falls back to a snapshot (case: it %s)', (_, prunes, claim) => {
    expect([isConvinced(prunes, claim, [3]), isConvinced(prunes, claim, [2, 3])]).toEqual([false, true])
  })

  it("T3: falls back to a snapshot to reach a recovery's base height if one peer has pruned the next block and f others lack it too", () => {
    expect(isConvinced(false, PRUNED, [3], 61, [2])).toBe(true)
    expect(isConvinced(false, PRUNED, [3], 61, [8])).toBe(false)
    expect(isConvinced(false, PRUNED, [3], 60, [1, 2])).toBe(false)
    expect(isConvinced(false, FAR, [3], 61, [1, 2])).toBe(false)
  })

  it('skips blocks that a service needs only if its peers have pruned them', () => {
    const logs = { holds: () => [{ log: 'orders', needs: 61, reason: 'service' }] }
    expect([FAR, PRUNED].map((claim) => isConvinced(true, claim, [2, 3], 0, [], logs))).toEqual([false, true])
  })

  it('ignores reports from peers outside the view when it decides whether it needs a snapshot', () => {
    for (const prunes of [false, true]) expect(isConvinced(prunes, PRUNED, [3, 8, 9])).toBe(false)
  })
})

it('O1: never fetches a snapshot from a peer that only reads, and keeps a source whose statuses are queued behind its replies', () => {
  const statuses = new PeerStatuses()
  const peers = new SnapshotPeers(
    { context, ledger: {} as Ledger, peering: { peers: statuses }, ordering: { roles } },
    false,
  )
  const sourcesAt = (nowMs: number) => peers.recent(nowMs).map(([id]) => id)
  for (const id of [1, 2, READER]) statuses.note(id, FAR, 0)
  expect(sourcesAt(0)).toEqual([1, 2])
  peers.replied(2, 20_000)
  expect(sourcesAt(20_000)).toEqual([2])
})
