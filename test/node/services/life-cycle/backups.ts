import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { copyCheckpoints } from '../../../../src/node/services/index.ts'
import type { Database } from './database.ts'
import type { Member } from './member.ts'
import type { VirtualNetwork } from './network.ts'

/** What `etalon backup` copies of a replica, and the organization's own copy of its database. */
export interface Backup {
  readonly ledger: readonly (readonly [Buffer, Buffer])[]
  readonly checkpoints: string
  readonly database: Database
  /** No block of the copy is above this one. */
  readonly height: number
}

/** Backs up a running member. The ledger is in memory, so only the checkpoints go through the code of the command. */
export async function backUp(network: VirtualNetwork, member: Member): Promise<Backup> {
  const checkpoints = join(mkdtempSync(join(network.folder, 'backup-')), 'checkpoints')
  const database = member.database.copy()
  const ledger = await network.database(member.id).iterator().all()
  const height = member.replica.finalHeight
  await copyCheckpoints(member.ledger, member.folder, checkpoints, { chunkBytes: network.chunkBytes })
  return { ledger, checkpoints, database, height }
}

/** Replaces a stopped member's disk with its backup, or with an empty one if it has none. */
export async function restore(network: VirtualNetwork, member: Member): Promise<void> {
  member.loseDisk()
  const { backup, folder, id } = member
  if (backup === undefined) return
  await network.database(id).batch(backup.ledger.map(([key, value]) => ({ type: 'put', key, value })))
  const { chunkBytes } = network
  await network.withLedger(id, (ledger) => copyCheckpoints(ledger, backup.checkpoints, folder, { chunkBytes }))
}
