import { waitToRetry } from '../../../client/transport/busy-retry.ts'
import { type Checkpoint, isSameCheckpoint } from '../../../contracts/log/records.ts'
import { ATTEST_METHOD } from '../../../protocol/codec/commands.ts'
import { REPLICA_CLIENT } from '../../../protocol/types/index.ts'
import { replicaCall } from '../../../replica/index.ts'
import type { ServiceModules } from '../modules.ts'
import { attestedIn } from './log-state.ts'

/** Pause before an attestation that was not ordered is submitted again, in ms. */
const RETRY_MS = 1_000

/**
 * Attests a checkpoint in the replica's name, and retries until the log has executed the call. It waits while the
 * replica is an observer, which may become a voter.
 */
export async function attest(
  { clock, context, ledger, replica }: ServiceModules,
  log: string,
  checkpoint: Checkpoint,
  signal: AbortSignal,
): Promise<void> {
  if (attestedIn(ledger, log, context.organization).some((it) => isSameCheckpoint(it, checkpoint))) return
  while (!signal.aborted) {
    if (replica.hasLane()) {
      const call = replicaCall(context, replica.timeMs, log, ATTEST_METHOD, checkpoint)
      const isFinal = await new Promise((resolve) =>
        replica.submit(call, { client: REPLICA_CLIENT }, ({ kind }) => resolve(kind === 'final')),
      )
      if (isFinal) return
    }
    await waitToRetry(RETRY_MS, { clock, signal })
  }
}
