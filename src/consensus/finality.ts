import type { FinalityCertificate, Height } from '../protocol/types/index.ts'
import { countServed } from './duty.ts'
import { inReach, instanceAt, isNamed } from './instances.ts'
import type { Effect, ExecutedHeight, Input } from './interface.ts'
import type { PooledBatch } from './pool.ts'
import { noteFinalBatches } from './propose.ts'
import { noteTaken } from './standing.ts'
import type { CoreState } from './state/index.ts'

/**
 * Stores a certificate, which decides its height and every height below (rule N6). Its regency and the peer that sent
 * it do not matter.
 * @returns whether it is new
 */
export function noteCertificate(state: CoreState, certificate: FinalityCertificate): boolean {
  const { cid: height } = certificate
  if (height <= state.heights.durable) return false
  const isNewest = height > state.heights.final
  if (isNewest) state.heights.certify(certificate, state.time.nowMs)
  if (!inReach(state, height)) return isNewest
  const instance = instanceAt(state, height)
  if (instance.certificate !== undefined) return isNewest
  instance.certify(certificate)
  instance.noteNews(state.time.nowMs)
  return true
}

/** Makes certified heights final if this replica executed them and computed the certified header. */
export function advanceFinal(state: CoreState, out: Effect[]): void {
  const run: ExecutedHeight[] = []
  let reached = 0
  let certificate: FinalityCertificate | undefined
  for (let height = state.heights.executedFinal + 1; ; height++) {
    const instance = state.instances.get(height)
    if (instance?.executed === undefined) break
    run.push(instance.executed)
    if (instance.certificate === undefined) continue
    if (instance.certificate.header !== instance.executed.header) {
      // The certificate has the same value but a different header. Either an earlier block differs from the one
      // executed here, or this replica's execution has diverged. Only downloading the certified blocks can tell which.
      if (instance.certificate.digest === instance.executed.digest) state.heights.contradict()
      break
    }
    reached = run.length
    certificate = instance.certificate
  }
  if (certificate === undefined) return
  makeFinal(state, run.slice(0, reached))
  state.catchUp.advancedBy('votes')
  out.push({ kind: 'final', certificate })
}

/** Updates the heights, the leader watch and the proposer for blocks that have become final. */
function makeFinal(state: CoreState, blocks: readonly ExecutedHeight[]): void {
  state.heights.advance(blocks, state.time.nowMs)
  state.watch.noteFinal(blocks.length)
  state.proposer.skipTo(state.heights.executedFinal + 1)
  for (const block of blocks) countServed(state, block)
  noteFinalBatches(
    state,
    blocks.flatMap((block) => batchesOf(state, block)),
  )
}

function batchesOf(state: CoreState, { height, digest }: ExecutedHeight): readonly PooledBatch[] {
  return (state.instances.get(height)?.values.get(digest)?.batches ?? []).flatMap((name) => state.pool.get(name) ?? [])
}

/** Records final blocks that came from a peer and were executed here. */
export function noteAdopted(
  state: CoreState,
  { blocks, certificate, kept }: Extract<Input, { kind: 'adopted' }>,
): void {
  const { executedFinal } = state.heights
  if (!kept) state.instances.dropExecuted((blocks.at(-1)?.height ?? executedFinal) + 1)
  noteCertificate(state, certificate)
  state.catchUp.advancedBy('download')
  for (const block of blocks) state.instances.get(block.height)?.endExecution(block)
  makeFinal(
    state,
    blocks.filter(({ height }) => height > executedFinal),
  )
}

/** Deletes the data of heights that are now in the ledger (rule D1). */
export function noteWritten(state: CoreState, certificate: FinalityCertificate, out: Effect[]): void {
  if (certificate.cid <= state.heights.durable) return
  state.heights.write(certificate)
  state.instances.closeUpTo(certificate.cid)
  const digests = state.pool
    .behind(state.heights.heads)
    .map(({ digest }) => digest)
    .filter((digest) => !isNamed(state, digest))
  for (const digest of digests) {
    const batch = state.pool.get(digest)
    if (batch !== undefined) noteTaken(state, batch)
    state.pool.remove(digest)
  }
  if (digests.length > 0) out.push({ kind: 'drop-batches', digests })
}

/**
 * Returns whether `height` has been final for at least `afterMs`. A vote that arrives that late is treated as a
 * retransmission.
 */
export function isLongFinal(state: CoreState, height: Height, afterMs: number): boolean {
  if (height > state.heights.final) return false
  const sinceMs = state.heights.finalMs.get(height)
  return sinceMs === undefined || state.time.nowMs - sinceMs >= afterMs
}
