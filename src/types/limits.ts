/**
 * Bounds of the protocol, equal for all replicas. Anything beyond them is rejected. Names end with their unit.
 * docs/reference/limits.md explains each bound; a test keeps page and table consistent.
 */
export const LIMITS = {
  /** Replicas in a view. */
  replicasMax: 100,
  /** W, the number of open instances. */
  windowMax: 64,
  /** An encoded transaction. */
  transactionBytesMax: 64 * 1024,
  /** Arguments of a transaction, UTF-8 JSON. */
  argsBytesMax: 48 * 1024,
  nonceBytesMin: 8,
  nonceBytesMax: 32,
  /** Organization, client, contract and method names. */
  nameLengthMax: 64,
  /** Transactions of a batch. */
  batchTransactionsMax: 512,
  /** An encoded batch. A batch with a single transaction of maximum size still fits. */
  batchBytesMax: 512 * 1024,
  /** Batches named by one value. */
  valueBatchesMax: 64,
  /** An encoded consensus message. The largest one is a SYNC of 100 replicas with a window of 64: 711 KiB. */
  envelopeBytesMax: 768 * 1024,
  /** Batches or values of one pull. */
  fetchItemsMax: 64,
  /** Blocks of one pull. */
  fetchBlocksMax: 64,
  /** Size at which the answer to a pull is cut; the requester asks for the rest. */
  fetchReplyBytesMax: 4 * 1024 * 1024,
  /** Chunks of one snapshot. */
  snapshotChunksMax: 65_536,
  /** Size of state rows, in bytes, above which a subtree is split into several chunks. A single row may be larger. */
  snapshotChunkBytesMax: 1024 * 1024,
} as const

/**
 * Pattern of names that people compare by eye: no control characters, and none that change the direction of text. Names
 * are not normalized, because replicas with different versions of Unicode could disagree about the result.
 */
export const SHOWN_NAME = '^[^\\u0000-\\u001f\\u007f-\\u009f\\u200e\\u200f\\u202a-\\u202e\\u2066-\\u2069]+$'
