import type { FailedAttempt } from '../../../client/transport/attempts.ts'
import type { Digest, ReplicaId, ViewId } from '../../../protocol/types/index.ts'

/** A result with one voter's verified signature. */
export interface ReplicaAttestation {
  readonly url: string
  readonly replica: ReplicaId
  readonly view: ViewId
  readonly codeHash: Digest
  readonly parametersHash: Digest
  readonly result: object
  /** The voter's signature, in base64. */
  readonly signature: string
}

/** What the replicas have answered so far. */
export class Answers {
  /** Attestations, grouped by the statement that they sign. */
  readonly #groups = new Map<string, ReplicaAttestation[]>()
  readonly #independent: readonly ReplicaId[]
  failures: readonly FailedAttempt[] = []

  /** @param independent the voters that belong to neither the operator nor the manufacturer */
  constructor(independent: readonly ReplicaId[]) {
    this.#independent = independent
  }

  readonly isIndependent = ({ replica }: { readonly replica: ReplicaId }): boolean =>
    this.#independent.includes(replica)

  add(statement: string, attestation: ReplicaAttestation): void {
    if (this.hasSigned(attestation.replica)) return
    this.#groups.set(statement, [...(this.#groups.get(statement) ?? []), attestation])
  }

  fail(failure: FailedAttempt): void {
    this.failures = [...this.failures, failure]
  }

  hasSigned(replica: ReplicaId): boolean {
    return [...this.#groups.values()].flat().some((it) => it.replica === replica)
  }

  /** The largest group of attestations for the same result. In a tie, a group with an independent voter wins. */
  get agreeing(): readonly ReplicaAttestation[] {
    const weight = (group: ReplicaAttestation[]): number => 2 * group.length + Number(group.some(this.isIndependent))
    return [...this.#groups.values()].reduce((most, group) => (weight(group) > weight(most) ? group : most), [])
  }

  /** The attestations whose result differs from that of the `agreeing` group. */
  get dissent(): readonly ReplicaAttestation[] {
    const { agreeing } = this
    return [...this.#groups.values()].filter((group) => group !== agreeing).flat()
  }

  /** Whether voters ran the program with different parameters, as they do around a recalibration. */
  get parametersDiffer(): boolean {
    return this.dissent.some(({ parametersHash }) => parametersHash !== this.agreeing[0]?.parametersHash)
  }

  /** The size of the largest group of refusals with the same code. */
  get refusals(): number {
    const codes = this.failures.flatMap(({ error, elsewhere }) => (elsewhere ? [] : error.code))
    return Math.max(0, ...codes.map((code) => codes.filter((other) => other === code).length))
  }
}
