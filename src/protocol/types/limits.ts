/**
 * Bounds of the protocol, equal for all replicas. Anything beyond them is rejected. Sizes have their unit in their
 * name. docs/reference/limits.md is generated from the comments with a limit tag, here and elsewhere.
 */
export const LIMITS = {
  /**
   * Maximum number of replicas in a view.
   * @limit replicas. Beyond the limit: The genesis file or view change is rejected.
   */
  replicasMax: 100,
  /**
   * Upper bound on the window W, which is the number of open heights. It also bounds the number of headers between a
   * block and its certificate in a proof.
   */
  windowMax: 64,
  /**
   * Maximum size of an encoded transaction.
   * @limit bytes. Beyond the limit: `transaction/too-large`
   */
  transactionBytesMax: 64 * 1024,
  /**
   * Maximum size of a transaction's arguments, as UTF-8 JSON.
   * @limit bytes. Beyond the limit: `transaction/malformed`
   */
  argsBytesMax: 48 * 1024,
  /** Maximum nesting depth of arrays and objects in arguments. The contract engine enforces it. */
  argsDepthMax: 8,
  /**
   * Shortest transaction nonce.
   * @limit bytes. Beyond the limit: `transaction/malformed`
   */
  nonceBytesMin: 8,
  /**
   * Longest transaction nonce.
   * @limit bytes. Beyond the limit: `transaction/malformed`
   */
  nonceBytesMax: 32,
  /**
   * Maximum length of the name of an organization, client, contract or method.
   * @limit characters. Beyond the limit: `transaction/malformed`
   */
  nameLengthMax: 64,
  /** Maximum number of transactions in a batch. */
  batchTransactionsMax: 512,
  /** Maximum size of an encoded batch. A single transaction of maximum size always fits. */
  batchBytesMax: 512 * 1024,
  /** Maximum number of batches in one value. */
  valueBatchesMax: 64,
  /**
   * Maximum size of an encoded consensus message. The largest valid one, a SYNC for 100 replicas with a window of 64,
   * takes 711 KiB.
   */
  envelopeBytesMax: 768 * 1024,
  /** Maximum number of batches, or of values, per fetch. */
  fetchItemsMax: 64,
  /** Maximum number of blocks per fetch. */
  fetchBlocksMax: 64,
  /** Size at which a fetch response is truncated. The requester then asks for the rest. */
  fetchReplyBytesMax: 4 * 1024 * 1024,
  /**
   * Maximum number of chunks per snapshot, each with up to 1 MiB of state.
   * @bound chunks. Beyond the limit: The snapshot is not served.
   */
  snapshotChunksMax: 65_536,
  /** Size of state rows, in bytes, above which a subtree is split into several chunks. A single row may be larger. */
  snapshotChunkBytesMax: 1024 * 1024,
} as const

/**
 * Pattern for names that are shown to people. It excludes control characters, and the bidirectional formatting
 * characters other than U+061C (Arabic letter mark). Names are not normalized, because replicas with different Unicode
 * versions could disagree about the result.
 */
export const SHOWN_NAME = '^[^\\u0000-\\u001f\\u007f-\\u009f\\u200e\\u200f\\u202a-\\u202e\\u2066-\\u2069]+$'
