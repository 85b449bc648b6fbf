/**
 * The behaviours of Byzantine replicas. Each action that they take is counted. Seeds pick strategies from this list at
 * random, so adding an entry changes which strategies existing seeds get.
 */
export const DRAWN_STRATEGIES = [
  /**
   * Changes fields of its messages and signs them again, as in ByzzFuzz (Winter et al., OOPSLA 2023); also sends
   * garbage.
   */
  'mutate',
  /** As leader, proposes one value to half of the replicas and another value to the rest, and votes accordingly. */
  'equivocate',
  /** Like `equivocate`, but only one replica receives the second value. */
  'equivocate-to-one',
  /** Votes for a second digest in the same instance and regency. */
  'vote-twice',
  /** Sends no consensus messages. */
  'silent',
  /** Delays every message until just before the timeout at which its peers would replace it as leader. */
  'slow',
  /** As leader, sends each proposal just before the turn clock expires. */
  'slow-leader',
  /** As leader, proposes only empty values. */
  'empty-leader',
  /** As leader, omits one lane's batches from its proposals, and sometimes substitutes an old batch from that lane. */
  'censor-lane',
  /** As leader, proposes values that exceed the network's bounds. */
  'oversize-proposal',
  /** Omits its locks from STOPDATA, and claims heights and locks that it cannot prove. */
  'lie-in-stop-data',
  /**
   * Withholds its regular ACCEPTs. As leader of a new regency, removes locks or proofs from its SYNC and proposes other
   * values.
   */
  'forge-sync',
  /**
   * Replaces its STOPDATA's proofs with the last certificates that it has seen, and resends old SYNCs, STOPs and
   * certificates.
   */
  'stale-certificates',
  /** Sends its batches to one replica only, and answers no fetch. */
  'withhold',
  /** Delays each reply with snapshot chunks until just before the request times out. */
  'drip-snapshot',
  /** Resends old messages. */
  'replay',
  /** Is repeatedly killed and restarted with an empty log, and keeps voting as if it had lost nothing. */
  'amnesia',
] as const

/** The strategies that attack compression and spreading (rule L11). Only histories with uploads draw them. */
export const SPREADING_STRATEGIES = [
  /** Forwards no other author's piece. */
  'mute-forwarder',
  /** Forwards pieces with wrong data, paths or lengths, or under a root of its own. */
  'false-pieces',
  /** Sends pieces that restore no valid batch, floods of pieces, and compressed frames that break the limits. */
  'false-author',
  /** Keeps changing what its status says about unpacking and forwarding. */
  'fickle-status',
] as const

/**
 * All strategies. Those that follow `DRAWN_STRATEGIES` are used only when `--strategy` or a search plan names them
 * explicitly.
 */
export const STRATEGIES = [
  ...DRAWN_STRATEGIES,
  /** Colludes with all other replicas that use this strategy to overturn a decided value (rules R4 to R7). */
  'collude',
  /** Proposes and votes in views that have ended or not begun, and never erases a key (rules V1 and V3). */
  'straddle-views',
  /** As leader, delays each proposal until just before it would count as late (rule L4). */
  'paced-leader',
  /** Sends its batches only to the leader, unless it is the leader itself. Answers no fetch (rule L5). */
  'lane-to-leader-alone',
  /**
   * Adds forged votes in another replica's name to each of its messages, and fetch requests to each status (rule P1).
   */
  'flood',
  /**
   * Pads its STOPDATA to almost the maximum message size, so that a SYNC that included it would be too large. Never
   * leads (rule R6).
   */
  'pad-stop-data',
  /**
   * As leader of a new regency, sends a SYNC with one defect, and proposes other values as if it were valid (rule R6).
   */
  'botch-sync',
  /** Acknowledges batches before they arrive (rule L9). */
  'acknowledge-early',
  /** Always claims to be catching up (rule L9). */
  'feign-catching-up',
  ...SPREADING_STRATEGIES,
] as const

export type Strategy = (typeof STRATEGIES)[number]
