import { decodeValue } from '../../protocol/codec/block.ts'
import type { FetchReply } from '../../protocol/codec/frame.ts'
import type { Digest, ReplicaId } from '../../protocol/types/index.ts'
import type { ReplicaContext } from '../context.ts'
import type { Dependencies } from './dependencies.ts'
import type { Fetcher } from './fetcher.ts'

export interface PeerRepliesModules extends Pick<Dependencies, 'execution' | 'ordering' | 'peering' | 'report'> {
  readonly fetcher: Fetcher
}

/**
 * Passes a fetch reply's values to the core, and its blocks to the fetcher.
 * @returns the header hash of its newest block, if that is above the final height
 */
export function takeReply(
  { sha256 }: ReplicaContext,
  { execution, fetcher, ordering, peering, report }: PeerRepliesModules,
  { from, bytes: frameBytes }: { readonly from: ReplicaId; readonly bytes: number },
  reply: FetchReply,
): Digest | undefined {
  for (const bytes of reply.values) {
    const value = decodeValue(sha256, bytes)
    if (value === undefined || !ordering.cores.core.namesValue(value.digest)) peering.ingress.reject('unwanted-reply')
    else report({ kind: 'input', input: { kind: 'value', value } })
  }
  const newest = reply.blocks.at(-1)?.sealed
  if (newest === undefined) return undefined
  fetcher.onReply(from, { kind: 'reply', reply }, frameBytes)
  report({ kind: 'input', input: { kind: 'sent-blocks' } })
  return newest.header.height > execution.chain.final ? newest.hash : undefined
}
