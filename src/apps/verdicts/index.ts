/** What verifiers' verdicts share: the summary of a receipt, and the questions that evidence leaves open. */

export { type ReceiptSummary, summarize } from './receipt-summary.ts'
export {
  keysNotInProof,
  UNCOVERED_READINGS,
  UNCOVERED_SIGNER,
  UNSTAMPED,
  type Undecided,
  unconfirmedKeys,
} from './undecided.ts'
