import type { ReceiptDocument } from './proven-receipt.ts'
import type { FinalityDocument } from './view-links.ts'

/** The page format and the limits of `GET /v1/chains/{id}`, by which a client tells a whole page from a cut one. */

/**
 * Maximum number of receipts in a page of an event chain, apart from one after the period.
 * @limit receipts. Beyond the limit: The client asks for the next page.
 */
export const CHAIN_PAGE_RECEIPTS_MAX = 100
/**
 * Size at which a page of an event chain ends early.
 * @limit bytes. Beyond the limit: The client asks for the next page.
 */
export const CHAIN_PAGE_BYTES_MAX = 1024 * 1024

/** Tells a replica which events belong to a chain, and where they name their predecessor. */
export interface ChainLinks {
  /** The start of the events' names, such as `logbook/recorded` or `measuring/`. */
  readonly event: string
  /** The field of the events' data that names the chain. */
  readonly field: string
  /** The value of that field. */
  readonly value: string
  /** The field that holds `counter` and `previous`. By default, they are fields of the data itself. */
  readonly place?: string
}

/** Receipts of an event chain with their proofs, newest first. */
export interface ChainPage {
  readonly blocks: readonly (FinalityDocument &
    Pick<ReceiptDocument['proof'], 'header'> & {
      /** The chain's receipts in this block, newest first. */
      readonly receipts: readonly Pick<ReceiptDocument['proof'], 'receipt' | 'index' | 'path'>[]
    })[]
}
