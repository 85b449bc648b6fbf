import { allows } from '../../contracts/identity/model.ts'
import type { Transaction } from '../../protocol/types/index.ts'
import type { Submitter } from '../interface.ts'

export interface LimitRefusal {
  readonly code: 'identity/not-authorized'
  readonly detail: string
}

/** Returns the refusal of a call that is beyond the limits of its submitter's token. */
export function beyondTokenLimits(
  { client, allow }: Submitter,
  { contract, method }: Pick<Transaction, 'contract' | 'method'>,
): LimitRefusal | undefined {
  if (allows(allow, contract, method)) return undefined
  const why = allow?.length === 0 ? 'is read-only, and cannot call' : 'is not allowed to call'
  return { code: 'identity/not-authorized', detail: `the token ${client} ${why} ${contract}.${method}` }
}
