import type { Counters, Logger } from '../../protocol/ports.ts'
import type { Evidence } from '../../protocol/types/index.ts'

/**
 * Maximum number of proofs of misbehaviour that a replica keeps.
 * @bound proofs. Beyond the limit: The oldest is dropped.
 */
const EVIDENCE_MAX = 64
/**
 * Maximum number of proofs kept against any one replica, so that they cannot displace the evidence against others.
 * @bound proofs. Beyond the limit: Further evidence is only counted.
 */
const EVIDENCE_PER_REPLICA_MAX = 8

/**
 * Keeps proofs of misbehaviour in memory for operators, newest last.
 *
 * Invariant: both the total and the number per replica are capped, so one faulty replica cannot crowd out the evidence
 * against others.
 */
export class EvidenceLog {
  readonly #modules: { readonly counters: Counters; readonly logger: Logger }
  readonly #evidence: Evidence[] = []

  constructor(modules: { readonly counters: Counters; readonly logger: Logger }) {
    this.#modules = modules
  }

  add(evidence: Evidence): void {
    const { replica, reason } = evidence
    this.#modules.counters.add(`misbehaviour.${reason}`)
    if (this.#evidence.filter((known) => known.replica === replica).length >= EVIDENCE_PER_REPLICA_MAX) return
    this.#modules.logger.error({ replica, reason }, 'replica misbehaved')
    this.#evidence.push(evidence)
    if (this.#evidence.length > EVIDENCE_MAX) this.#evidence.shift()
  }

  all(): readonly Evidence[] {
    return this.#evidence
  }
}
