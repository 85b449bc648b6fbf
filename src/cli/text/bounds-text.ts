import type { ProposalBounds } from '../../protocol/types/index.ts'

/** Formats the bounds on block proposals, omitting those that are not given. */
export function boundsText({ transactionsMax, bytesMax, costMax }: Partial<ProposalBounds>): string {
  const parts = [
    [transactionsMax, 'transactions'],
    [bytesMax, 'bytes'],
    [costMax, 'cost units'],
  ] as const
  return parts.flatMap(([bound, unit]) => (bound === undefined ? [] : `${bound} ${unit}`)).join(', ')
}
