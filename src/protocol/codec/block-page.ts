import type { ProvenBlockDocument } from './proven-block.ts'

/**
 * Maximum number of blocks in a page, which is the answer to `GET /v1/blocks/{height}/receipts` with `following`.
 * @limit blocks. Beyond the limit: `api/invalid-request`
 */
export const PAGE_BLOCKS_MAX = 100
/**
 * Length of JSON at which a page of blocks is full. The block that reaches this length is the page's last.
 * @limit characters. Beyond the limit: Request the rest from the next height.
 */
export const PAGE_LENGTH_MAX = 524_288

/** A block, and the blocks after it if the request asked for them. */
export interface BlockPage extends ProvenBlockDocument {
  /**
   * The next blocks, without gaps. There may be fewer than requested, so a short page does not show where the ledger
   * ends.
   */
  readonly following?: readonly ProvenBlockDocument[]
}
