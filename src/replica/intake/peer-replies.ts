import type { Input } from '../../consensus/index.js'
import { decodeValue } from '../../protocol/codec/block.js'
import type { FetchReply } from '../../protocol/codec/frame.js'
import type { Digest, ReplicaId } from '../../protocol/types/index.js'
import type { ReplicaContext } from '../context.js'
import type { Fetcher } from '../transfer/fetcher.js'
import type { Ingress } from './ingress.js'
import type { PeerRequestsModules } from './peer-requests.js'

export interface PeerRepliesModules extends Pick<PeerRequestsModules, 'chain' | 'cores' | 'report'> {
  readonly fetcher: Fetcher
  readonly ingress: Ingress
}

/** Passes fetched values to the core, and fetched blocks to the fetcher. It keeps no state of its own. */
export class PeerReplies {
  readonly #context: ReplicaContext
  readonly #modules: PeerRepliesModules

  constructor(context: ReplicaContext, modules: PeerRepliesModules) {
    this.#context = context
    this.#modules = modules
  }

  /** Handles a fetch reply. @returns the header hash of its newest block, if that is above the final height */
  take(from: ReplicaId, reply: FetchReply, frameBytes: number): Digest | undefined {
    const { cores, fetcher, ingress, chain } = this.#modules
    for (const bytes of reply.values) {
      const value = decodeValue(this.#context.sha256, bytes)
      if (value === undefined || !cores.core.namesValue(value.digest)) {
        ingress.reject('unwanted-reply')
        continue
      }
      this.#feed({ kind: 'value', value })
    }
    const newest = reply.blocks.at(-1)?.sealed
    if (newest === undefined) return undefined
    fetcher.onReply(from, { kind: 'reply', reply }, frameBytes)
    this.#feed({ kind: 'sent-blocks' })
    return newest.header.height > chain.final ? newest.hash : undefined
  }

  #feed(input: Input): void {
    this.#modules.report({ kind: 'input', input })
  }
}
