import type { Digest, Height, ReplicaId } from '../../protocol/types/index.js'

/** The verdict on an observer's evidence. It rests on signatures and on the verifier's own execution alone. */
export interface DivergenceVerdict {
  /** The certified blocks are right, so the finding is `quorum-right`. */
  readonly valid: boolean
  /** `wrong-result`, `forged-transaction` and `fork` are proven faults of the voters. */
  readonly finding: 'wrong-result' | 'forged-transaction' | 'fork' | 'quorum-right' | 'undecided'
  /** The finding in words, or why the file does not decide. */
  readonly reason: string
  /** Of the block that the finding is about. */
  readonly height: Height
  /** The replicas whose certificate covers that block. */
  readonly signers: readonly { readonly replica: ReplicaId; readonly organization: string }[]
  /** In a fork, those that certified the other chain. */
  readonly rivalSigners?: DivergenceVerdict['signers']
  /** The first header field that is wrong. */
  readonly field?: string
  /** Id of the forged transaction. */
  readonly transaction?: Digest
}
