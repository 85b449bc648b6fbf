import { errorMessage } from '../../base/thrown.ts'
import { askReplica } from '../../client/transport/ask.ts'
import type { BlockSummary, NodeStatus } from '../../node/api/index.ts'
import { pollUntil } from '../../platform/timers.ts'
import type { Height } from '../../protocol/types/index.ts'

export const SETTLE_MS = 15_000
const LOOK_MS = 100
const TIMEOUT_MS = 5_000

export interface Comparison {
  /** The highest height that all responding replicas have reached. */
  readonly finalizedHeight: Height
  /** Number of replicas that did not return the most common block, including those that did not respond. */
  readonly divergent: number
}

/**
 * Gives the replicas up to `settleMs` to catch up, and then compares their blocks at the highest height that all
 * responding replicas have. A replica that does not return the block is treated as disagreeing with all the others.
 */
export async function compare(
  replicas: readonly { readonly url: string; readonly token?: string }[],
  settleMs = SETTLE_MS,
  say: (text: string) => void = () => undefined,
): Promise<Comparison> {
  let heights: (Height | undefined)[] = []
  const haveSameHeight = async (): Promise<boolean> => {
    heights = await Promise.all(replicas.map(({ url }) => finalizedHeight(url)))
    return !heights.includes(undefined) && new Set(heights).size === 1
  }
  await pollUntil(haveSameHeight, { intervalMs: LOOK_MS, timeoutMs: settleMs })
  const answered = heights.filter((height) => height !== undefined)
  const common = answered.length === 0 ? 0 : Math.min(...answered)
  const says = await Promise.all(
    replicas.map(({ url, token }, i) => (heights[i] === undefined ? url : blockHash(url, common, token, say))),
  )
  const counts = new Map<string, number>()
  for (const said of says) counts.set(said, (counts.get(said) ?? 0) + 1)
  const most = answered.length === 0 ? 0 : Math.max(...counts.values())
  return { finalizedHeight: common, divergent: replicas.length - most }
}

/** Returns the final height of a replica, or `undefined` if it does not answer. */
export async function finalizedHeight(url: string): Promise<Height | undefined> {
  try {
    const status = await askReplica(url, '/v1/status', { signal: AbortSignal.timeout(TIMEOUT_MS) })
    return (status as NodeStatus).finalized
  } catch {
    return undefined
  }
}

/**
 * Returns the hash of a replica's block. If the replica does not return the block, the result is a unique value that
 * matches no other.
 */
async function blockHash(
  url: string,
  height: Height,
  token: string | undefined,
  say: (text: string) => void,
): Promise<string> {
  if (height === 0) return 'genesis'
  try {
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
    const answer = await askReplica(url, `/v1/blocks/${height}`, { headers, signal: AbortSignal.timeout(TIMEOUT_MS) })
    return (answer as Partial<BlockSummary>).hash ?? url
  } catch (error) {
    say(`${url} did not return block ${height}: ${errorMessage(error)}`)
    return url
  }
}
