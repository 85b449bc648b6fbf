import type { AbstractChainedBatch, AbstractIterator, AbstractIteratorOptions, AbstractLevel } from 'abstract-level'

/** An ordered key-value database with buffers for keys and values: `level` on disk, `memory-level` in tests. */
export type Database = AbstractLevel<string | Buffer | Uint8Array, Buffer, Buffer>
export type WriteBatch = AbstractChainedBatch<Database, Buffer, Buffer>

/** Reads a database as it is, or as it was at some time. */
export interface RowReader {
  getSync(key: Buffer): Buffer | undefined
  getMany(keys: Buffer[]): Promise<(Buffer | undefined)[]>
  iterator(range: AbstractIteratorOptions<Buffer, Buffer>): AbstractIterator<Database, Buffer, Buffer>
}

/** Returns a reader that later writes do not affect. On disk, it must be closed before the second one (access-queue.ts). */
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
  /** Everything except contents. It alone decides which blocks the ledger has. */
  readonly main: Database
  /** Bodies and receipts of the blocks. */
  readonly contents: Database
}

/**
 * Option of every write. LevelDB syncs only the file that it currently writes to, so after a power failure a synced
 * write may survive while an earlier unsynced one is lost.
 */
export const SYNCED = { sync: true } as const

export const DELETED_AT_ONCE = 1_000

/** Removes the rows of a range. LevelDB's own `clear` does not sync. */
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
