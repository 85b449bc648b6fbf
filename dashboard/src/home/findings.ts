import type { BlockEvent, NodeStatus } from '../../../src/node/api/responses.ts'
import { isoTime } from '../csv.ts'
import { formatTime } from '../format.ts'
import { instrumentAddress } from '../instrument/columns.tsx'
import { blocksBetween } from '../live.ts'
import { findingSentence } from '../parts/findings.tsx'
import { get } from '../replica.ts'
import { t } from '../texts.ts'
import type { Listed } from './list.tsx'
import type { Found } from './topic.tsx'

/** Finds the instruments whose records have findings. No query lists them, so this reads blocks, each only once. */

/** The maximum number of blocks that one search reads. */
const BLOCKS_MAX = 3_000

interface Anchored {
  readonly instrument: string
  readonly findings?: readonly string[]
}

type Moment = Pick<BlockEvent, 'height' | 'timeMs'>

/** The newest record with findings of each instrument. */
const newest = new Map<string, Required<Anchored> & Moment>()
/** The heights that were read without a gap, and the time of the first block among them. */
let read: { readonly from: number; readonly to: number; readonly sinceMs: number | undefined } | undefined
let isPruned = false

/** Returns the first block that the replica has in this range. */
async function readBlocks(from: number, to: number): Promise<Moment | undefined> {
  let first: Moment | undefined
  for await (const { height, timeMs, transactions } of blocksBetween(from, to)) {
    first ??= { height, timeMs }
    for (const { name, data } of transactions.flatMap(({ events }) => events)) {
      if (name !== 'pki/anchored') continue
      const { instrument, findings = [] } = data as unknown as Anchored
      if (findings.length > 0 && height >= (newest.get(instrument)?.height ?? 0))
        newest.set(instrument, { instrument, findings, height, timeMs })
    }
  }
  isPruned ||= from <= to && first?.height !== from
  return first
}

export const hasEarlierBlocks = (): boolean => read !== undefined && read.from > 1 && !isPruned

function found(): Found<Listed> {
  const items = [...newest.values()]
    .sort((a, b) => b.height - a.height)
    .map(({ instrument, findings, timeMs }) => ({
      href: instrumentAddress(instrument),
      label: instrument,
      detail: findings.map(findingSentence).join(' '),
      fields: {
        [t('instrument')]: instrument,
        [t('findings')]: findings.join(' '),
        [t('anchoredAt')]: isoTime(timeMs),
      },
    }))
  const note = read?.sinceMs === undefined ? undefined : t('anchoredSince', { time: formatTime(read.sinceMs) })
  return { items, isPartial: read?.from !== 1 || isPruned, note }
}

/** Reads the blocks since the last search. */
export async function recentFindings(): Promise<Found<Listed>> {
  const { finalized: to } = await get<NodeStatus>('status')
  const next = (read?.to ?? 0) + 1
  const from = Math.max(next, to - BLOCKS_MAX + 1)
  const first = await readBlocks(from, to)
  read =
    read !== undefined && from === next
      ? { ...read, to: Math.max(to, read.to), sinceMs: read.sinceMs ?? first?.timeMs }
      : { from, to, sinceMs: first?.timeMs }
  return found()
}

/** Extends the search into the past. */
export async function earlierFindings(): Promise<Found<Listed>> {
  if (read === undefined) return recentFindings()
  const from = Math.max(1, read.from - BLOCKS_MAX)
  const first = await readBlocks(from, read.from - 1)
  read = { ...read, from: Math.min(from, read.from), sinceMs: first?.timeMs ?? read.sinceMs }
  return found()
}
