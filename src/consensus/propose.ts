import { NO_PLACE } from '../protocol/chain/index.ts'
import type { Digest, LanePlace, ReplicaId } from '../protocol/types/index.ts'
import { LIMITS } from '../protocol/types/index.ts'
import { mayVote } from './abstention.ts'
import { isFullOfCode } from './code-cost.ts'
import { instanceAt, windowTop } from './instances.ts'
import type { Effect } from './interface.ts'
import { headOf, headsBelow } from './lanes.ts'
import type { PooledBatch } from './pool.ts'
import { forwardWithheld, withheldMs, withoutStanding } from './standing.ts'
import { baseOf, type CoreState, leads } from './state/index.ts'
import { logRegency } from './write.ts'

/** A proposal with at least this many transactions marks the network as busy for the next `BUSY_MS` ms. */
const BUSY_TRANSACTIONS = 32
/** So does a proposal of this size, in bytes, because the few transactions of a log can carry many callers' commands. */
const BUSY_BYTES = 160 * 1024
const BUSY_MS = 500
/** Shortest wait for a fuller proposal under load, in ms. */
const GATHER_MS_MIN = 5
/** Longest wait for a fuller proposal on uncongested links, in ms. */
const GATHER_MS_MAX = 60
/** Minimum interval between the empty blocks that let an abstaining peer vote again, in ms. */
const EMPTY_EVERY_MS = 100
/** Time after which a peer may ask for empty blocks again, in ms. */
const EMPTY_AGAIN_MS = 60_000

/**
 * Sends proposals until the window is full. An idle leader proposes immediately. If a proposal is still open or the
 * network is busy, it waits until the next proposal is full or the timer fires.
 */
export function propose(state: CoreState, out: Effect[], waited = false): void {
  if (state.regency.phase !== 'normal' || !leads(state) || !mayVote(state)) return
  // After a jump, either time could misdate the block: the old one is wrong if the machine was paused (rule L7).
  if (state.time.isWallInDoubt) return
  forwardWithheld(state, out)
  let mayWait = !waited
  while (state.proposer.nextFree <= windowTop(state) && !isFullOfCode(state)) {
    const isWork = headsAreWaiting(state)
    if (!isWork && !isEmptyBlockDue(state)) {
      waitForOthers(state, out)
      return
    }
    // If the value of an earlier height is missing, the leader cannot tell which batches come next. Wait for it.
    if (isWork && !headsBelow(state, state.proposer.nextFree).complete) return
    if (mayWait && isWork && !canFillProposal(state) && (isOpen(state) || isBusy(state))) {
      waitForMore(state, out)
      return
    }
    mayWait = true
    proposeNext(state, out)
  }
}

/** Returns whether enough work is pending to fill a proposal. */
function canFillProposal(state: CoreState): boolean {
  const { options, proposer, regency } = state
  const waiting = pendingBatches(state).filter(({ proposedIn }) => proposedIn < regency.number)
  if (waiting.length >= LIMITS.valueBatchesMax) return true
  const transactions = sumOf(waiting, 'transactions')
  if (!isWaitingForCallers(state)) return transactions >= options.proposalTransactions
  const { transactionsMax, bytesMax, costMax } = options.bounds
  const bytes = sumOf(waiting, 'bytes')
  if (transactions >= transactionsMax || bytes >= bytesMax || sumOf(waiting, 'expectedCost') >= costMax) return true
  return !isOpen(state) && proposer.gathering.haveCallersReturned(bytes)
}

/**
 * Returns the batches that are not final. Those that cannot be proposed yet are left out, because an author could
 * otherwise use them to stop the leader from ever waiting for a fuller proposal.
 */
function pendingBatches(state: CoreState): readonly PooledBatch[] {
  const { pool } = state
  const untrusted = withoutStanding(state)
  return pool.lanes().flatMap((lane) => (untrusted.includes(lane) ? [] : pool.gapless(lane, headOf(state, lane))))
}

const sumOf = (batches: readonly PooledBatch[], field: 'transactions' | 'bytes' | 'expectedCost'): number =>
  batches.reduce((sum, batch) => sum + batch[field], 0)

const isWaitingForCallers = (state: CoreState): boolean =>
  isBusy(state) && state.proposer.gathering.isWaitingForCallers(state.time.nowMs)

/** Updates what the leader's waits depend on: the time from a batch's arrival to its finality, and the load. */
export function noteFinalBatches(state: CoreState, batches: readonly PooledBatch[]): void {
  const { gathering } = state.proposer
  const { nowMs } = state.time
  for (const { receivedMs } of batches) state.proposer.noteLatency(nowMs - receivedMs)
  if (leads(state) && isBusy(state) && gathering.isShortOfCpu(nowMs))
    gathering.noteFinal(sumOf(batches, 'bytes'), sumOf(pendingBatches(state), 'bytes'), nowMs)
  else gathering.interrupt()
}

/** Returns whether any lane has a next batch ready, beyond those already proposed. */
export function headsAreWaiting(state: CoreState): boolean {
  if (state.pool.size === 0) return false
  const { heads } = headsBelow(state, Number.POSITIVE_INFINITY)
  return state.pool.lanes().some((lane) => nextOf(state, lane, heads.get(lane) ?? NO_PLACE) !== undefined)
}

/** Returns a lane's next batch, unless the leader is holding it back until other replicas have it too (rule L5). */
function nextOf(state: CoreState, lane: ReplicaId, head: LanePlace): PooledBatch | undefined {
  const batch = state.pool.next(lane, head)
  return batch === undefined || withheldMs(state, batch) > 0 ? undefined : batch
}

/**
 * Returns whether the leader should propose an empty block. Empty blocks fill the remaining heights of an ending view,
 * and open a new one (rule V3). They also advance an idle network to a scheduled contract change (rule V1), or to the
 * height at which an abstaining peer may vote again (rule T2).
 */
function isEmptyBlockDue(state: CoreState): boolean {
  const { options } = state
  const { final, last: lastHeight } = state.heights
  const { nextFree, lastMs } = state.proposer
  const { nowMs } = state.time
  if (lastHeight !== undefined || nextFree <= state.proposer.awaited) return true
  if (final === baseOf(options) && final > 0 && nextFree === final + 1) return true
  if (nowMs - lastMs < EMPTY_EVERY_MS || isOpen(state)) return false
  return [...state.proposer.emptyUntil.values()].some(({ height }) => final <= height)
}

/**
 * Records that a peer abstains until a height above `until` is final, so that the leader can advance the chain that far
 * with empty blocks. The number of such blocks per peer is limited.
 */
export function noteAbstainingPeer(state: CoreState, from: ReplicaId, until: number): void {
  const { options } = state
  const { emptyUntil } = state.proposer
  const { final } = state.heights
  const { nowMs } = state.time
  if (until < final || until > final + 3 * options.window || !state.members.has(from)) return
  const granted = emptyUntil.get(from)
  if (granted !== undefined && nowMs - granted.grantedMs < EMPTY_AGAIN_MS) return
  state.proposer.grantEmptyBlocks(from, until, nowMs)
}

/** Returns whether a proposal of this leader is not final yet. */
const isOpen = ({ heights, proposer }: CoreState): boolean => heights.final < proposer.nextFree - 1

/**
 * Returns whether the network is under load, meaning that a large proposal was made recently.
 *
 * A block has about the same overhead whatever its size, so a busy leader waits briefly for more batches. A small
 * proposal does not clear the busy state, or one author could keep every block small with a trickle of transactions.
 */
function isBusy({ proposer, time }: CoreState): boolean {
  return time.nowMs - proposer.lastLargeMs < BUSY_MS
}

/**
 * Sets a timer to retry when all pending batches are being held back until more replicas have them
 * (rule L5, see standing.ts).
 */
function waitForOthers(state: CoreState, out: Effect[]): void {
  const lanes = withoutStanding(state)
  if (lanes.length === 0) return
  const { heads } = headsBelow(state, Number.POSITIVE_INFINITY)
  const batches = lanes.flatMap((lane) => state.pool.next(lane, heads.get(lane) ?? NO_PLACE) ?? [])
  if (batches.length === 0) return
  const leftMs = Math.ceil(Math.min(...batches.map((batch) => withheldMs(state, batch))))
  // The same timer ends the wait for a fuller proposal, so under load it must not fire before that wait is over.
  proposeAfter(state, isBusy(state) ? Math.max(leftMs, gatherMs(state)) : leftMs, out)
}

function waitForMore(state: CoreState, out: Effect[]): void {
  proposeAfter(state, gatherMs(state), out)
}

function proposeAfter(state: CoreState, afterMs: number, out: Effect[]): void {
  const atMs = state.time.nowMs + afterMs
  if (state.proposer.dueMs !== undefined && state.proposer.dueMs <= atMs) return
  state.proposer.waitUntil(atMs)
  out.push({ kind: 'set-timer', timer: 'propose', afterMs })
}

/**
 * Returns how long to wait for a fuller proposal, in ms.
 *
 * Under load, the leader first waits up to `GATHER_MS_MAX` for the previous proposal to become final, because the
 * clients whose transactions it contains will then submit more. After that, it waits for a quarter of the current
 * latency, kept between `GATHER_MS_MIN` and `proposeAfterMs`. On congested links, votes compete with batches for
 * bandwidth, so while a proposal is open, the wait is at least the one-way queueing delay. A leader that waits
 * for those clients (rule N1b) uses all of `GATHER_MS_MAX`.
 */
function gatherMs(state: CoreState): number {
  const { proposeAfterMs } = state.options.timings
  if (isOpen(state))
    return Math.max(isBusy(state) ? GATHER_MS_MAX : proposeAfterMs, Math.round(state.peers.queuedMs / 2))
  if (!isBusy(state)) return proposeAfterMs
  if (isWaitingForCallers(state)) return GATHER_MS_MAX
  return Math.max(GATHER_MS_MIN, Math.min(Math.round(state.proposer.latencyMs / 4), proposeAfterMs))
}

function proposeNext(state: CoreState, out: Effect[]): void {
  const { options } = state
  const regency = state.regency.number
  const height = state.proposer.nextFree
  const chosen = choose(state)
  for (const batch of chosen) batch.proposedIn = regency
  const isLarge = sumOf(chosen, 'transactions') >= BUSY_TRANSACTIONS || sumOf(chosen, 'bytes') >= BUSY_BYTES
  state.proposer.notePropose(isLarge, chosen.at(-1)?.lane, state.time.nowMs)
  const digests: Digest[] = chosen.map(({ digest }) => digest)
  const value = options.makeValue(state.time.wallMs, digests)
  const instance = instanceAt(state, height)
  instance.noteProposal(regency, { digest: value.digest, timely: true })
  instance.hold(value)
  instance.noteOwnWrite({ regency, digest: value.digest })
  logRegency(state, out)
  out.push({ kind: 'send', to: 'view', message: { kind: 'propose', height, regency, value } })
  out.push({ kind: 'send', to: 'view', message: { kind: 'write', height, regency, digest: value.digest } })
}

/**
 * Selects the batches for a proposal, within the bounds that voters enforce. Lanes are served round-robin, continuing
 * where the previous proposal stopped (rule L3).
 */
function choose(state: CoreState): readonly PooledBatch[] {
  const { heads } = headsBelow(state, state.proposer.nextFree)
  const { transactionsMax, bytesMax, costMax } = state.options.bounds
  const chosen: PooledBatch[] = []
  let [transactions, bytes, cost] = [0, 0, 0]
  for (const lane of rounds(state, heads)) {
    const batch = nextOf(state, lane, heads.get(lane) ?? NO_PLACE)
    if (batch === undefined) continue
    transactions += batch.transactions
    bytes += batch.bytes
    cost += batch.expectedCost
    const isFull = transactions > transactionsMax || bytes > bytesMax || cost > costMax
    if (chosen.length >= LIMITS.valueBatchesMax || (chosen.length > 0 && isFull)) break
    chosen.push(batch)
    heads.set(lane, { incarnation: batch.incarnation, number: batch.number })
  }
  return chosen
}

/** Yields the lanes round-robin, starting after `lanePointer`, until none has another batch. */
function* rounds(state: CoreState, heads: ReadonlyMap<ReplicaId, LanePlace>): Generator<ReplicaId> {
  const all = state.pool.lanes()
  const after = all.filter((lane) => lane > state.proposer.lanePointer)
  const lanes = [...after, ...all.filter((lane) => lane <= state.proposer.lanePointer)]
  const hasMore = (lane: ReplicaId): boolean => nextOf(state, lane, heads.get(lane) ?? NO_PLACE) !== undefined
  while (lanes.some(hasMore)) yield* lanes
}
