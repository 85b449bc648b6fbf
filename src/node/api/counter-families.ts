/**
 * Families of the counters of a replica. The part of a counter's name up to the first dot is its family, and the rest
 * is the label `kind`: `rejected.bad-signature` becomes `etalon_rejected_total{kind="bad-signature"}`.
 */
export const COUNTER_FAMILIES: Readonly<Record<string, string>> = {
  blocks: 'Final blocks written',
  'blocks-executed': 'Blocks executed, including those that were rolled back',
  'blocks-from-peers': 'Missing or damaged blocks that peers sent',
  'blocks-pruned': 'Blocks whose bodies were removed',
  bytes: 'Bytes sent to peers',
  'code-queries-delayed': 'Queries of deployed code that waited, because such queries had used their share of the time',
  'callback-errors': 'Errors in callbacks of a program that embeds the replica, and in its logger',
  'client-signatures-checked': 'Signatures of transactions checked',
  'clock-wrong': 'Times at which the clock began to differ too much from those of most peers',
  connectionsClosed: 'Connections with peers that were closed',
  connectionsOpened: 'Connections with peers that were opened',
  connectionsPaused: 'Times at which a connection was paused for small chunks, or for bytes that no stream reads',
  connectionsSuperseded: 'Connections that a newer one of the same peer replaced',
  'contract-faults': 'Transactions that failed because of a bug in a contract',
  dialFailures: 'Attempts to reach a peer that failed',
  dials: 'Attempts to reach a peer',
  'disk-short': 'Times at which the disk became nearly full',
  frames: 'Messages to and from peers, by kind',
  framesDiscarded: 'Messages that were discarded because a newer one replaced them',
  'ledger-rolled-back': 'Blocks that a damaged ledger had lost at the start',
  'ledger-sync-seconds': 'Time spent on writing blocks to the ledger, synced',
  'ledger-syncs': 'Synced writes to the ledger',
  'log-lines-dropped': 'Lines that could not be written to standard error or standard output',
  lookupFailures: 'Regular lookups of the name of a peer that failed',
  misbehaviour: 'Proofs that a replica broke the protocol',
  pausesIn: 'Times at which reading from a peer was paused',
  peers: 'Use of the budgets of peers, and bans',
  recovery: 'Messages about recoveries that contradict each other',
  refused: 'Transactions and connections that were refused',
  'regency-changes': 'Changes of the leader',
  rejected: 'Invalid messages of peers',
  rollbacks: 'Executions of blocks that were undone',
  scrub: 'Rows of the ledger that were read again, and found damaged or repaired',
  sendRefused: 'Messages that could not be sent to a peer',
  'signatures-checked': 'Signatures of replicas checked',
  'signatures-made': 'Signatures made with the consensus key',
  snapshot: 'Parts of snapshots that were fetched, and how transfers ended',
  submissions: 'Transactions that clients submitted here',
  'tasks-ahead': 'Tasks of contracts that a worker thread ran ahead of execution',
  'tasks-late': 'Tasks of contracts for which execution did not wait any longer',
  transactions: 'Transactions in final blocks',
  'twins-noticed': 'Times at which another process with the key of a replica was noticed',
  'unknown-votes': 'Votes of this replica that its log lacks',
  violations: 'Connections of peers that broke the transport protocol',
  'wal-compactions': 'Times at which the write-ahead log was rewritten',
  'wal-sync-seconds': 'Time spent on syncing the write-ahead log',
  'wal-syncs': 'Syncs of the write-ahead log',
}

/** Returns the family of a counter, and its kind if it has one. */
export function familyOf(counter: string): readonly [family: string, kind: string | undefined] {
  const dot = counter.indexOf('.')
  return dot === -1 ? [counter, undefined] : [counter.slice(0, dot), counter.slice(dot + 1)]
}

/** Returns the name of the metric of a family, for example `etalon_wal_syncs_total`. */
export const metricOf = (family: string): string =>
  `etalon_${family.replaceAll('-', '_').replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}_total`
