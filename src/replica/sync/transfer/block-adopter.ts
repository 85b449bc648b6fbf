import { quorumOf, UNWRITTEN_MAX } from '../../../consensus/index.ts'
import type { BlockRecord, Height, ReplicaId } from '../../../protocol/types/index.ts'
import { cutAtCertificates, openChain } from '../../execution/index.ts'
import type { Dependencies } from '../dependencies.ts'
import { LongRun } from './long-run.ts'

/**
 * Validates downloaded blocks, and queues them for execution.
 *
 * Invariant: every queued segment is a hash chain that ends with a certificate. `Chain` verifies that certificate
 * before it executes the segment.
 */
export class BlockAdopter {
  readonly #modules: Dependencies
  readonly #longRun: LongRun
  /**
   * The queued run that `isReady` waits for, kept until the chain has executed or rejected it. `to` is the run's last
   * height. `provenTo` is the same height if the run's certificate has already been verified, and 0 otherwise.
   */
  #queued: { readonly to: Height; readonly provenTo: Height } | undefined

  constructor(modules: Dependencies) {
    this.#modules = modules
    this.#longRun = new LongRun(modules.context, modules.peering.ingress)
  }

  /**
   * Height of the next block to download: the first that is neither final at this replica nor already received under a
   * verified certificate (see `LongRun`).
   */
  get next(): Height {
    return Math.max(this.#longRun.next(this.#modules.execution.chain.final), (this.#queued?.provenTo ?? 0) + 1)
  }

  /**
   * Whether more blocks can be queued: the replica and its core are running, the previous run is done, and not too many
   * final blocks are waiting to be written.
   */
  get isReady(): boolean {
    const { execution, host, ledger, ordering } = this.#modules
    if (!host.health.isRunning || ordering.cores.changing !== undefined) return false
    return (
      execution.chain.final >= (this.#queued?.to ?? 0) &&
      execution.chain.final < ledger.tip().header.height + UNWRITTEN_MAX
    )
  }

  adopt(from: ReplicaId, all: readonly BlockRecord[]): void {
    const { execution, ordering, peering } = this.#modules
    const { genesis, views } = this.#modules.context
    const records = all.filter(({ sealed }) => sealed.header.height > execution.chain.final)
    if (records.length === 0 || ordering.cores.changing !== undefined) return
    const opened = openChain(this.#modules.context, peering.ingress, records, (digest) => execution.store.get(digest))
    const long = this.#longRun.take(records, opened, execution.chain.final)
    const segments = long === undefined ? cutAtCertificates(opened, genesis.parameters.window) : [long]
    const newest = segments.at(-1)?.certificate
    if (newest === undefined) return
    // Charge the peer for the certificates now, although they are verified only when the blocks are executed.
    peering.budgets.charge(from, 'pulls', {
      checks: segments.length * quorumOf(views.current.view.replicas.length).votes,
    })
    execution.chain.adopt({ segments })
    // If an earlier run is still queued, keep tracking that one. Blocks that a peer sent unrequested must not change
    // how long `isReady` waits for the earlier run.
    if (execution.chain.final < (this.#queued?.to ?? 0)) return
    const queued = { to: newest.cid, provenTo: long?.certificate.cid ?? 0 }
    this.#queued = queued
    void execution.chain.idle().then(() => {
      if (this.#queued === queued) this.#queued = undefined
    })
  }
}
