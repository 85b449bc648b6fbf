import { vi } from 'vitest'
import { RECENT_BLOCK_MS_MAX } from '../../src/node/api/recent-block.ts'
import type { RealNode } from './real-node.ts'

/** Makes a node's newest block look old to its API, until there is another. Spies on its requests for a block. */
export function seemingIdle({ parts: { replica, ledger } }: RealNode) {
  const { height, timeMs } = ledger.tip().header
  // `replica` is a proxy, whose own `status` calls the one that is replaced here.
  const { status } = Object.getPrototypeOf(replica) as typeof replica
  const isIdle = (): boolean => ledger.tip().header.height === height
  vi.spyOn(replica, 'status').mockImplementation(function (this: unknown) {
    return { ...status.call(this), ...(isIdle() && { timeMs: timeMs + RECENT_BLOCK_MS_MAX + 1 }) }
  })
  return { height, requestBlock: vi.spyOn(replica, 'requestBlock') }
}
