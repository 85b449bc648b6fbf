import { EtalonError } from '../../base/errors.ts'
import { errorMessage } from '../../base/thrown.ts'
import type { ChangedExecution, HeaderConflict } from '../../consensus/index.ts'
import type { Digest } from '../../protocol/types/index.ts'

/** Describes an error with its remedy, if it has one. */
export function problemText(error: unknown): string {
  if (error instanceof EtalonError) return `${error.code}: ${error.message} ${error.remedy}`
  return errorMessage(error)
}

/** Returns the error for replicas that computed different blocks from the same transactions (rule N8). */
export function conflictError({ height, accepted }: HeaderConflict): EtalonError {
  const sides = accepted.map(({ header, replicas }) => `${header} (replicas ${replicas.join(', ')})`)
  return new EtalonError(
    'replica/headers-differ',
    `Replicas computed different headers for height ${height}: ${sides.join('; ')}.`,
  )
}

/**
 * Returns the error for a replica that now computes a different header than the one it accepted, for the same value on
 * the same chain (rule D3).
 */
export function changedError({ height, accepted, executed, supporters, needed }: ChangedExecution): EtalonError {
  return new EtalonError(
    'replica/execution-changed',
    `For height ${height} this replica accepted the header ${accepted}, but now computes ${executed}. The new one needs ${needed} other replicas, and ${supporters} have accepted it.`,
    {
      remedy: `Run the same release on all replicas. This one continues when enough others accept the new header. If it does not continue, find out whether a quorum accepted the old header before you abandon that header with etalon start --abandon-header ${accepted} (docs/how-to/upgrade.md).`,
    },
  )
}

/** Returns the error for a certified block 1 that does not extend the local genesis header. */
export function otherContractsError(contractSet: Digest): EtalonError {
  return new EtalonError(
    'replica/other-contracts',
    `the first block of the network names the contract set ${contractSet}`,
  )
}
