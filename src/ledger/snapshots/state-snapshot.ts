import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { untilSuccess } from '../../base/until-success.ts'
import type { ChunkRoot, StateChunk, StateRow } from '../../protocol/codec/snapshot.ts'
import type { LedgerSnapshot } from '../../protocol/ports.ts'
import { LIMITS, type SealedHeader } from '../../protocol/types/index.ts'
import { corrupt } from '../corrupt.ts'
import { keyText, stateHashRange, stateKey } from '../keyspaces.ts'
import type { Checkpoint } from '../level/checkpoint.ts'
import { openRow } from '../level/rows.ts'
import type { PageJournal } from '../state/page-journal.ts'
import { StateTree } from '../state/state-tree.ts'

/** Number of page levels whose subtree sizes are computed in one pass over the rows. Four levels give 16^4 subtrees. */
const PASS_PAGES = 4
/** Size of the cache for tree pages while the chunks' roots are looked up, in bytes. */
const CACHE_BYTES_MAX = 1024 * 1024
/** Number of state rows that are read from the checkpoint at once. */
const ROWS_PER_STEP = 1_000

/**
 * The state at one block, divided into chunks that can be served to peers.
 *
 * Invariant: it reads only from a checkpoint and the page journal of the same tip, so later writes do not affect it.
 */
export class StateSnapshot implements LedgerSnapshot {
  readonly sealed: SealedHeader
  readonly #sha256: CryptoSuite['sha256']
  readonly #checkpoint: Checkpoint
  readonly #journal: PageJournal
  readonly chunks = untilSuccess(() => this.#findChunks())
  #bytes = 0

  /**
   * @param checkpoint a checkpoint of the ledger, taken when this block was its tip. It is closed together with this
   * snapshot
   */
  constructor(sealed: SealedHeader, sha256: CryptoSuite['sha256'], checkpoint: Checkpoint, journal: PageJournal) {
    this.#journal = journal
    this.sealed = sealed
    this.#sha256 = sha256
    this.#checkpoint = checkpoint
  }

  async bytes(): Promise<number> {
    await this.chunks()
    return this.#bytes
  }

  async #findChunks(): Promise<readonly ChunkRoot[] | undefined> {
    const paths: string[] = []
    this.#bytes = await this.#partition('', paths)
    if (paths.length > LIMITS.snapshotChunksMax) return undefined
    const reader = await this.#checkpoint.open()
    const tree = new StateTree({
      sha256: this.#sha256,
      root: Buffer.from(this.sealed.header.stateRoot, 'hex'),
      load: (path) => this.#journal.load(reader, path),
      cacheBytesMax: CACHE_BYTES_MAX,
    })
    return paths.map((path) => {
      const slot = tree.slotAt(path)
      if (slot === undefined) throw corrupt(`the state tree has nothing at ${path}, where there are state rows.`)
      return { path, slot: slot.slice() }
    })
  }

  /**
   * Splits the subtree at `prefix` until every part is a single row or fits `LIMITS.snapshotChunkBytesMax`, and appends
   * the parts' paths to `paths`.
   * @returns the subtree's size in bytes
   */
  async #partition(prefix: string, paths: string[]): Promise<number> {
    const parts = 16 ** PASS_PAGES
    const bytes = new Float64Array(parts)
    const rows = new Float64Array(parts)
    for await (const { hash, size } of this.#sizes(prefix)) {
      const part = Number.parseInt(hash.slice(prefix.length, prefix.length + PASS_PAGES), 16)
      bytes[part] = (bytes[part] ?? 0) + size
      rows[part] = (rows[part] ?? 0) + 1
    }
    const split = async (path: string, from: number, width: number): Promise<void> => {
      const sum = (list: Float64Array): number =>
        list.subarray(from, from + width).reduce((total, value) => total + value, 0)
      const count = sum(rows)
      if (count === 0) return
      if (count === 1 || sum(bytes) <= LIMITS.snapshotChunkBytesMax) paths.push(path)
      else if (width === 1) await this.#partition(path, paths)
      else {
        const part = width / 16
        for (let i = 0; i < 16; i++) await split(path + i.toString(16), from + i * part, part)
      }
    }
    await split(prefix, 0, parts)
    return bytes.reduce((total, size) => total + size, 0)
  }

  /** Yields the key hash and the size of every row in a subtree, ordered by key hash. */
  async *#sizes(path: string): AsyncGenerator<{ readonly hash: string; readonly size: number }> {
    for await (const entries of this.#rows(path)) {
      for (const { hash, key, value } of entries) yield { hash, size: key.length + value.length }
    }
  }

  async *#rows(path: string) {
    const reader = await this.#checkpoint.open()
    const iterator = reader.iterator(stateHashRange(path))
    try {
      for (;;) {
        const entries = await iterator.nextv(ROWS_PER_STEP)
        if (entries.length === 0) return
        const keys = entries.map(([hashKey, value]) => stateKey(openRow(hashKey, value).toString('utf8')))
        const values = await reader.getMany(keys)
        yield entries.map(([hashKey], i) => {
          const key = keys[i] as Buffer
          const value = values[i]
          if (value === undefined) throw corrupt(`the state row "${keyText(key)}" is missing.`)
          return { hash: hashKey.toString('hex', 1), key: keyText(key), value: openRow(key, value) }
        })
      }
    } finally {
      await iterator.close()
    }
  }

  async chunk(path: string): Promise<StateChunk | undefined> {
    const rows: StateRow[] = []
    let bytes = 0
    for await (const entries of this.#rows(path)) {
      for (const { key, value } of entries) {
        rows.push({ key, value })
        bytes += key.length + value.length
        if (rows.length > 1 && bytes > LIMITS.snapshotChunkBytesMax) return undefined
      }
    }
    return rows.length === 0 ? undefined : { path, rows }
  }

  close(): Promise<void> {
    return this.#checkpoint.close()
  }
}
