import { chainProblem } from '../../../protocol/chain/index.ts'
import type { BlockRecord, Digest, FinalityCertificate, Height, SealedHeader } from '../../../protocol/types/index.ts'
import type { ReplicaContext } from '../../context.ts'
import type { CarriedBlock, CarriedSegment } from '../../execution/index.ts'
import type { Ingress } from '../../peering/index.ts'

interface ProvenRun {
  readonly headers: readonly SealedHeader[]
  readonly certificate: FinalityCertificate
  /** The blocks that have arrived, by the hash of their header. */
  readonly blocks: Map<Digest, CarriedBlock>
}

/**
 * Collects blocks that share one certificate but do not fit in one reply. The first reply contains all their headers
 * and the certificate, so any peer can supply the remaining bodies.
 *
 * Invariant: at most one run is collected at a time, and it holds only blocks whose headers the certificate proves.
 */
export class LongRun {
  readonly #context: ReplicaContext
  readonly #ingress: Pick<Ingress, 'finality'>
  #run: ProvenRun | undefined

  constructor(context: ReplicaContext, ingress: Pick<Ingress, 'finality'>) {
    this.#context = context
    this.#ingress = ingress
  }

  /**
   * Adds a peer's reply, and returns the run once it is complete.
   * @param records the reply's blocks above the final height
   * @param opened the decoded blocks for the records that have a valid body
   */
  take(records: readonly BlockRecord[], opened: readonly CarriedBlock[], final: Height): CarriedSegment | undefined {
    if (this.#run === undefined || !this.#isAhead(this.#run.certificate, final)) this.#run = this.#prove(records, final)
    if (this.#run === undefined) return undefined
    const { headers, certificate, blocks } = this.#run
    const needed = headers.filter(({ header }) => header.height > final)
    const useful = opened.filter(({ sealed }) => needed.some(({ hash }) => hash === sealed.hash))
    if (useful.length === 0) return undefined
    for (const block of useful) blocks.set(block.sealed.hash, block)
    if (needed.some(({ hash }) => !blocks.has(hash))) return undefined
    this.#run = undefined
    return { certificate, blocks: needed.flatMap(({ hash }) => blocks.get(hash) ?? []) }
  }

  /** Returns the first height above `final` whose block has not arrived. */
  next(final: Height): Height {
    const run = this.#run
    if (run === undefined || !this.#isAhead(run.certificate, final)) return final + 1
    const missing = run.headers.find(({ hash, header }) => header.height > final && !run.blocks.has(hash))
    return missing?.header.height ?? final + 1
  }

  #isAhead({ cid: height, view }: FinalityCertificate, final: Height): boolean {
    const { views } = this.#context
    return height > final && view === views.current.view.id && view === views.at(height).view.id
  }

  /** Starts a run if the reply was truncated, meaning that its last record has a valid certificate but no body. */
  #prove(records: readonly BlockRecord[], final: Height): ProvenRun | undefined {
    const { certificate, body } = records.at(-1) ?? {}
    if (certificate === undefined || body?.length !== 0 || !this.#isAhead(certificate, final)) return undefined
    const [first, ...above] = records.map(({ sealed }) => sealed)
    if (first?.header.height !== final + 1) return undefined
    if (chainProblem(first, { headers: above, certificate }) !== undefined) return undefined
    return this.#ingress.finality(certificate) && { headers: [first, ...above], certificate, blocks: new Map() }
  }
}
