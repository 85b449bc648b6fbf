import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { Load } from '../../../bench/chaos/clients.ts'
import { eventually } from '../../support/eventually.ts'
import { changeView, inView } from '../../support/govern.ts'
import { RealNetwork } from '../../support/real-network.ts'

// In CI, the aged network covers snapshots from pruning voters, though without load.

/** Short, so that blocks can be pruned early. */
const DEDUP_WINDOW_MS = 4_000
const SNAPSHOT_EVERY_BLOCKS = 40

let processes: RealNetwork
let load: Load

afterEach(async ({ task }) => {
  load?.stop()
  await processes?.close(task.result?.state === 'fail')
})

async function snapshotsInstalled(replica: number): Promise<number> {
  const metrics = await (await fetch(`${processes.node(replica).url}/metrics`)).text()
  return Number(/^etalon_snapshot_total\{kind="installed"\} (\d+)$/m.exec(metrics)?.[1] ?? 0)
}

/** Waits until the replicas have the same height. They must then have the same block and the same state root. */
async function expectLevel(ids: readonly number[]): Promise<void> {
  const height = await processes.height()
  for (const id of ids) await processes.node(id).reaches(height)
  const blocks = await Promise.all(ids.map((id) => processes.node(id).block(height)))
  expect(new Set(blocks.map(({ hash }) => hash)).size).toBe(1)
}

test('a new replica and a replica that lost its ledger both join through snapshots from peers that have pruned their blocks', async () => {
  const config = { retainBlocks: 1, pruneWaitMs: 0, snapshotEveryBlocks: SNAPSHOT_EVERY_BLOCKS }
  processes = await RealNetwork.start(4, {
    organizations: 5,
    parameters: { dedupWindowMs: DEDUP_WINDOW_MS },
    config,
    processes: true,
  })
  const founders = [0, 1, 2, 3]
  const targets = founders.map((id) => ({ url: processes.node(id).url, identity: processes.identity(id) }))
  load = new Load(processes.genesis, targets, 4)
  const hasPruned = async (id: number) => (await processes.node(id).status()).oldest > SNAPSHOT_EVERY_BLOCKS
  for (const id of founders) await eventually(() => hasPruned(id), `replica ${id} prunes`)

  await processes.start(4)
  const joined = await processes.height()
  await changeView(processes, [{ kind: 'add', ...(await processes.publicInfo(4)) }], founders, founders)
  const all = [...founders, 4]
  await inView(processes, all, 1)
  await eventually(async () => (await snapshotsInstalled(4)) > 0, 'a snapshot at the new replica')
  expect((await processes.node(4).status()).oldest).toBeGreaterThan(1)

  // The new replica votes: four of five are a quorum, and one of the others is stopped and loses its ledger.
  await processes.kill(3)
  const without = performance.now()
  await eventually(() => load.since(without + 1_000) >= 100, 'transactions that need the vote of the new replica')
  rmSync(join(processes.folder, processes.genesis.organizations[3]?.id ?? '', 'data', 'ledger'), { recursive: true })
  await processes.start(3)
  await processes.node(3).reaches(await processes.height())
  await eventually(async () => (await snapshotsInstalled(3)) > 0, 'a snapshot at the replica with the lost ledger')
  await load.finish()

  await expectLevel(all)
  for (const id of all) expect(await processes.node(id).evidence(), `evidence held by replica ${id}`).toEqual([])
  // The replica knows transactions that it never executed, so it cannot execute them again. It may prune the oldest
  // block before it is asked.
  await eventually(async () => {
    const { oldest } = await processes.node(3).status()
    const early = [...load.seen.values()].filter(({ height }) => height >= oldest)
    const first = early.reduce((least, seen) => (seen.height < least.height ? seen : least))
    return (await processes.client(3).receipt(first.id)).height === first.height
  }, 'the first receipt that it holds')
  expect(load.contradictions).toEqual([])
  expect(load.refused).toEqual([])
  process.stderr.write(`joined by snapshot at height ${joined}; ${load.times.length} transactions in all\n`)
})
