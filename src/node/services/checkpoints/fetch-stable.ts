import { EtalonError } from '../../../base/errors.ts'
import { waitToRetry } from '../../../client/transport/busy-retry.ts'
import type { Checkpoint } from '../../../contracts/log/records.ts'
import { type Height, hasHeight } from '../../../protocol/types/index.ts'
import type { ServiceModules } from '../modules.ts'
import type { HeldCheckpoint } from './files.ts'
import { stableIn } from './log-state.ts'

/** Pause before the next attempt if no peer has supplied a checkpoint, in ms. */
const RETRY_MS = 2_000

export interface FetchedCheckpoint {
  readonly checkpoint: Checkpoint
  readonly held: HeldCheckpoint
}

/** Returns the newest stable checkpoint, if it is above a height. */
export function stableAbove({ ledger }: ServiceModules, log: string, height: Height): Checkpoint | undefined {
  return stableIn(ledger, log).findLast((it) => it.height > height)
}

/**
 * Fetches the newest stable checkpoint above a height. It retries with whichever is the newest by then.
 * @param onWait gets the reason for each retry
 * @returns `undefined` if there is none, or if no peer supplies it and the service can replay the next block instead
 */
export async function fetchStable(
  modules: ServiceModules,
  { log, applied, signal }: { readonly log: string; readonly applied: Height; readonly signal: AbortSignal },
  onWait: (problem: string) => void,
): Promise<FetchedCheckpoint | undefined> {
  for (;;) {
    signal.throwIfAborted()
    const checkpoint = stableAbove(modules, log, applied)
    if (checkpoint === undefined) return undefined
    // Peers may have pruned the following blocks by the end of a long fetch.
    const endBackfill = modules.checkpoints.backfillAbove(checkpoint.height)
    try {
      return { checkpoint, held: await modules.checkpoints.fetch(checkpoint, signal) }
    } catch (error) {
      if (!(error instanceof EtalonError) || error.code !== 'checkpoint/unavailable') throw error
      modules.logger.warn({ log, height: checkpoint.height, problem: error.message }, 'no peer supplied a checkpoint')
      if (hasHeight(modules.ledger.held(), applied + 1)) return undefined
      onWait(error.message)
    } finally {
      endBackfill()
    }
    await waitToRetry(RETRY_MS, { clock: modules.clock, signal })
  }
}
