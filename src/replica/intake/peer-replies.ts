import { type Input, quorumOf } from '../../consensus/index.js'
import { decodeValue } from '../../protocol/codec/block.js'
import { FETCH_HELD_MAX, type FetchReply } from '../../protocol/codec/frame.js'
import type { BlockRecord, Digest, ReplicaId } from '../../protocol/types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import { sendFrame } from '../send-frame.js'
import { cutAtCertificates, openChain } from '../transfer/block-transfer.js'
import { LongRun } from '../transfer/long-run.js'
import type { Ingress } from './ingress.js'
import type { PeerRequestsModules } from './peer-requests.js'

export interface PeerRepliesModules extends PeerRequestsModules, Pick<ReplicaModules, 'counters'> {
  readonly ingress: Ingress
}

/** Takes the values and blocks that this replica fetched from its peers. */
export class PeerReplies {
  readonly #context: ReplicaContext
  readonly #modules: PeerRepliesModules
  readonly #longRun: LongRun

  constructor(context: ReplicaContext, modules: PeerRepliesModules) {
    this.#context = context
    this.#modules = modules
    this.#longRun = new LongRun(context, modules.ingress)
  }

  /** @returns the header of the newest block that the reply brought */
  take(from: ReplicaId, reply: FetchReply): Digest | undefined {
    const { cores, ingress, chain } = this.#modules
    for (const bytes of reply.values) {
      const value = decodeValue(this.#context.sha256, bytes)
      if (value === undefined || !cores.core.namesValue(value.digest)) {
        ingress.reject('unwanted-reply')
        continue
      }
      this.#feed({ kind: 'value', value })
    }
    const wanted = reply.blocks.filter(({ sealed }) => sealed.header.height > chain.final)
    return wanted.length > 0 && cores.changing === undefined ? this.#onBlocks(from, wanted) : undefined
  }

  #onBlocks(from: ReplicaId, records: readonly BlockRecord[]): Digest | undefined {
    const { budgets, chain, ingress, store } = this.#modules
    const { genesis, views } = this.#context
    const opened = openChain(this.#context, ingress, records, (digest) => store.get(digest))
    const long = this.#longRun.take(records, opened, chain.final)
    if (long?.kind === 'missing') {
      const { fromHeight, toHeight } = long
      const request = { batches: [], values: [], fromHeight, toHeight, held: store.digests(FETCH_HELD_MAX) }
      sendFrame(this.#modules, [from], 'transfer', { kind: 'fetch', request })
    }
    const segments = long?.kind === 'complete' ? [long.segment] : cutAtCertificates(opened, genesis.parameters.window)
    const newest = segments.at(-1)?.certificate
    if (newest === undefined) return undefined
    // Their certificates are verified later, when the blocks are executed.
    budgets.charge(from, 'pulls', { checks: segments.length * quorumOf(views.current.view.replicas.length).votes })
    chain.adopt({ segments })
    this.#feed({ kind: 'sent-blocks', from, to: newest.cid })
    return newest.header
  }

  #feed(input: Input): void {
    this.#modules.report({ kind: 'input', input })
  }
}
