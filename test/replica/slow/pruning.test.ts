import { afterEach, describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { systemClock } from '../../../src/node/machine/system-clock.ts'
import { CounterMap } from '../../../src/node/monitoring/counters.ts'
import type { Ledger } from '../../../src/protocol/ports.ts'
import type { Height } from '../../../src/protocol/types/index.ts'
import type { ReplicaEvent } from '../../../src/replica/events.ts'
import { contextOf } from '../../../src/replica/index.ts'
import { Pruning } from '../../../src/replica/sync/history/pruning.ts'
import { appendBlocks, memoryDatabase, nextRun, openWith } from '../../ledger/support.ts'
import { testGenesis } from '../../support/in-process.ts'

/** Blocks of the ledger tests are 1 ms apart. After a second, all but the window of consensus are old. */
const genesis = testGenesis(4, { window: 2, dedupWindowMs: 1_000 })
const context = contextOf(genesis, genesis.replicas[0] ?? expect.fail(), nativeSuite)
const BLOCKS = 1_300

let ledger: Ledger
afterEach(() => ledger.close())

/** @param servedFrom first height that the snapshot served here needs, or nothing if there is none */
async function pruningOf(
  retainBlocks: number | undefined,
  servedFrom: () => Height | undefined = () => BLOCKS,
  blocks = BLOCKS,
): Promise<Pruning> {
  const opened = await openWith({ database: memoryDatabase() })
  await appendBlocks(opened, blocks, { transactions: 1, changes: [] })
  ledger = opened
  const report = (event: ReplicaEvent) => {
    if (event.kind === 'failed') throw event.error
  }
  const modules = { clock: systemClock, counters: new CounterMap(), ledger, report }
  const pruneWait = { limit: (_: Height, step: Height) => step, save: async () => undefined }
  return new Pruning(
    {
      context,
      ...modules,
      pruneWait,
      snapshots: { firstHeight: servedFrom },
    },
    retainBlocks === undefined ? {} : { retainBlocks },
  )
}

async function steps(pruning: Pruning, count: number, busy = false): Promise<Height> {
  for (let i = 0; i < count; i++) {
    pruning.tick(busy)
    await pruning.stop()
  }
  return ledger.oldest()
}

describe('pruning', () => {
  it('advances in small steps, and stops at the deduplication window', async () => {
    const pruning = await pruningOf(1)
    expect(await steps(pruning, 1)).toBe(33)
    // Heights 300 to 1300 are within the dedup window, and 4 more are kept for peers.
    expect(await steps(pruning, 40)).toBe(BLOCKS - 1_000 - 4)
  })

  it('takes larger steps while it has a large backlog', async () => {
    const pruning = await pruningOf(1, () => 4_001, 0)
    await ledger.append(nextRun(ledger, Array(5_100).fill({ transactions: 0, changes: [] })))
    expect(await steps(pruning, 1)).toBe(41)
  })

  it('clears the minimum backfill height left by an earlier `ledger prune`', async () => {
    const pruning = await pruningOf(1, () => 1, 3)
    await ledger.setFloor(2)
    await steps(pruning, 1)
    expect(ledger.floor()).toBe(1)
  })

  it('keeps the blocks that retainBlocks or a served snapshot requires, and keeps all blocks by default', async () => {
    expect(await steps(await pruningOf(1_200), 40)).toBe(BLOCKS - 1_200 + 1)
    await ledger.close()
    expect(await steps(await pruningOf(1, () => 50), 40)).toBe(50)
    await ledger.close()
    expect(await steps(await pruningOf(undefined), 40)).toBe(1)
  })

  it('keeps everything until there is a snapshot, because a new replica must be able to start', async () => {
    let servedFrom: Height | undefined
    const pruning = await pruningOf(1, () => servedFrom)
    expect(await steps(pruning, 4)).toBe(1)
    servedFrom = 90
    expect(await steps(pruning, 4)).toBe(90)
  })

  it('is postponed while the replica is busy, but not indefinitely', async () => {
    const pruning = await pruningOf(1)
    expect(await steps(pruning, 19, true)).toBe(1)
    expect(await steps(pruning, 1, true)).toBe(33)
    expect(await steps(pruning, 19, true)).toBe(33)
  })
})
