import { describeKey, heightKey } from '../keyspaces.ts'
import { isSealed } from '../level/rows.ts'
import { ByteCursor } from './byte-cursor.ts'
import { decompress } from './snappy.ts'
import {
  type Entry,
  entriesIn,
  entriesOf,
  isIntact,
  KEY_TAG_LENGTH,
  pagesIn,
  readFooter,
  userKey,
} from './table-format.ts'

/** The key spaces whose rows never change, so that salvaging a row cannot revive an outdated value. */
export const BLOCK_SPACES = ['certificate', 'header', 'content'] as const

const PREFIXES = BLOCK_SPACES.map((space) => heightKey(space, 0)[0])
/** The bytes that start a data page of block rows: a shared-prefix length of 0, followed by the key length. */
const FIRST_ENTRY = Buffer.of(0, heightKey('content', 0).length + KEY_TAG_LENGTH)
/**
 * Possible sizes of the Snappy preamble before a compressed page's first entry: the uncompressed length and a literal
 * tag.
 */
const PREAMBLE_LENGTHS = [2, 3, 4, 5, 6, 7, 8]

/** Returns the intact rows of blocks in a table, and whether no part of it is damaged. */
export function salvageTable(table: Buffer): { readonly rows: readonly Entry[]; readonly isWhole: boolean } {
  const footer = readFooter(table)
  if (footer === undefined) return { rows: [...salvageRows(table)], isWhole: false }
  const pages = pagesIn(table, footer.index).map((page) => ({ ...page, isWhole: isIntact(table, page) }))
  // Parse an intact page instead of searching it, so that no bytes of a transaction can be mistaken for a row.
  const rows = pages.flatMap(({ offset, size, isWhole }) => [
    ...(isWhole ? blockRows(entriesIn(table, { offset, size })) : salvageRows(table.subarray(offset, offset + size))),
  ])
  return { rows, isWhole: pages.every(({ isWhole }) => isWhole) }
}

/**
 * Finds the intact rows of blocks in a damaged part of a table. The search needs no table index, and trusts only the
 * rows' checksums.
 */
export function* salvageRows(bytes: Buffer): Generator<Entry> {
  for (let at = bytes.indexOf(FIRST_ENTRY); at >= 0; at = bytes.indexOf(FIRST_ENTRY, at + 1)) {
    const first = new ByteCursor(bytes.subarray(at + FIRST_ENTRY.length))
    first.varint()
    if (!PREFIXES.includes(first.fixed(1))) continue
    yield* intactRows(bytes.subarray(at))
    for (const length of PREAMBLE_LENGTHS) {
      if (length <= at && isPreamble(bytes.subarray(at - length, at)))
        yield* intactRows(decompress(bytes.subarray(at - length)))
    }
  }
}

function isPreamble(bytes: Buffer): boolean {
  const cursor = new ByteCursor(bytes)
  cursor.varint()
  const tag = cursor.fixed(1)
  return (tag & 3) === 0 && cursor.left === Math.max(0, (tag >>> 2) - 59)
}

const intactRows = (page: Buffer): Generator<Entry> => blockRows(entriesOf(new ByteCursor(page)))

function* blockRows(entries: Iterable<Entry>): Generator<Entry> {
  for (const entry of entries) {
    const key = userKey(entry.key)
    const isOfBlock = PREFIXES.includes(key[0]) && describeKey(key).height !== undefined
    if (isOfBlock && isSealed(key, entry.value)) yield { key, value: Buffer.from(entry.value) }
  }
}
