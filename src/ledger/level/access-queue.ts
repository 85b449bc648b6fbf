/**
 * Serializes access to a ledger's databases, to work around a bug in LevelDB 1.20: old values can reappear if a
 * snapshot outlives a write buffer (ADR 18). Every iterator holds a snapshot. LevelDB switches buffers only just before
 * a write, so a snapshot that overlaps a single write is safe.
 *
 * Invariants:
 * - Writers run one at a time, and each first waits for the reads that are open when its turn comes.
 * - Reads never wait.
 *
 * Deleting staged snapshot chunks and blocks takes several writes in one turn. That is safe, because those rows are
 * harmless if they reappear.
 */
export class AccessQueue {
  readonly #reads = new Set<Promise<unknown>>()
  #last: Promise<void> = Promise.resolve()

  /** Makes the next writer wait for a read. The read must be short, and must not wait for a write. */
  read<T>(read: Promise<T>): Promise<T> {
    const end = () => this.#reads.delete(read)
    this.#reads.add(read)
    read.then(end, end)
    return read
  }

  /** Waits for the reads that are open now. */
  async readsEnded(): Promise<void> {
    await Promise.allSettled(this.#reads)
  }

  /** Acquires the write lock. @returns a function that releases it */
  async take(): Promise<() => void> {
    const before = this.#last
    const { promise, resolve: end } = Promise.withResolvers<void>()
    this.#last = promise
    await before
    await this.readsEnded()
    return end
  }

  /** Runs a task while holding the write lock. */
  async write<T>(task: () => Promise<T>): Promise<T> {
    const end = await this.take()
    return await task().finally(end)
  }
}
