/**
 * The behaviours of Byzantine replicas. Each action is counted. Seeds draw from this list, so a new entry changes all
 * plans.
 */
export const DRAWN_STRATEGIES = [
  /** Changes fields of its messages and signs them again, as in ByzzFuzz (Winter et al., OOPSLA 2023); also sends garbage. */
  'mutate',
  /** As leader, proposes one value to one half and another to the other half, and votes accordingly. */
  'equivocate',
  /** Like `equivocate`, but only one replica receives the second value. */
  'equivocate-to-one',
  /** Votes for a second digest in the same instance and regency. */
  'vote-twice',
  /** Sends no consensus messages. */
  'silent',
  /** Sends everything just before its peers would replace it. */
  'slow',
  /** As leader, sends each proposal just before the turn clock expires. */
  'slow-leader',
  /** As leader, proposes only empty values. */
  'empty-leader',
  /** As leader, omits the batches of one lane, or names only old ones. */
  'censor-lane',
  /** As leader, proposes values that exceed the network's bounds. */
  'oversize-proposal',
  /** Omits its locks from STOPDATA, and claims heights and locks that it cannot prove. */
  'lie-in-stop-data',
  /**
   * Never ACCEPTs by itself. As leader of a new regency, removes locks or proofs from its SYNC and proposes other
   * values.
   */
  'forge-sync',
  /** Adds every certificate that it has seen to its STOPDATA, and resends old SYNCs, STOPs and certificates. */
  'stale-certificates',
  /** Sends its batches to one replica only, and answers no fetch. */
  'withhold',
  /** Sends each chunk of a snapshot just before its peers would ask another replica. */
  'drip-snapshot',
  /** Resends old messages. */
  'replay',
  /** Is killed and restarted with an emptied log, and claims to be intact. */
  'amnesia',
] as const

/** All strategies. The last ones run only when named. */
export const STRATEGIES = [
  ...DRAWN_STRATEGIES,
  /** Acts together with all others of this strategy, to replace a value that is decided (rules R4 to R7). */
  'collude',
  /** Proposes and votes in views that have ended or not begun, and never erases a key (rules V1 and V3). */
  'straddle-views',
  /** As leader, sends each proposal just before its lateness would count (rule L4). */
  'paced-leader',
  /** Sends its batches only to the leader, and answers no fetch for them (rule L5). */
  'lane-to-leader-alone',
  /** Sends forged votes of another replica and dozens of fetches with each of its messages (rule P1). */
  'flood',
  /** Pads its STOPDATA to the largest size, so that a SYNC with it would be too large. Never leads (rule R6). */
  'pad-stop-data',
  /** As leader of a new regency, sends a SYNC with one defect, and proposes other values as if it were valid (rule R6). */
  'botch-sync',
] as const

export type Strategy = (typeof STRATEGIES)[number]
