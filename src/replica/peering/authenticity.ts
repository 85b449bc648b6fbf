import { evictOldest } from '../../base/evict-oldest.ts'
import { verifyCertificate } from '../../protocol/chain/index.ts'
import { signedStatement } from '../../protocol/codec/consensus.ts'
import { statementBytes } from '../../protocol/codec/statements.ts'
import type { Certificate, ReplicaId, Signed, VoteKind } from '../../protocol/types/index.ts'
import type { ViewInForce } from '../common/view-schedule.ts'
import type { ReplicaContext } from '../context.ts'

/** Maximum number of valid certificates that the verification cache remembers. */
const PROVEN_MAX = 1_024

/**
 * Verifies replicas' signatures on messages, nested messages and certificates, and caches the valid certificates.
 *
 * Invariant: a cache hit requires the same view and exactly the same certificate, including its signatures.
 */
export class Authenticity {
  readonly #context: ReplicaContext
  /** Fingerprints of valid certificates, so that each is verified once. */
  readonly #proven = new Set<string>()
  #checks = 0

  constructor(context: ReplicaContext) {
    this.#context = context
  }

  /** Number of signatures verified so far. */
  get checks(): number {
    return this.#checks
  }

  /** Returns whether a member of a view signed the statement. The current view is the default. */
  signedBy(
    replica: ReplicaId,
    statement: Uint8Array,
    signature: Uint8Array,
    { members }: ViewInForce = this.#context.views.current,
  ): boolean {
    const member = members.get(replica)
    if (member === undefined) return false
    this.#checks += 1
    return this.#context.suite.verifyEd25519(member.consensusKey, statement, signature)
  }

  /** Explains why a certificate is invalid. Returns `undefined` if it is valid. */
  certificateProblem(
    certificate: Certificate,
    kind: VoteKind,
    inForce: ViewInForce = this.#context.views.current,
  ): string | undefined {
    const fingerprint = fingerprintOf(certificate, inForce)
    if (this.#proven.has(fingerprint)) return undefined
    const statement = statementBytes(this.#context.networkId, certificate)
    const problem = verifyCertificate(certificate, kind, inForce.view, (_, replica, signature) =>
      this.signedBy(replica, statement, signature, inForce),
    )
    if (problem === undefined) this.#remember(fingerprint)
    return problem
  }

  #remember(fingerprint: string): void {
    this.#proven.add(fingerprint)
    evictOldest(this.#proven, PROVEN_MAX)
  }

  /** Explains which nested message or certificate of a message is invalid. Returns `undefined` if all are valid. */
  nestedProblem({ message, proofs = [] }: Signed): string | undefined {
    if (message.kind === 'stop-data') return this.#proofsProblem(proofs)
    if (message.kind !== 'sync') return undefined
    for (const signed of message.stopData) {
      const statement = signedStatement(this.#context, signed)
      if (statement === undefined || !this.signedBy(signed.sender, statement, signed.signature)) {
        return `the STOPDATA of replica ${signed.sender} is not signed by it`
      }
    }
    return this.#proofsProblem(message.proofs)
  }

  #proofsProblem(proofs: readonly Certificate[]): string | undefined {
    for (const proof of proofs) {
      const problem = this.certificateProblem(proof, proof.kind)
      if (problem !== undefined) return problem
    }
    return undefined
  }
}

/** Returns a certificate's cache key. It includes every field, so a modified certificate is verified again. */
function fingerprintOf(certificate: Certificate, { hash }: ViewInForce): string {
  const { kind, view, cid: height, regency, digest, signatures } = certificate
  const header = certificate.kind === 'accept' ? certificate.header : ''
  const signers = signatures.map(({ replica, signature }) => `${replica}:${Buffer.from(signature).toString('latin1')}`)
  return [hash, kind, view, height, regency, digest, header, ...signers].join()
}
