import { ok } from 'node:assert/strict'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { governanceKeys } from '../../../src/contracts/index.ts'
import { openCopy } from '../../../src/ledger/copy/linked-copy.ts'
import { PageJournal } from '../../../src/ledger/state/page-journal.ts'
import { readReplicaKeys } from '../../../src/node/keys/keystore.ts'
import { heightsFrom } from '../../../src/protocol/types/index.ts'
import { FIRST_LEADER, PARAMETERS, SPARE, VICTIM, WITNESS } from './network.ts'
import type { Scene } from './scene.ts'

/** A run of this many entries changes enough pages of the state tree to begin a journal. */
const JOURNAL_ENTRIES = 120

/**
 * The history. Each episode has a new network in which two peers run, so that no block is final without the victim.
 * An episode fails unless it reaches the event that it is named after.
 */
export const EPISODES = {
  async 'first-start'(scene) {
    await scene.attach()
    await scene.start()
    await block(scene)
  },

  async restart(scene) {
    await scene.network.start(VICTIM)
    await block(scene)
    await scene.network.stop(VICTIM)
    await scene.attach()
    await scene.start()
    await block(scene)
  },

  async 'leader-change'(scene) {
    await scene.network.start(SPARE)
    await begin(scene)
    await scene.reaches('the first leader', ({ leader }) => leader === FIRST_LEADER)
    await scene.network.stop(FIRST_LEADER)
    await block(scene)
    await scene.reaches('another leader', ({ leader }) => leader !== FIRST_LEADER)
  },

  async journal(scene) {
    await begin(scene)
    await block(scene, JOURNAL_ENTRIES)
    ok(await hasJournal(scene), 'the ledger has no journal of pages')
    // An orderly stop folds the journal.
    await scene.stop()
  },

  async 'key-rotation'(scene) {
    const { network } = scene
    await begin(scene)
    const changes = [{ kind: 'bounds', costMax: 5_000 }]
    await scene.call('governance', 'propose', { title: 'new view', changes, expiresMs: Date.now() + 3_600_000 })
    await scene.until('the next key', () => network.node().ledger.get(governanceKeys.nextKey(VICTIM)) !== undefined)
    const vote = { proposal: 0, approve: true }
    await Promise.all([FIRST_LEADER, VICTIM, WITNESS].map((admin) => scene.call('governance', 'vote', vote, admin)))
    await scene.until('the erasure of the old key', () => readReplicaKeys(network.config().keys).erased === 1)
    await block(scene)
  },

  async pruning(scene) {
    await inThePast(async () => {
      await scene.network.start(VICTIM)
      await oldBlocks(scene)
      await scene.written()
      await scene.network.stop(VICTIM)
    })
    await scene.start()
    await scene.attach()
    // Both served snapshots must be new.
    for (let blocks = 0; blocks < 2; blocks++) await block(scene)
    await scene.reaches('pruning', ({ oldest }) => oldest > 1)
    // This write waits for those of pruning.
    await block(scene)
  },

  async adoption(scene) {
    const { network } = scene
    await inThePast(async () => {
      await network.start(VICTIM)
      await block(scene)
      await network.stop(VICTIM)
      await network.start(SPARE)
      await oldBlocks(scene)
    })
    await network.keepAll()
    for (let blocks = 0; blocks < 2; blocks++) await scene.append()
    await scene.until('pruned peers', () => [...network.nodes.values()].every(({ ledger }) => ledger.oldest() > 2))
    network.isMuted = true
    await scene.start()
    await scene.attach()
    network.isMuted = false
    await scene.until('the adoption', () => scene.victim.log.includes('snapshot installed'))
  },

  async backfill(scene) {
    const { network } = scene
    await network.start(VICTIM)
    await oldBlocks(scene)
    await scene.written()
    await network.stop(VICTIM)
    await network.keepAll(2 * PARAMETERS.window + 2)
    network.isMuted = true
    await scene.start()
    await scene.attach()
    network.isMuted = false
    await scene.until('the backfill', () => scene.victim.log.includes('backfill finished'))
  },

  /** A start with blocks both in tables and in LevelDB's logs. Its points are the calls that read. */
  async reading(scene) {
    const { network } = scene
    await network.keepAll()
    for (let runs = 0; runs < 2; runs++) {
      await network.start(VICTIM)
      await block(scene)
      network.kept = heightsFrom(1, network.node(VICTIM).ledger.tip().header.height)
      await network.stop(VICTIM)
    }
    // Peers would replace the blocks that the victim destroys, and so hide the loss.
    network.isMuted = true
    await scene.attach('reads')
    await scene.start()
  },
} satisfies Record<string, (scene: Scene) => Promise<void>>

export type Episode = keyof typeof EPISODES

async function begin(scene: Scene): Promise<void> {
  await scene.start()
  await block(scene)
  await scene.attach()
}

async function block(scene: Scene, entries = 1): Promise<void> {
  // An entry that waits for a quorum would cause a leader change.
  await scene.until('a quorum', () =>
    [...scene.network.nodes.values()].every(({ replica }) => !replica.status().silent),
  )
  await scene.append(entries)
  await scene.written()
}

/** Pruning keeps two windows of blocks below the dedup window. */
async function oldBlocks(scene: Scene): Promise<void> {
  for (let blocks = 0; blocks < 2 * PARAMETERS.window + 2; blocks++) await scene.append()
}

/** Sets the clock of this process back during a task, so that its blocks lie before the dedup window afterwards. */
async function inThePast(task: () => Promise<void>): Promise<void> {
  const { now } = Date
  Date.now = (): number => now() - 2 * PARAMETERS.dedupWindowMs
  await task().finally(() => {
    Date.now = now
  })
}

async function hasJournal({ network }: Scene): Promise<boolean> {
  const copy = join(network.files().folder, '..', 'copy')
  const filter = (path: string): boolean => !path.endsWith('checkpoints')
  cpSync(join(network.config().data, 'ledger'), copy, { recursive: true, filter })
  const databases = await openCopy(copy)
  const { isEmpty } = PageJournal.read(databases.main)
  await databases.close()
  return !isEmpty
}
