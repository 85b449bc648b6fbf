import {
  closeSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import type { Random } from '../../../src/base/random.ts'
import { type DatabaseFolder, tablesOf } from '../../../src/ledger/tables/table-list.ts'
import { findDamage } from '../../../src/ledger/tables/table-loss.ts'
import { type HeightRanges, intersection, union } from '../../../src/protocol/types/index.ts'

const SECTOR_BYTES = 4096
const KINDS = ['flipped bit', 'zeroed sector', 'truncated', 'missing'] as const
/** Draws for one hit, before the replica counts as having the last copy of everything. */
const ATTEMPTS = 50

export interface Hit {
  readonly replica: number
  readonly kind: (typeof KINDS)[number]
  /** Path inside the ledger. */
  readonly table: string
  readonly offset: number
}

/** Changes a table in place, as a disk would. Returns `false` if that part of it no longer exists. */
export function strike(ledger: string, { kind, table, offset }: Hit): boolean {
  const path = join(ledger, table)
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0
  if (offset >= size) return false
  if (kind === 'missing') rmSync(path)
  else if (kind === 'truncated') truncateSync(path, offset)
  else {
    const file = openSync(path, 'r+')
    const start = kind === 'flipped bit' ? offset : offset - (offset % SECTOR_BYTES)
    const bytes = Buffer.alloc(kind === 'flipped bit' ? 1 : Math.min(SECTOR_BYTES, size - start))
    if (kind === 'flipped bit' && readSync(file, bytes, 0, 1, start) === 1)
      bytes.writeUInt8(bytes.readUInt8() ^ (1 << (offset % 8)))
    writeSync(file, bytes, 0, bytes.length, start)
    closeSync(file)
  }
  return true
}

/**
 * Draws one to three hits for the contents of each ledger, so that every block stays intact in at least one.
 * @param victim the replica whose main database is hit too
 * @param scratch a folder in which each hit is tried first
 */
export async function planHits(
  random: Random,
  ledgers: readonly string[],
  victim: number | undefined,
  scratch: string,
): Promise<readonly Hit[]> {
  mkdirSync(join(scratch, 'contents'), { recursive: true })
  let lost: readonly HeightRanges[] = ledgers.map(() => [])
  const hits: Hit[] = []
  const tryHit = async (replica: number, database: DatabaseFolder): Promise<boolean> => {
    const ledger = ledgers[replica] as string
    const table = random.pick(tablesOf(ledger, database))
    const hit = { replica, kind: random.pick(KINDS), table: table.name, offset: random.below(table.size) }
    if (!existsSync(join(ledger, table.name))) return false
    copyFileSync(join(ledger, table.name), join(scratch, table.name))
    strike(scratch, hit)
    // A hit on the main database can destroy a copy of a block too, because that database holds the headers.
    const heights = (await findDamage(scratch, table))?.heights ?? []
    const after = lost.with(replica, union(lost[replica] ?? [], heights))
    if (after.reduce(intersection).length > 0) return false
    lost = after
    hits.push(hit)
    return true
  }
  const drawHit = async (replica: number, database: DatabaseFolder): Promise<void> => {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) if (await tryHit(replica, database)) return
  }
  // Draw this hit first. Afterwards, the victim could hold the last copy of a block, and be spared.
  if (victim !== undefined) await drawHit(victim, '')
  for (let round = 0; round < 3; round++) {
    for (const replica of ledgers.keys()) {
      if (round > 0 && random.chance(0.5)) continue
      await drawHit(replica, 'contents')
    }
  }
  return hits
}
