import type { AbstractChainedBatch, AbstractIterator, AbstractIteratorOptions, AbstractLevel } from 'abstract-level'

/** An ordered key-value database with buffers for keys and values: `level` on disk, `memory-level` in tests. */
export type Database = AbstractLevel<string | Buffer | Uint8Array, Buffer, Buffer>
export type WriteBatch = AbstractChainedBatch<Database, Buffer, Buffer>

/** Read access to a live database, or to a snapshot of one. */
export interface RowReader {
  getSync(key: Buffer): Buffer | undefined
  getMany(keys: Buffer[]): Promise<(Buffer | undefined)[]>
  iterator(range: AbstractIteratorOptions<Buffer, Buffer>): AbstractIterator<Database, Buffer, Buffer>
}

/**
 * Returns a snapshot reader that later writes do not affect. For an on-disk database, it must be closed before a second
 * write starts (see access-queue.ts).
 */
export function freeze(database: Database): RowReader & { close(): Promise<void> } {
  const snapshot = database.snapshot()
  return {
    getSync: (key) => database.getSync(key, { snapshot }),
    getMany: (keys) => database.getMany(keys, { snapshot }),
    iterator: (range) => database.iterator({ ...range, snapshot }),
    close: () => snapshot.close(),
  }
}

/** The open databases of a ledger (ADR 17). Their key spaces are disjoint, so one database can serve as both. */
export interface BothDatabases {
  /** Everything except block bodies and receipts. This database alone determines which blocks the ledger has. */
  readonly main: Database
  /** Bodies and receipts of the blocks. */
  readonly contents: Database
}

/**
 * Write options that force a sync. Every write needs them: LevelDB syncs only its current log file, so after a power
 * failure a synced write could survive while an earlier unsynced one is lost.
 */
export const SYNCED = { sync: true } as const

export const DELETED_AT_ONCE = 1_000

/** Removes the rows in a key range with synced writes. LevelDB's own `clear` is not used, because it does not sync. */
export async function clearSynced(
  database: Database,
  range: { readonly gte: Buffer; readonly lt: Buffer },
): Promise<void> {
  for (;;) {
    const keys = await database.keys({ ...range, limit: DELETED_AT_ONCE }).all()
    if (keys.length === 0) return
    const batch = database.batch()
    for (const key of keys) batch.del(key)
    await batch.write(SYNCED)
  }
}
