import type { Digest, Height, ReplicaId } from '../../protocol/types/index.ts'

/** The verdict on an observer's evidence. It relies only on signatures and on the verifier's own re-execution. */
export interface DivergenceVerdict {
  /**
   * Whether re-execution confirmed the certified blocks, in which case the finding is `quorum-right`. It is also
   * `false` if the evidence is inconclusive.
   */
  readonly valid: boolean
  /** `wrong-result`, `forged-transaction` and `fork` prove that the voters misbehaved. */
  readonly finding: 'wrong-result' | 'forged-transaction' | 'fork' | 'quorum-right' | 'undecided'
  /** Explains the finding, or why the file is inconclusive. */
  readonly reason: string
  /** Height of the block in question. */
  readonly height: Height
  /** The replicas whose certificate covers that block. */
  readonly signers: readonly { readonly replica: ReplicaId; readonly organization: string }[]
  /** For a fork, the replicas that certified the other chain. */
  readonly rivalSigners?: DivergenceVerdict['signers']
  /** The first header field that is wrong. */
  readonly field?: string
  /** Id of the forged transaction. */
  readonly transaction?: Digest
}
