import type { FinalityCertificate, Height } from '../types/index.js'
import { countServed } from './duty.js'
import { inReach, instanceAt, isNamed } from './instances.js'
import type { Effect, ExecutedHeight, Input } from './interface.js'
import { noteTaken } from './standing.js'
import type { CoreState } from './state.js'

/** Number of windows for which the time of finality is remembered. */
const TIMES_KEPT_WINDOWS = 4

/**
 * Stores a certificate, which decides its height and every height below (rule N6). Its regency and the peer that sent
 * it do not matter.
 * @returns whether it is new
 */
export function noteCertificate(state: CoreState, certificate: FinalityCertificate): boolean {
  const { cid: height } = certificate
  if (height <= state.durable) return false
  const isNewest = height > state.final
  if (isNewest) {
    const oldest = height - TIMES_KEPT_WINDOWS * state.options.window
    for (let at = Math.max(state.final + 1, oldest); at <= height; at++) {
      state.finalMs.set(at, state.nowMs)
    }
    for (const height of state.finalMs.keys()) if (height < oldest) state.finalMs.delete(height)
    state.certificate = certificate
    state.final = height
  }
  if (!inReach(state, height)) return isNewest
  const instance = instanceAt(state, height)
  if (instance.certificate !== undefined) return isNewest
  instance.certificate = certificate
  instance.newsMs = state.nowMs
  return true
}

/** Makes certified heights final if this replica executed them and computed the certified header. */
export function advanceFinal(state: CoreState, out: Effect[]): void {
  const run: ExecutedHeight[] = []
  let reached = 0
  let certificate: FinalityCertificate | undefined
  for (let height = state.executedFinal + 1; ; height++) {
    const instance = state.instances.get(height)
    if (instance?.executed === undefined) break
    run.push(instance.executed)
    if (instance.certificate === undefined) continue
    if (instance.certificate.header !== instance.executed.header) {
      // If the value is the same, an earlier block differs. Only the certified blocks show which one.
      if (instance.certificate.digest === instance.executed.digest) state.contradicted = true
      break
    }
    reached = run.length
    certificate = instance.certificate
  }
  if (certificate === undefined) return
  makeFinal(state, run.slice(0, reached))
  out.push({ kind: 'final', certificate })
}

/** Applies the effects of blocks that became final. */
function makeFinal(state: CoreState, blocks: readonly ExecutedHeight[]): void {
  for (const block of blocks) {
    state.executedFinal = block.height
    if (block.lastHeight !== undefined) state.lastHeight = block.lastHeight
    countServed(state, block)
    for (const { lane, incarnation, number } of block.heads) state.heads.set(lane, { incarnation, number })
    state.timeoutScale = Math.max(1, state.timeoutScale / 2)
    noteLatency(state, block)
  }
  state.regencyServed = true
  state.lastAdvanceMs = state.nowMs
  state.nextFree = Math.max(state.nextFree, state.executedFinal + 1)
  if (state.executedFinal >= state.final) state.contradicted = false
}

/** Updates the average latency within this regency. Time lost under a failed leader says nothing about the next one. */
function noteLatency(state: CoreState, { height, digest }: ExecutedHeight): void {
  for (const name of state.instances.get(height)?.values.get(digest)?.batches ?? []) {
    const batch = state.pool.get(name)
    if (batch === undefined) continue
    const latency = state.nowMs - batch.receivedMs
    state.latencyMs = state.latencyMs === 0 ? latency : state.latencyMs * 0.9 + latency * 0.1
  }
}

/** Records final blocks that came from a peer and were executed here. */
export function noteAdopted(
  state: CoreState,
  { blocks, certificate, kept }: Extract<Input, { kind: 'adopted' }>,
  dropAbove: (from: Height) => void,
): void {
  if (!kept) dropAbove((blocks.at(-1)?.height ?? state.executedFinal) + 1)
  noteCertificate(state, certificate)
  for (const block of blocks) {
    const instance = state.instances.get(block.height)
    if (instance === undefined) continue
    instance.executing = undefined
    instance.executed = block
  }
  makeFinal(
    state,
    blocks.filter(({ height }) => height > state.executedFinal),
  )
}

/** Deletes the data of heights that are now in the ledger (rule D1). */
export function noteWritten(state: CoreState, certificate: FinalityCertificate, out: Effect[]): void {
  if (certificate.cid <= state.durable) return
  state.durable = certificate.cid
  state.durableCertificate = certificate
  noteFinalWithLedger(state, certificate)
  for (const height of state.instances.keys()) if (height <= state.durable) state.instances.delete(height)
  const digests = state.pool
    .behind(state.heads)
    .map(({ digest }) => digest)
    .filter((digest) => !isNamed(state, digest))
  for (const digest of digests) {
    const batch = state.pool.get(digest)
    if (batch !== undefined) noteTaken(state, batch)
    state.pool.remove(digest)
  }
  if (digests.length > 0) out.push({ kind: 'drop-batches', digests })
}

function noteFinalWithLedger(state: CoreState, certificate: FinalityCertificate): void {
  if (certificate.cid <= state.final) return
  state.certificate = certificate
  state.final = certificate.cid
}

/** Returns whether a height became final so long ago that a new vote for it must be a repetition. */
export function isLongFinal(state: CoreState, height: Height, afterMs: number): boolean {
  if (height > state.final) return false
  const sinceMs = state.finalMs.get(height)
  return sinceMs === undefined || state.nowMs - sinceMs >= afterMs
}
