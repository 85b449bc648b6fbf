import type { NetworkParameters } from './genesis.ts'
import { LIMITS } from './limits.ts'
import type { ProposalBounds } from './view.ts'

/** The allowed range for each proposal bound, whether it is set in the genesis or by a vote (rule N1). */
export const PROPOSAL_BOUND_RANGES = {
  transactionsMax: { minimum: LIMITS.batchTransactionsMax, maximum: 32_768 },
  // A block's body and its receipt hashes must fit in one 16 MiB transfer frame.
  bytesMax: { minimum: LIMITS.batchBytesMax, maximum: 8 * 1024 * 1024 },
  costMax: { minimum: 1, maximum: 1_000_000 },
} as const

/** The bounds that the genesis sets for the first view. */
export const genesisBounds = (parameters: NetworkParameters): ProposalBounds => ({
  transactionsMax: parameters.proposalTransactionsMax,
  bytesMax: parameters.proposalBytesMax,
  costMax: parameters.proposalCostMax,
})
