/**
 * Help texts for a replica's counters, by family. A counter's family is its name up to the first dot, and the rest
 * becomes the `kind` label: `rejected.bad-signature` is exported as `etalon_rejected_total{kind="bad-signature"}`.
 */
export const COUNTER_FAMILIES: Readonly<Record<string, string>> = {
  attestations: 'Requests to run a measuring program: signed, rejected by the program, failed, or refused as busy',
  blocks: 'Final blocks written',
  'blocks-executed': 'Blocks executed, including those rolled back',
  'blocks-from-peers': 'Missing or damaged blocks received from peers',
  'blocks-pruned': 'Blocks whose bodies were removed',
  bytes: 'Bytes sent to peers, and saved by compression',
  checkpoint: "Chunks of services' checkpoints that were fetched or found damaged, and peers skipped while fetching",
  'code-queries-delayed': 'Queries to deployed code delayed because such queries had used up their time share',
  'callback-errors': "Errors in an embedding program's callbacks and logger",
  'catch-up':
    'Bytes of downloaded blocks; peers avoided for a late, slow or useless reply; and batches, proposals and votes withheld from peers that are catching up',
  'client-signatures-checked': 'Transaction signatures checked',
  'clock-wrong': 'Times the clock drifted too far from most peers',
  connectionsClosed: 'Peer connections closed',
  connectionsOpened: 'Peer connections opened',
  connectionsPaused: 'Times a connection was paused because of small chunks, or bytes that no stream reads',
  connectionsSuperseded: 'Connections replaced by a newer one from the same peer',
  'contract-faults': 'Transactions that failed because of a bug in a contract',
  dialFailures: 'Failed attempts to reach a peer',
  dials: 'Attempts to reach a peer',
  'disk-short': 'Times the disk became nearly full',
  forwarded: 'Transactions that this observer forwarded, or tried to',
  'forwarding-failed': 'Forwarded transactions that voters refused, or that ended with another error',
  frames: 'Messages to and from peers, by kind',
  framesDiscarded: 'Queued messages that were lost because their connection closed',
  history:
    'Backfill progress and failures, and pruning steps that removed blocks which a full replica or a service needs',
  'ledger-rolled-back': 'Blocks found missing from a damaged ledger at startup',
  'ledger-sync-seconds': 'Time spent writing and syncing blocks to the ledger',
  'ledger-syncs': 'Synced writes to the ledger',
  'log-lines-dropped': 'Lines that could not be written to standard error or standard output',
  lookupFailures: 'Failed periodic lookups of peer host names',
  misbehaviour: 'Proofs that a replica broke the protocol',
  'non-voter-seconds': 'Main thread time charged to the budget that observers, candidates and former voters share',
  pausesIn: 'Times reading from a peer was paused',
  peers: 'Peer budget usage, bans and paced replies',
  'read-rounds': "Rounds in which this replica asked the voters on behalf of its program's fresh queries",
  recovery: 'Messages about conflicting recoveries',
  refused: 'Transactions and connections refused',
  'regency-changes': 'Leader changes',
  rejected: 'Invalid messages from peers',
  rollbacks: 'Block executions rolled back',
  routes: 'Peer links opened over a hinted address, or moved to a better route',
  scrub:
    'Ledger rows scrubbed, found damaged or repaired; scrub steps postponed after an error; and failed saves of the scrub files (`unsaved`)',
  search: 'Searches for the voters, and the answers, hints and connection changes that they skipped',
  sendRefused: 'Messages that could not be sent to a peer',
  'service-queries':
    'Runs of `query` in replicated services that answered or failed, pauses for their time share, and refused reads',
  'signatures-checked': 'Replica signatures checked',
  'signatures-made': 'Signatures made with the consensus key',
  snapshot: 'Snapshot parts fetched, transfer outcomes, and older snapshots retained for peers',
  spreading:
    'Batches sent or restored in pieces, pieces and restored batches dropped for lack of room, and pieces refused because their author wasted earlier ones',
  submissions: 'Transactions submitted to this replica by clients',
  'submissions-queued': 'Transactions that had to wait for their turn because the replica was overloaded',
  'tasks-ahead': 'Contract tasks that a worker thread ran ahead of execution',
  'tasks-late': 'Contract tasks that execution stopped waiting for',
  transactions: 'Transactions in final blocks',
  'twins-noticed': "Times another process was detected using a replica's key",
  'unknown-votes': "This replica's votes that are missing from its log",
  'uplink-modes': "Times this replica's batches began to travel whole, compressed or spread",
  violations: 'Peer connections that violated the transport protocol',
  'wal-compactions': 'Times the write-ahead log was rewritten',
  'wal-sync-seconds': 'Time spent syncing the write-ahead log',
  'wal-syncs': 'Write-ahead log syncs',
}

/** Returns the family of a counter, and its kind if it has one. */
export function familyOf(counter: string): readonly [family: string, kind: string | undefined] {
  const dot = counter.indexOf('.')
  return dot === -1 ? [counter, undefined] : [counter.slice(0, dot), counter.slice(dot + 1)]
}

/** Returns a family's metric name, for example `etalon_wal_syncs_total`. */
export const metricOf = (family: string): string =>
  `etalon_${family.replaceAll('-', '_').replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}_total`
