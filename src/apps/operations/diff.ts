import { usage } from '../../base/errors.ts'
import type { Ask } from '../../client/transport/ask.ts'
import type { BlockSummary, NodeStatus } from '../../node/api/index.ts'
import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import type { Height } from '../../protocol/types/index.ts'
import { HEADER_FIELDS } from '../../replica/index.ts'

export type Pair<T> = readonly [T, T]

interface Replicas {
  readonly urls: Pair<string>
  readonly ask: Ask
}

export type Field = (typeof HEADER_FIELDS)[number]

export interface Difference {
  readonly blocks: Pair<BlockSummary>
  readonly hashes: Pair<string>
  readonly fields: readonly Field[]
  /** The first transaction that both replicas executed at the same position, but with different receipts. */
  readonly transaction?: string
}

/** Returns the range of heights that two replicas share, and the first height at which their blocks differ, if any. */
export async function findFork(
  replicas: Replicas,
): Promise<{ height: Height | undefined; oldest: Height; newest: Height; finalized: readonly Height[] }> {
  const statuses = await both<NodeStatus>(replicas, '/v1/status')
  if (statuses[0].network !== statuses[1].network) {
    throw usage('the replicas belong to different networks', 'Pass two replicas of the same network.')
  }
  const oldest = Math.max(...statuses.map((status) => status.oldest))
  const finalized = statuses.map((status) => status.finalized)
  const newest = Math.min(...finalized)
  const height = await firstHeight(oldest, newest, async (candidate) => {
    const [a, b] = await blocksAt(replicas, candidate)
    return a.hash !== b.hash
  })
  return { height, oldest, newest, finalized }
}

export async function differenceAt(replicas: Replicas, height: Height): Promise<Difference> {
  const blocks = await blocksAt(replicas, height)
  const [a, b] = await both<ProvenBlockDocument>(replicas, `/v1/blocks/${height}/receipts`)
  const transaction = a.transactions.find((mine, i) => {
    const theirs = b.transactions[i]
    return mine.id === theirs?.id && JSON.stringify(mine) !== JSON.stringify(theirs)
  })?.id
  return {
    blocks,
    hashes: [blocks[0].hash, blocks[1].hash],
    fields: HEADER_FIELDS.filter((name) => blocks[0][name] !== blocks[1][name]),
    ...(transaction === undefined ? {} : { transaction }),
  }
}

async function both<T>({ urls, ask }: Replicas, path: string): Promise<Pair<T>> {
  return (await Promise.all([ask(urls[0], path), ask(urls[1], path)])) as [T, T]
}

const blocksAt = (replicas: Replicas, height: Height): Promise<Pair<BlockSummary>> =>
  both(replicas, `/v1/blocks/${height}`)

/**
 * Finds the first differing height by binary search. This works because every header contains the hash of the previous
 * one, so once two chains differ, all later blocks differ too.
 */
async function firstHeight(
  from: Height,
  to: Height,
  differs: (height: Height) => Promise<boolean>,
): Promise<Height | undefined> {
  let [low, high] = [from, to]
  if (low > high || !(await differs(high))) return undefined
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if (await differs(middle)) high = middle
    else low = middle + 1
  }
  return low
}
