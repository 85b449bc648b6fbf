type Write = (...args: unknown[]) => Promise<void>

/** The methods that abstract-level documents for subclasses. Every write goes through one, but the types omit them. */
interface Implementation {
  _put(...args: unknown[]): Promise<void>
  _del(...args: unknown[]): Promise<void>
  _batch(...args: unknown[]): Promise<void>
  _clear(...args: unknown[]): Promise<void>
  _chainedBatch(): { _write: Write }
  _close(): Promise<void>
}

const WRITES = ['_put', '_del', '_batch', '_clear'] as const

/**
 * Watches all writes of an open database. A failed write may leave a part of a record in the log, as a crash does.
 * @param onCleanStop runs once LevelDB has closed its files, before the event `closed`, unless a write has failed
 */
export function watchWrites(database: object, onCleanStop: () => void): void {
  const own = database as Implementation
  const inherited = Object.getPrototypeOf(database) as Implementation
  let hasFailed = false
  const watched = (write: Promise<void>): Promise<void> =>
    write.catch((error: unknown) => {
      hasFailed = true
      throw error
    })
  for (const name of WRITES) own[name] = (...args) => watched(inherited[name].apply(own, args))
  own._chainedBatch = () => {
    const batch = inherited._chainedBatch.call(own)
    const write = batch._write
    batch._write = (...args) => watched(write.apply(batch, args))
    return batch
  }
  own._close = async () => {
    await inherited._close.call(own)
    if (!hasFailed) onCleanStop()
  }
}
