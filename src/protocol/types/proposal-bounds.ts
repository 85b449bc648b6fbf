import type { NetworkParameters } from './genesis.js'
import { LIMITS } from './limits.js'
import type { ProposalBounds } from './view.js'

/** The range of each bound of a proposal, in the genesis and in votes alike (rule N1). */
export const PROPOSAL_BOUND_RANGES = {
  transactionsMax: { minimum: LIMITS.batchTransactionsMax, maximum: 32_768 },
  // The body of a block and the hashes of its receipts must fit a frame of a transfer, 16 MiB.
  bytesMax: { minimum: LIMITS.batchBytesMax, maximum: 8 * 1024 * 1024 },
  costMax: { minimum: 1, maximum: 1_000_000 },
} as const

/** The bounds that the genesis sets for the first view. */
export const genesisBounds = (parameters: NetworkParameters): ProposalBounds => ({
  transactionsMax: parameters.proposalTransactionsMax,
  bytesMax: parameters.proposalBytesMax,
  costMax: parameters.proposalCostMax,
})
