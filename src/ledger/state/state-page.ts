import { assert } from '../../base/assert.ts'
import { copyFew } from '../../base/bytes.ts'
import { HASH_LENGTH, type Sha256 } from '../../base/crypto/hash-parts.ts'
import { EMPTY_HASH, LEAF_TAG, NODE_TAG } from '../../base/crypto/sparse-merkle.ts'
import { NodeBatch } from './node-batch.ts'

/**
 * Content of a slot: nothing; a leaf, as key hash and value hash (64 bytes); or the hash of the page below (32 bytes).
 */
export type Slot = Uint8Array | undefined

export const PAGE_SLOTS = 16
export const ALL_SLOTS = 2 ** PAGE_SLOTS - 1
const LEAF_LENGTH = 64
const BITMAPS_LENGTH = 4

/**
 * Minimum number of occupied slots for a page to cache its inner hashes. With fewer, recomputing them is cheap enough.
 */
const MEMO_SLOTS_MIN = 4
const MEMO_LENGTH = PAGE_SLOTS * HASH_LENGTH

/** Approximate memory of a page's objects, in bytes. */
const OBJECT_BYTES = 400
/** The weight of a page that is full of leaves. */
export const PAGE_WEIGHT_MAX = OBJECT_BYTES + BITMAPS_LENGTH + PAGE_SLOTS * LEAF_LENGTH + MEMO_LENGTH

/** Number of pages that are hashed in one batch. */
const BATCH_PAGES = 32
/** The nodes waiting to be hashed, in dependency order: first the leaves, then the inner nodes level by level. */
const leafBatch = new NodeBatch(LEAF_TAG, BATCH_PAGES * PAGE_SLOTS)
const batches = [leafBatch, ...[8, 4, 2, 1].map((nodes) => new NodeBatch(NODE_TAG, BATCH_PAGES * nodes))]

const ownBytes = (length: number): Uint8Array => new Uint8Array(length)

export const isLeaf = (slot: Uint8Array): boolean => slot.length === LEAF_LENGTH

/** Returns the 4 bits of a key hash that select the slot in a page at the given depth. */
export function slotOf(keyHash: Uint8Array, pageDepth: number): number {
  const byte = keyHash[pageDepth >> 1] as number
  return pageDepth % 2 === 0 ? byte >> 4 : byte & 15
}

/** Counts the set bits in a 16-bit value. */
function bitCount(bits: number): number {
  let count = bits - ((bits >> 1) & 0x5555)
  count = (count & 0x3333) + ((count >> 2) & 0x3333)
  count = (count + (count >> 4)) & 0x0f0f
  return (count + (count >> 8)) & 0x1f
}

/**
 * Returns the inner nodes whose hashes depend on the slots in the bitmap `slots`. The result is a bitmap too: bit i
 * stands for the node with heap index i.
 */
function nodesAbove(slots: number): number {
  let nodes = 0
  for (let rest = slots; rest !== 0; rest &= rest - 1) {
    for (let node = (PAGE_SLOTS + 31 - Math.clz32(rest & -rest)) >> 1; node > 0; node >>= 1) nodes |= 1 << node
  }
  return nodes
}

const encodedLength = (leaves: number, branches: number): number =>
  BITMAPS_LENGTH + LEAF_LENGTH * bitCount(leaves) + HASH_LENGTH * bitCount(branches)

/** A page, and the slot of its parent that holds its hash. */
export interface PageLink {
  readonly page: StatePage
  readonly parent: StatePage
  readonly slot: number
}

/**
 * Four binary levels of the state tree, with 16 slots. A page is one flat buffer, because an array per hash would be
 * ten times as large and slow.
 *
 * Encoding: u16 bitmap of the leaves, u16 bitmap of the branches (big-endian, bit i is slot i), then the occupied slots
 * in order.
 *
 * Invariants:
 * - A page's slots never change once `link` has filled in its children's hashes.
 * - A leaf is stored in the highest page where it is alone in its slot, so each state has exactly one set of pages.
 */
export class StatePage {
  /**
   * The page's encoding. For a page with many slots, the cached hashes of its inner nodes follow, ordered by heap index
   * (node 1 is the root of the page).
   */
  readonly #data: Uint8Array
  readonly #leaves: number
  readonly #occupied: number
  /** Bit i is set if the hash of inner node i is cached. */
  #known = 0
  /** A bitmap of the slots in which the page may differ from the one that it replaces in the tree. */
  readonly changedSlots: number

  private constructor(leaves: number, branches: number, changedSlots = ALL_SLOTS, allocate = ownBytes) {
    this.changedSlots = changedSlots
    this.#leaves = leaves
    this.#occupied = leaves | branches
    const length = encodedLength(leaves, branches)
    const data = allocate(this.#hasMemo() ? length + MEMO_LENGTH : length)
    data[0] = leaves >> 8
    data[1] = leaves
    data[2] = branches >> 8
    data[3] = branches
    this.#data = data
  }

  static readonly EMPTY = new StatePage(0, 0)

  /** @returns `undefined` if the bytes are not a page */
  static decode(bytes: Uint8Array): StatePage | undefined {
    const page = StatePage.decodeFirst(bytes)
    return page !== undefined && page.#offset(PAGE_SLOTS) === bytes.length ? page : undefined
  }

  /** Decodes the page at the start of `bytes`, ignoring anything after it. */
  static decodeFirst(bytes: Uint8Array): StatePage | undefined {
    if (bytes.length < BITMAPS_LENGTH) return undefined
    const leaves = ((bytes[0] as number) << 8) | (bytes[1] as number)
    const branches = ((bytes[2] as number) << 8) | (bytes[3] as number)
    const length = encodedLength(leaves, branches)
    if ((leaves & branches) !== 0 || bytes.length < length) return undefined
    const page = new StatePage(leaves, branches)
    page.#data.set(length === bytes.length ? bytes : bytes.subarray(0, length))
    return page
  }

  encode(): Uint8Array {
    return this.#data.subarray(0, this.#offset(PAGE_SLOTS))
  }

  /** Returns the encoded length of a partial page that contains only the slots in the bitmap `slots`. */
  partLength(slots: number): number {
    return encodedLength(this.#leaves & slots, this.#occupied & ~this.#leaves & slots)
  }

  /** Encodes only the slots in the bitmap `slots` into `target`, and returns the offset after them. */
  writePart(slots: number, target: Buffer, from: number): number {
    let at = target.writeUInt16BE(
      this.#occupied & ~this.#leaves & slots,
      target.writeUInt16BE(this.#leaves & slots, from),
    )
    for (let rest = this.#occupied & slots; rest !== 0; rest &= rest - 1) {
      const index = 31 - Math.clz32(rest & -rest)
      const length = this.#slotLength(index)
      copyFew(this.#data, this.#offset(index), length, target, at)
      at += length
    }
    return at
  }

  slots(): readonly Slot[] {
    const slots: Slot[] = []
    for (let index = 0; index < PAGE_SLOTS; index++) slots.push(this.slot(index))
    return slots
  }

  /**
   * Returns a copy of the page with changed slots.
   * @param changed a bitmap of the slots to change. If bit i is set, slot i becomes `slots[i]`
   * @param isNew whether the tree has no page in the copy's place yet
   * @param allocate returns zeroed memory for the copy
   */
  with(changed: number, slots: readonly Slot[], isNew = false, allocate = ownBytes): StatePage {
    let leaves = this.#leaves & ~changed
    let branches = this.#occupied & ~this.#leaves & ~changed
    for (let rest = changed; rest !== 0; rest &= rest - 1) {
      const bit = rest & -rest
      const slot = slots[31 - Math.clz32(bit)]
      if (slot !== undefined && isLeaf(slot)) leaves |= bit
      else if (slot !== undefined) branches |= bit
    }
    const page = new StatePage(leaves, branches, isNew ? ALL_SLOTS : changed, allocate)
    if (leaves === this.#leaves && page.#occupied === this.#occupied) this.#replaceSlots(page.#data, changed, slots)
    else this.#copySlots(page.#data, changed, slots)
    if (page.#hasMemo() && this.#hasMemo()) page.#known = this.#known & ~nodesAbove(changed)
    return page
  }

  /** Fast path for when no slot changes size, which is the usual case in upper pages. */
  #replaceSlots(target: Uint8Array, changed: number, slots: readonly Slot[]): void {
    target.set(this.#data)
    for (let rest = changed; rest !== 0; rest &= rest - 1) {
      const index = 31 - Math.clz32(rest & -rest)
      const slot = slots[index]
      if (slot !== undefined) target.set(slot, this.#offset(index))
    }
  }

  #copySlots(target: Uint8Array, changed: number, slots: readonly Slot[]): void {
    let read = BITMAPS_LENGTH
    let write = BITMAPS_LENGTH
    for (let rest = changed; rest !== 0; rest &= rest - 1) {
      const index = 31 - Math.clz32(rest & -rest)
      const at = this.#offset(index)
      if (at > read) target.set(this.#data.subarray(read, at), write)
      write += at - read
      read = at + this.#slotLength(index)
      const slot = slots[index]
      if (slot === undefined) continue
      target.set(slot, write)
      write += slot.length
    }
    // The cached hashes follow the last slot, and are copied as far as the target has room for them.
    target.set(this.#data.subarray(read, read + target.length - write), write)
  }

  #hasMemo(): boolean {
    return bitCount(this.#occupied) >= MEMO_SLOTS_MIN
  }

  /** Offset of a slot in the encoding; for slot 16, the end of the encoding. */
  #offset(index: number): number {
    const below = (1 << index) - 1
    return encodedLength(this.#leaves & below, this.#occupied & ~this.#leaves & below)
  }

  #slotLength(index: number): number {
    const bit = 1 << index
    if ((this.#occupied & bit) === 0) return 0
    return (this.#leaves & bit) === 0 ? HASH_LENGTH : LEAF_LENGTH
  }

  /** Returns whether a slot holds the hash of another page. */
  isBranch(index: number): boolean {
    return this.#slotLength(index) === HASH_LENGTH
  }

  slot(index: number): Slot {
    const length = this.#slotLength(index)
    if (length === 0) return undefined
    const at = this.#offset(index)
    return this.#data.subarray(at, at + length)
  }

  /** Returns whether an aligned range of slots, by default the whole page, is empty. */
  isEmpty(from = 0, width = PAGE_SLOTS): boolean {
    return (this.#occupied & (((1 << width) - 1) << from)) === 0
  }

  /**
   * If an aligned range of slots holds one leaf and nothing else, returns that leaf. The range defaults to the whole
   * page.
   */
  soleLeaf(from = 0, width = PAGE_SLOTS): Uint8Array | undefined {
    const occupied = this.#occupied & (((1 << width) - 1) << from)
    return this.#isOneLeaf(occupied) ? this.slot(31 - Math.clz32(occupied)) : undefined
  }

  #isOneLeaf(slots: number): boolean {
    return (slots & this.#leaves) !== 0 && (slots & (slots - 1)) === 0
  }

  /** Hash of the subtree over an aligned range of slots, by default the whole page; `EMPTY_HASH` if it is empty. */
  hash(sha256: Sha256, from = 0, width = PAGE_SLOTS): Uint8Array {
    const hash = new Uint8Array(HASH_LENGTH)
    for (const batch of batches) batch.clear()
    const cached = this.#planHash(from, width, hash, 0)
    for (const batch of batches) batch.hash(sha256)
    this.#known |= cached
    return hash
  }

  /**
   * Hashes pages of one depth together, and writes each hash into the page's slot in its parent. Each parent must be a
   * fresh copy made by `with`, have a placeholder in that slot, and not be shared yet.
   */
  static link(sha256: Sha256, links: readonly PageLink[]): void {
    for (let from = 0; from < links.length; from += BATCH_PAGES) {
      const part = links.slice(from, from + BATCH_PAGES)
      for (const batch of batches) batch.clear()
      const cached = part.map(({ page, parent, slot }) => {
        assert(parent.isBranch(slot), 'a page must be a branch of its parent')
        assert((parent.#known & nodesAbove(1 << slot)) === 0, 'a parent must be hashed after its branches')
        return page.#planHash(0, PAGE_SLOTS, parent.#data, parent.#offset(slot))
      })
      for (const batch of batches) batch.hash(sha256)
      for (const [i, { page }] of part.entries()) page.#known |= cached[i] as number
    }
  }

  /**
   * Writes the hash of a range of slots if it is known, and otherwise adds its nodes to the batches.
   * @returns the bitmap of the inner nodes that will be cached once the batches are hashed
   */
  #planHash(from: number, width: number, target: Uint8Array, at: number): number {
    const data = this.#data
    const occupied = this.#occupied & (((1 << width) - 1) << from)
    const node = (PAGE_SLOTS + from) / width
    const memoAt = data.length - MEMO_LENGTH + node * HASH_LENGTH
    if (occupied === 0) target.set(EMPTY_HASH, at)
    else if (this.#isOneLeaf(occupied))
      copyFew(data, this.#offset(31 - Math.clz32(occupied)), LEAF_LENGTH, leafBatch.pairs, leafBatch.add(target, at))
    else if (width === 1) copyFew(data, this.#offset(from), HASH_LENGTH, target, at)
    else if ((this.#known & (1 << node)) !== 0) copyFew(data, memoAt, HASH_LENGTH, target, at)
    else {
      const batch = batches[31 - Math.clz32(width)] as NodeBatch
      const inputAt = batch.add(target, at)
      const half = width / 2
      const left = this.#planHash(from, half, batch.pairs, inputAt)
      const right = this.#planHash(from + half, half, batch.pairs, inputAt + HASH_LENGTH)
      if (!this.#hasMemo()) return 0
      batch.copyLastTo(data, memoAt)
      return left | right | (1 << node)
    }
    return 0
  }

  /** Returns the approximate memory use in bytes, for the cache's size limit. */
  weight(): number {
    return OBJECT_BYTES + this.#data.length
  }
}
