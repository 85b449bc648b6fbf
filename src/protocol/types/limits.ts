/**
 * Bounds of the protocol, equal for all replicas. Anything beyond them is rejected. Names end with their unit.
 * docs/reference/limits.md is generated from the comments with a limit tag, here and elsewhere.
 */
export const LIMITS = {
  /**
   * Replicas in a view.
   * @limit replicas: The genesis file or view change is rejected.
   */
  replicasMax: 100,
  /** W, the number of open heights. It also bounds the headers between a block and its certificate in a proof. */
  windowMax: 64,
  /**
   * Size of an encoded transaction.
   * @limit bytes: `transaction/too-large`
   */
  transactionBytesMax: 64 * 1024,
  /**
   * Transaction arguments, as UTF-8 JSON.
   * @limit bytes: `transaction/malformed`
   */
  argsBytesMax: 48 * 1024,
  /** Levels of lists and objects in arguments. The engine of the contracts enforces it. */
  argsDepthMax: 8,
  /**
   * Shortest transaction nonce.
   * @limit bytes: `transaction/malformed`
   */
  nonceBytesMin: 8,
  /**
   * Longest transaction nonce.
   * @limit bytes: `transaction/malformed`
   */
  nonceBytesMax: 32,
  /**
   * Name of an organization, client, contract or method.
   * @limit characters: `transaction/malformed`
   */
  nameLengthMax: 64,
  /** Transactions of a batch. */
  batchTransactionsMax: 512,
  /** An encoded batch. A batch with a single transaction of maximum size still fits. */
  batchBytesMax: 512 * 1024,
  /** Batches named by one value. */
  valueBatchesMax: 64,
  /** An encoded consensus message. The largest one is a SYNC of 100 replicas with a window of 64: 711 KiB. */
  envelopeBytesMax: 768 * 1024,
  /** Batches or values of one fetch. */
  fetchItemsMax: 64,
  /** Blocks of one fetch. */
  fetchBlocksMax: 64,
  /** Size at which the answer to a fetch is cut; the requester asks for the rest. */
  fetchReplyBytesMax: 4 * 1024 * 1024,
  /**
   * Chunks per snapshot, each with up to 1 MiB of state.
   * @limit chunks: The snapshot is not served.
   */
  snapshotChunksMax: 65_536,
  /** Size of state rows, in bytes, above which a subtree is split into several chunks. A single row may be larger. */
  snapshotChunkBytesMax: 1024 * 1024,
} as const

/**
 * Pattern of names that people compare by eye: no control characters, and none that change the direction of text. Names
 * are not normalized, because replicas with different versions of Unicode could disagree about the result.
 */
export const SHOWN_NAME = '^[^\\u0000-\\u001f\\u007f-\\u009f\\u200e\\u200f\\u202a-\\u202e\\u2066-\\u2069]+$'
