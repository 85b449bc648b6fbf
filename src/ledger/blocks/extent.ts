import { assert } from '../../base/assert.ts'
import {
  areHeightRanges,
  difference,
  type Height,
  type HeightRanges,
  heightsFrom,
  intersection,
  union,
} from '../../protocol/types/index.ts'
import { metaKey, readHeight, writeHeight } from '../keyspaces.ts'
import { putFormat } from '../ledger-format.ts'
import type { Database, RowReader, WriteBatch } from '../level/database.ts'
import { malformed, readRow } from '../level/rows.ts'
import { putRow } from './block-store.ts'

interface ExtentParts {
  /** Heights whose whole block is held. The last range includes the tip and is open-ended. */
  readonly blocks: HeightRanges
  /**
   * Heights whose header is held. The last range is open-ended, and each earlier one ends at a height with its own
   * certificate.
   */
  readonly headers: HeightRanges
  /**
   * Blocks that were backfilled below the tip. Their transactions are indexed by fill-index.ts, not by the main index.
   */
  readonly filled: HeightRanges
  /** The height below which the operator pruned the blocks manually. Backfill does not fetch those blocks again. */
  readonly floor: Height
  /** The height from which this replica has executed every block itself, if known. */
  readonly executedFrom: Height | undefined
}

const WHOLE: ExtentParts = { blocks: heightsFrom(1), headers: heightsFrom(1), filled: [], floor: 1, executedFrom: 1 }

/**
 * Describes which parts of the chain a ledger holds. Snapshots and pruning leave gaps, and filling closes them.
 *
 * Invariants: an extent is immutable, its last block range is open-ended, and every held block is either `filled` or
 * `paged`.
 */
export class Extent implements ExtentParts {
  static readonly WHOLE = new Extent(WHOLE)
  readonly blocks: HeightRanges
  readonly headers: HeightRanges
  readonly filled: HeightRanges
  readonly floor: Height
  readonly executedFrom: Height | undefined
  /** Blocks whose transactions are in the main transaction index. */
  readonly paged: HeightRanges

  private constructor({ blocks, headers, filled, floor, executedFrom }: ExtentParts) {
    assert(blocks.at(-1)?.to === Infinity, 'a ledger must hold the block at its tip')
    this.blocks = blocks
    this.headers = headers
    this.filled = filled
    this.floor = floor
    this.executedFrom = executedFrom
    this.paged = difference(blocks, filled)
  }

  /** First height from which every block up to the tip is held. */
  get oldest(): Height {
    return this.blocks.at(-1)?.from ?? 1
  }

  /** First height whose block is held. */
  get lowest(): Height {
    return this.blocks[0]?.from ?? 1
  }

  pruned(below: Height): Extent {
    const kept = heightsFrom(below)
    return new Extent({ ...this, blocks: intersection(this.blocks, kept), filled: intersection(this.filled, kept) })
  }

  withFloor(floor: Height): Extent {
    return new Extent({ ...this, floor })
  }

  withFilled(added: HeightRanges): Extent {
    const { blocks, headers, filled } = this
    return new Extent({
      ...this,
      blocks: union(blocks, added),
      headers: union(headers, added),
      filled: union(filled, difference(added, blocks)),
    })
  }

  /** Returns the extent after a snapshot has added the blocks from `first` to `last` above the old tip. */
  withSnapshot(tip: Height, first: Height, last: Height): Extent {
    assert(first > tip, 'a snapshot must add only blocks above the tip')
    const extended = (ranges: HeightRanges) => union(intersection(ranges, heightsFrom(1, tip)), heightsFrom(first))
    const executedFrom = last + 1
    return new Extent({ ...this, blocks: extended(this.blocks), headers: extended(this.headers), executedFrom })
  }

  /** @throws EtalonError `ledger/corrupt` */
  static read(reader: RowReader): Extent {
    const [oldest, oldestHeader] = readPair(reader, 'oldest') ?? [1, 1]
    const older = readOlder(reader)
    // Releases up to 0.6.0 do not record whether pruning was manual, so treat any pruning that such a release did as
    // manual, and raise the floor to match.
    const [floor = 1, oldestThen = 0] = readPair(reader, 'floor') ?? []
    const isPrunedSince = oldest > oldestThen && oldest > oldestHeader
    return new Extent({
      blocks: union(older.blocks, heightsFrom(oldest)),
      headers: union(older.headers, heightsFrom(oldestHeader)),
      filled: older.filled,
      floor: isPrunedSince ? oldest : floor,
      executedFrom: readExecutedFrom(reader, oldestHeader),
    })
  }

  /**
   * Adds the rows of this extent to a batch.
   * @param isAdopting writes the `history` row even if it lists no ranges. The presence of that row tells the snapshot
   * installation to keep the old blocks
   */
  put(batch: WriteBatch, database: Database, isAdopting = false): void {
    const { blocks, headers, filled, floor, executedFrom } = this
    const oldestHeader = headers.at(-1)?.from ?? 1
    putPair(batch, 'oldest', this.oldest, oldestHeader)
    putPair(batch, 'floor', floor, this.oldest)
    if (executedFrom === undefined || executedFrom === 1) batch.del(metaKey('executed'))
    else putPair(batch, 'executed', executedFrom, oldestHeader)
    const older: Older = { blocks: blocks.slice(0, -1), headers: headers.slice(0, -1), filled }
    const hasHistory = isAdopting || older.blocks.length + older.headers.length + filled.length > 0
    if (hasHistory) putRow(batch, metaKey('history'), Buffer.from(JSON.stringify(older)))
    else batch.del(metaKey('history'))
    putFormat(batch, database, { hasHistory })
  }
}

/** The contents of the `history` row: the ranges below the newest gap, and the backfilled ones. */
type Older = Pick<ExtentParts, 'blocks' | 'headers' | 'filled'>

function readOlder(reader: RowReader): Older {
  const key = metaKey('history')
  const row = readRow(reader, key)
  if (row === undefined) return { blocks: [], headers: [], filled: [] }
  try {
    const older = JSON.parse(row.toString('utf8')) as Older
    assert([older.blocks, older.headers, older.filled].every(areHeightRanges), 'ranges must be ascending')
    return older
  } catch {
    throw malformed(key)
  }
}

/**
 * Reads the height since which every block was executed locally. Returns `undefined` if an older release adopted a
 * snapshot without recording it.
 */
function readExecutedFrom(reader: RowReader, oldestHeader: Height): Height | undefined {
  const [height, oldestHeaderThen] = readPair(reader, 'executed') ?? []
  // Ignore a stale row. After a downgrade, an older release may have adopted another snapshot without updating it.
  if (height !== undefined) return oldestHeaderThen === oldestHeader ? height : undefined
  // Without an `executed` row, every block was executed locally only if no snapshot was ever adopted. Every release
  // writes the `views` row when it adopts one.
  return oldestHeader === 1 && readRow(reader, metaKey('views')) === undefined ? 1 : undefined
}

type PairName = 'oldest' | 'floor' | 'executed'

function readPair(reader: RowReader, name: PairName): readonly [Height, Height] | undefined {
  const key = metaKey(name)
  const row = readRow(reader, key)
  if (row === undefined) return undefined
  if (row.length !== 16) throw malformed(key)
  return [readHeight(row, 0), readHeight(row, 8)]
}

function putPair(batch: WriteBatch, name: PairName, first: Height, second: Height): void {
  const row = Buffer.allocUnsafe(16)
  writeHeight(row, first, 0)
  writeHeight(row, second, 8)
  putRow(batch, metaKey(name), row)
}
