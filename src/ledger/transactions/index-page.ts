import { copyWords, wordsOf } from '../../base/bytes.ts'
import { joinedDigests } from '../../protocol/codec/statements.ts'
import type { TransactionLocation } from '../../protocol/ports.ts'
import { type Digest, type Height, type HeightRanges, hasHeight } from '../../protocol/types/index.ts'

/**
 * A transaction index page is an unordered sequence of entries. Each holds the transaction id (32 bytes), the height
 * (5) and the position in the block (3). The full id is stored, because anyone could craft two transactions whose ids
 * share an 8-byte prefix.
 */
const ENTRY_LENGTH = 40
const HEIGHT_AT = 32
const INDEX_AT = 37
/** Placeholder id for a receipt that cannot be decoded. */
const NO_ID = '00'.repeat(HEIGHT_AT)

/** Number of leading bits of an id that can select a page. */
export const PAGE_BITS_MAX = 30

/** Returns the first 32 bits of an id. */
export const prefixOf = (id: Digest): number => Number.parseInt(id.slice(0, 8), 16)

/**
 * An append-only index page in memory. Entries are packed into a buffer, because as objects they would live just long
 * enough to burden the garbage collector.
 *
 * Invariant: the buffer's first `size` entries are valid, and already in the on-disk format.
 */
export class GrowingPage {
  #buffer = Buffer.alloc(0)
  /** Number of entries. */
  size = 0

  add(id: Digest, height: Height, index: number): void {
    this.addAll([id], height, index)
  }

  /** Adds consecutive transactions of a block. */
  addAll(ids: readonly Digest[], height: Height, firstIndex = 0): void {
    const start = this.size * ENTRY_LENGTH
    const end = start + ids.length * ENTRY_LENGTH
    if (end > this.#buffer.length) this.#buffer = Buffer.concat([this.#buffer], 2 * end)
    const source = joinedDigests(ids.map((id) => id || NO_ID))
    const target = wordsOf(this.#buffer)
    for (let i = 0; i < ids.length; i++) {
      const at = start + i * ENTRY_LENGTH
      copyWords(source, i * HEIGHT_AT, HEIGHT_AT, target, at)
      this.#buffer.writeUIntBE(height, at + HEIGHT_AT, 5)
      this.#buffer.writeUIntBE(firstIndex + i, at + INDEX_AT, 3)
    }
    this.size += ids.length
  }

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.size * ENTRY_LENGTH)
  }
}

export function findEntry(page: Buffer, id: Digest): TransactionLocation | undefined {
  const wanted = Buffer.from(id, 'hex')
  if (wanted.length !== HEIGHT_AT) return undefined
  for (let at = 0; at < page.length; at += ENTRY_LENGTH) {
    if (!startsWith(page, at, wanted)) continue
    return { height: page.readUIntBE(at + HEIGHT_AT, 5), index: page.readUIntBE(at + INDEX_AT, 3) }
  }
  return undefined
}

function startsWith(page: Buffer, at: number, id: Buffer): boolean {
  for (let i = 0; i < HEIGHT_AT; i++) if (page[at + i] !== id[i]) return false
  return true
}

/** Counts a page's entries whose height is in `heights`. */
export function countEntries(page: Buffer, heights: HeightRanges): number {
  let count = 0
  for (let at = 0; at < page.length; at += ENTRY_LENGTH) {
    if (hasHeight(heights, page.readUIntBE(at + HEIGHT_AT, 5))) count += 1
  }
  return count
}

/**
 * Distributes entries over 2^`bits` pages.
 * @param skipped number of leading id bits to ignore, because they are the same in all entries
 */
export function splitEntries(sources: readonly Buffer[], skipped: number, bits: number): readonly Buffer[] {
  const entries = Buffer.concat(sources)
  const words = wordsOf(entries)
  const { byteLength } = entries
  const pageAt = (at: number): number => (entries.readInt32BE(at) << skipped) >>> (32 - bits)
  const lengths = new Uint32Array(2 ** bits)
  for (let at = 0; at < byteLength; at += ENTRY_LENGTH) (lengths[pageAt(at)] as number) += ENTRY_LENGTH
  const pages = Array.from(lengths, (length) => Buffer.allocUnsafe(length))
  const targets = pages.map(wordsOf)
  // Walk the entries backwards and fill each page from its end, so that the entries keep their order.
  for (let at = byteLength - ENTRY_LENGTH; at >= 0; at -= ENTRY_LENGTH) {
    const page = pageAt(at)
    const start = (lengths[page] as number) - ENTRY_LENGTH
    copyWords(words, at, ENTRY_LENGTH, targets[page] as Int32Array, start)
    lengths[page] = start
  }
  return pages
}
