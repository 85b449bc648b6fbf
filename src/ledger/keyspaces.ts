import { toHex } from '../base/bytes.ts'
import type { Digest, Height } from '../protocol/types/index.ts'

/**
 * All key spaces of the ledger: one prefix byte, followed by the key named here. Heights are u64 big-endian, so that
 * keys sort by height. Retired prefixes stay in this list and are never reused. Every value ends with a checksum
 * (rows.ts).
 */
const PREFIXES = {
  /**
   * name -> metadata:
   * - `format`: u32 format version, network id (32).
   * - `tip`: u64 height, header hash (32).
   * - `oldest`: u64 height from which all blocks are held, u64 height from which all headers are. Both default to 1.
   * - `install`: u64 first block height, encoded manifest. Present only while a snapshot is being adopted.
   * - `views`: the encoded view links that came with a snapshot.
   * - `recoveries`: the encoded links to views started by a recovery.
   * - `index`: the list of transaction index runs (index-runs.ts). Absent until the first is written.
   * - `executed`: u64 first height after the last adopted snapshot, u64 copy of the header height in `oldest`.
   * - `history`: JSON with the ranges held below `oldest`, and the backfilled ones (extent.ts). Format 7 only.
   * - `floor`: u64 height below which nothing is backfilled, u64 copy of the block height in `oldest`.
   * - `peers`: what pruning remembers about other replicas.
   * - `logs`: JSON with the blocks that have no commands of a log, and the positions of its services.
   */
  meta: 'm',
  /** height -> encoded BlockHeader, as hashed. */
  header: 'h',
  /**
   * height -> the encoded BlockBody, then the encoded receipts in order, each with a u32 length prefix. Genesis has
   * none. These rows have a database of their own (content-store.ts).
   */
  content: 'n',
  // 'b' and 'r' are retired. Up to format 4: height -> body, and height -> receipts.
  // 'd' is retired. Up to format 2: height -> encoded decision certificate.
  /**
   * height -> encoded certificate of finality. If a height has none, the next certificate above it covers that height.
   * The tip has its own, unless it is the genesis.
   */
  certificate: 'f',
  // 'x' is retired. Up to format 3: transaction id -> its height and index.
  /**
   * run's first height (u64), id prefix length in bits (u8), id prefix (u32) -> a page of the transaction index
   * (index-page.ts).
   */
  index: 'i',
  /** contract state key, UTF-8 -> its value. */
  state: 's',
  /** path of a page of the state tree, one hexadecimal character per 4 levels -> the page (state-page.ts). */
  tree: 't',
  /**
   * sequence number (u64) -> the slots that one write changed in the upper pages of the state tree (page-journal.ts).
   * Not in format 5.
   */
  journal: 'j',
  /** SHA-256 of a state key, as in the tree (32) -> the key. Used to find the rows of a subtree. */
  stateHash: 'k',
  /** `path:slot` in hexadecimal -> encoded StateChunk of a snapshot that is being fetched. */
  chunk: 'c',
  /** height -> encoded WholeBlock of a snapshot that is being fetched. */
  fetched: 'p',
  /**
   * transaction id (32) -> its location in a block that was added below the tip (fill-index.ts). These keys sort last,
   * so the compactions that new blocks cause leave most of their tables alone.
   */
  fillIndex: 'z',
} as const

export type KeySpace = keyof typeof PREFIXES

/** Key spaces whose keys are a height. */
export type HeightSpace = 'header' | 'content' | 'certificate' | 'fetched'

export const KEY_SPACES = Object.keys(PREFIXES) as readonly KeySpace[]

const CODES = Object.fromEntries(
  Object.entries(PREFIXES).map(([space, prefix]) => [space, prefix.charCodeAt(0)]),
) as Readonly<Record<KeySpace, number>>

const SPACE_OF_CODE = new Map(KEY_SPACES.map((space) => [CODES[space], space]))

const HEIGHT_LENGTH = 8

export function writeHeight(target: Buffer, height: Height, at: number): void {
  target.writeUInt32BE(Math.floor(height / 0x1_0000_0000), at)
  target.writeUInt32BE(height % 0x1_0000_0000, at + 4)
}

export function readHeight(source: Buffer, at: number): Height {
  return source.readUInt32BE(at) * 0x1_0000_0000 + source.readUInt32BE(at + 4)
}

type MetaName =
  | 'format'
  | 'tip'
  | 'oldest'
  | 'install'
  | 'views'
  | 'recoveries'
  | 'index'
  | 'executed'
  | 'history'
  | 'floor'
  | 'peers'
  | 'logs'

export const metaKey = (name: MetaName): Buffer => Buffer.from(PREFIXES.meta + name)
export const fillIndexKey = (id: Digest): Buffer => Buffer.concat([Buffer.of(CODES.fillIndex), Buffer.from(id, 'hex')])
export const stateKey = (key: string): Buffer => Buffer.from(PREFIXES.state + key)
export const treeKey = (path: string): Buffer => Buffer.from(PREFIXES.tree + path)
export const chunkKey = (name: string): Buffer => Buffer.from(PREFIXES.chunk + name)

export function stateHashKey(keyHash: Uint8Array): Buffer {
  const key = Buffer.allocUnsafe(1 + keyHash.length)
  key[0] = CODES.stateHash
  key.set(keyHash, 1)
  return key
}

/** Returns the range of `stateHash` rows for the state keys whose hash lies in the subtree at `path`. */
export function stateHashRange(path: string): { readonly gte: Buffer; readonly lte: Buffer } {
  const bound = (fill: string) => stateHashKey(Buffer.from(path.padEnd(64, fill), 'hex'))
  return { gte: bound('0'), lte: bound('f') }
}

export function heightKey(space: HeightSpace | 'journal', height: Height): Buffer {
  const key = Buffer.allocUnsafe(1 + HEIGHT_LENGTH)
  key[0] = CODES[space]
  writeHeight(key, height, 1)
  return key
}

/** Identifies a page of the transaction index. */
export interface PageKey {
  /** First height of the index run, the range of blocks whose transactions the page indexes. */
  readonly first: Height
  /** Number of leading bits of an id that select its page. */
  readonly bits: number
  /** The page number, which is the value of those leading bits. */
  readonly page: number
}

const INDEX_KEY_LENGTH = 14

export function indexKey({ first, bits, page }: PageKey): Buffer {
  const key = Buffer.allocUnsafe(INDEX_KEY_LENGTH)
  key[0] = CODES.index
  writeHeight(key, first, 1)
  key.writeUInt8(bits, 9)
  key.writeUInt32BE(page, 10)
  return key
}

/** Parses an index page's key. Returns `undefined` if it has the wrong length. */
export function readIndexKey(key: Buffer): PageKey | undefined {
  if (key.length !== INDEX_KEY_LENGTH) return undefined
  return { first: readHeight(key, 1), bits: key.readUInt8(9), page: key.readUInt32BE(10) }
}

/** Returns the key range of the index pages of all runs that begin below a height. */
export function indexRange(below: Height): { readonly gte: Buffer; readonly lt: Buffer } {
  return { gte: Buffer.of(CODES.index), lt: indexKey({ first: below, bits: 0, page: 0 }) }
}

/** Returns the part of a key after its prefix byte, decoded as UTF-8. */
export const keyText = (key: Buffer): string => key.toString('utf8', 1)

/** Bounds of a whole key space, for iterators. */
export function spaceRange(space: KeySpace): { readonly gte: Buffer; readonly lt: Buffer } {
  return { gte: Buffer.of(CODES[space]), lt: Buffer.of(CODES[space] + 1) }
}

/** Bounds of the rows from one height (inclusive) to another (exclusive). */
export function heightRange(
  space: HeightSpace,
  from: Height,
  below: Height,
): { readonly gte: Buffer; readonly lt: Buffer } {
  return { gte: heightKey(space, from), lt: heightKey(space, below) }
}

/** Returns the range of state keys with a prefix. 0xff works as the upper bound, because it never occurs in UTF-8. */
export function statePrefixRange(prefix: string): { readonly gte: Buffer; readonly lt: Buffer } {
  const gte = stateKey(prefix)
  return { gte, lt: Buffer.concat([gte, Buffer.of(0xff)]) }
}

export interface KeyDescription {
  readonly space: KeySpace | undefined
  /** A human-readable description of the key. */
  readonly text: string
  /** The key's height, if its key space is indexed by height. */
  readonly height?: Height
}

export function describeKey(key: Buffer): KeyDescription {
  const space = SPACE_OF_CODE.get(key[0] ?? 0)
  switch (space) {
    case undefined:
      return { space, text: `unknown key ${toHex(key)}` }
    case 'meta':
    case 'state':
      return { space, text: `${space} row "${keyText(key)}"` }
    case 'tree':
      return { space, text: key.length === 1 ? 'tree root page' : `tree page ${keyText(key)}` }
    case 'chunk':
      return { space, text: `fetched chunk ${keyText(key)}` }
    case 'journal':
      return { space, text: `journal row ${toHex(key.subarray(1))} of the state tree` }
    case 'stateHash':
      return { space, text: `state hash row ${toHex(key.subarray(1))}` }
    case 'fillIndex':
      return { space, text: `index row of transaction ${toHex(key.subarray(1))}` }
    case 'index': {
      const place = readIndexKey(key)
      const text =
        place && `page ${place.page} of ${2 ** place.bits} in the transaction index from height ${place.first}`
      return { space, text: text ?? `index row ${toHex(key)}` }
    }
    case 'header':
    case 'content':
    case 'certificate':
    case 'fetched': {
      if (key.length !== 1 + HEIGHT_LENGTH) return { space, text: `${space} row ${toHex(key)}` }
      const height = readHeight(key, 1)
      return { space, text: `${space} row at height ${height}`, height }
    }
  }
}
