import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { isDamage } from '../../../base/damage.ts'
import type { NodeConfig } from '../../../node/config/index.ts'
import { CHECKPOINTS_FOLDER, type CopiedCheckpoint, copyCheckpoints } from '../../../node/services/index.ts'
import { backUpLedger, readLedgerCopy } from '../../../node/storage/index.ts'
import { rangesText, type SealedHeader } from '../../../protocol/types/index.ts'
import { BACKUP } from './files.ts'

/**
 * Maximum number of times that a backup copies the ledger, because the running replica replaces its checkpoints
 * meanwhile.
 * @bound attempts. Beyond the limit: The backup is written, and names the checkpoints that it lacks.
 */
export const CHECKPOINT_ATTEMPTS_MAX = 5

export interface CopiedData {
  readonly tip: SealedHeader
  readonly checkpoints: readonly CopiedCheckpoint[]
  /** The damage that makes the backup worse than an older one. Each entry is a clause. */
  readonly damage: readonly string[]
}

/**
 * Copies a replica's ledger, and the stable checkpoints that the copy lists. The replica may run meanwhile.
 * @throws EtalonError as `backUpLedger`
 */
export async function copyData(config: NodeConfig, out: string, copyLedger = backUpLedger): Promise<CopiedData> {
  const ledger = join(out, BACKUP.ledger)
  const [from, to] = [join(config.data, CHECKPOINTS_FOLDER), join(out, BACKUP.checkpoints)]
  for (let attempt = 1; ; attempt++) {
    const before = listingOf(from)
    const tip = await copyLedger(config, ledger)
    const damage = tip.damaged.length > 0 ? [`blocks ${rangesText(tip.damaged)} are damaged`] : []
    let checkpoints: readonly CopiedCheckpoint[]
    try {
      checkpoints = await readLedgerCopy(config, ledger, (it) => copyCheckpoints(it, from, to, { removesOthers: true }))
    } catch (error) {
      if (!isDamage(error)) throw error
      return { tip, checkpoints: [], damage: [...damage, "the ledger's state is damaged, so no checkpoint was copied"] }
    }
    // If the folder has not changed, the replica itself lacks the chunks, and another attempt would not find them.
    const isOvertaken = checkpoints.some(({ state }) => state === 'missing') && listingOf(from) !== before
    if (!isOvertaken || attempt === CHECKPOINT_ATTEMPTS_MAX)
      return { tip, checkpoints, damage: [...damage, ...unreplacedDamage(checkpoints)] }
    rmSync(ledger, { recursive: true })
  }
}

function listingOf(folder: string): string | undefined {
  try {
    return readdirSync(folder).sort().join()
  } catch {
    // The copy reports the chunks that it cannot read.
    return undefined
  }
}

/** A service needs only one of its log's stable checkpoints, because pruning keeps the blocks above the older one. */
function unreplacedDamage(checkpoints: readonly CopiedCheckpoint[]): readonly string[] {
  return checkpoints
    .filter(({ log, state }) => state === 'damaged' && !hasWhole(checkpoints, log))
    .map(({ log, height }) => `the checkpoint of ${log} at block ${height} is damaged`)
}

export const hasWhole = (checkpoints: readonly CopiedCheckpoint[], log: string): boolean =>
  checkpoints.some((it) => it.log === log && it.state === 'whole')
