import { type HeightRanges, heightsFrom, union } from '../../protocol/types/index.ts'
import { ANY_BLOCK, HIGHEST } from '../damage/marks.ts'
import { type HeightSpace, heightKey, readHeight, spaceRange } from '../keyspaces.ts'
import { inspectTable, type LostPart, readTable, type TableDamage } from './inspect-table.ts'
import { BLOCK_SPACES } from './salvage-rows.ts'
import { pathOf, type Table } from './table-list.ts'

/** Describes what the ledger may have lost with a damaged table. */
export interface TableLoss {
  /** The table's path inside the ledger. */
  readonly name: string
  readonly why: string
  /** Blocks that may have lost a row. The ranges may reach beyond the tip. */
  readonly heights: HeightRanges
  /**
   * Whether the damage may include mutable rows. Those cannot simply be dropped, because their older values would
   * reappear.
   */
  readonly losesState: boolean
}

export interface DamagedTable extends TableLoss, TableDamage {
  /** Whether LevelDB would crash with SIGBUS, or fail, when it reads the file. */
  readonly isUnreadable: boolean
  /** Whether the disk reported an error, so that the file itself may be intact. */
  readonly isIoError: boolean
}

interface KeyRange {
  readonly first: Buffer
  readonly last: Buffer
}

export const lossText = ({ name, why, losesState }: TableLoss): string =>
  `the file ${name}${losesState ? ', which holds state,' : ''} is corrupt: ${why}.`

/**
 * Reads and verifies a whole table file. Returns `undefined` if it is intact. A table that seems damaged is read
 * again, because the error may have passed.
 * @throws Error if it cannot be opened for an unrelated reason, such as EMFILE or EACCES
 */
export async function findDamage(ledger: string, table: Table): Promise<DamagedTable | undefined> {
  return (await readDamage(ledger, table)) && (await readDamage(ledger, table))
}

async function readDamage(ledger: string, table: Table): Promise<DamagedTable | undefined> {
  const { bytes, problem, isIoError } = await readTable(pathOf(ledger, table), table.size)
  const damage = await inspectTable(bytes)
  const why = problem ?? damage?.why
  if (why === undefined) return undefined
  const { lost = [], replacement = bytes } = damage ?? {}
  const ranges = lost.map((part) => keysOf(table, part))
  const isMain = table.database === ''
  return {
    name: table.name,
    why,
    heights: union(
      ranges.flatMap((keys) => (isMain ? heightsInMain(keys) : heightsIn('content', keys))),
      [],
    ),
    losesState: isMain && !ranges.every(isRestorable),
    lost,
    replacement,
    isUnreadable: problem !== undefined,
    isIoError,
  }
}

const keysOf = ({ smallest, largest }: Table, { after, upTo = largest }: LostPart): KeyRange => ({
  first: after ?? smallest,
  last: upTo.compare(largest) < 0 ? upTo : largest,
})

/**
 * Returns whether all rows in a key range can be restored: certificates and headers from peers, and both transaction
 * indexes from the blocks.
 */
const isRestorable = ({ first, last }: KeyRange): boolean =>
  first.compare(spaceRange('fillIndex').gte) >= 0 ||
  (first.compare(spaceRange('certificate').gte) >= 0 && last.compare(spaceRange('index').lt) < 0)

function heightsInMain(keys: KeyRange): HeightRanges {
  // The fill index is sorted by transaction id, so any block may be affected.
  if (keys.last.compare(spaceRange('fillIndex').gte) >= 0) return ANY_BLOCK
  return BLOCK_SPACES.flatMap((space) => (space === 'content' ? [] : heightsIn(space, keys)))
}

function heightsIn(space: HeightSpace, { first, last }: KeyRange): HeightRanges {
  const [lowest, highest] = [heightKey(space, 1), heightKey(space, HIGHEST)]
  if (last.compare(lowest) < 0 || first.compare(highest) > 0) return []
  // LevelDB shortens the keys in a table's index, so pad them with zeros.
  const heightOf = (key: Buffer): number => readHeight(Buffer.concat([key], lowest.length), 1)
  return heightsFrom(
    first.compare(lowest) < 0 ? 1 : heightOf(first),
    last.compare(highest) > 0 ? HIGHEST : heightOf(last),
  )
}
