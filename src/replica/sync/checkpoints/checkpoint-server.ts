import type { CheckpointRequest } from '../../../protocol/codec/checkpoint-frames.ts'
import { type Digest, LIMITS, type ReplicaId, type TimeMs } from '../../../protocol/types/index.ts'
import { logThrottle } from '../../common/scheduling.ts'
import type { Dependencies } from '../dependencies.ts'
import { LEASE_IDLE_MS_MAX, RETAINED_MS_MAX } from '../timing.ts'
import type { ServedCheckpoint } from './ports.ts'

/**
 * Maximum number of different checkpoints that a replica retains for non-voters that are fetching them. Each voter can
 * retain one more.
 * @bound checkpoints. Beyond the limit: A checkpoint is served only while the ledger lists it, and its peer then
 * continues with a newer one.
 */
export const NON_VOTER_CHECKPOINTS_MAX = 2

export type CheckpointServerModules = Pick<Dependencies, 'checkpoints' | 'clock' | 'context' | 'host' | 'logger'>

interface Lease {
  readonly root: Digest
  readonly served: ServedCheckpoint
  readonly startedMs: TimeMs
  renewedMs: TimeMs
}

/**
 * Serves the chunks of services' checkpoints. A peer's request leases its checkpoint, or a transfer that outlasts the
 * interval between checkpoints would start over forever.
 *
 * Invariant: each peer has at most one lease, for at most `RETAINED_MS_MAX`, and none while disk space is low.
 */
export class CheckpointServer {
  readonly #modules: CheckpointServerModules
  readonly #leases = new Map<ReplicaId, Lease>()
  readonly #mayLog = logThrottle()

  constructor(modules: CheckpointServerModules) {
    this.#modules = modules
  }

  /** Returns the chunks for a reply. The first one is included even if it exceeds `bytesMax`. It never rejects. */
  async answer(peer: ReplicaId, { root, names }: CheckpointRequest, bytesMax: number): Promise<readonly Uint8Array[]> {
    const { clock, logger } = this.#modules
    try {
      const lease = await this.#lease(peer, root)
      if (lease === undefined) return []
      const chunks = await readChunks(lease.served, names, Math.min(bytesMax, LIMITS.fetchReplyBytesMax))
      if (!this.#mayRetain(peer, root)) this.#end(peer)
      return chunks
    } catch (error) {
      if (this.#mayLog(clock.monotonicMs()))
        logger.warn({ root, problem: String(error) }, 'reading a checkpoint failed')
      return []
    }
  }

  /** Ends the leases that have expired. Called periodically. */
  tick(): void {
    const { clock, host } = this.#modules
    const nowMs = clock.monotonicMs()
    for (const [peer, { startedMs, renewedMs }] of this.#leases) {
      const isExpired = nowMs - renewedMs > LEASE_IDLE_MS_MAX || nowMs - startedMs > RETAINED_MS_MAX
      if (isExpired || !host.disk.hasRoomForHistory) this.#end(peer)
    }
  }

  async #lease(peer: ReplicaId, root: Digest): Promise<Lease | undefined> {
    const { checkpoints, clock } = this.#modules
    const nowMs = clock.monotonicMs()
    const current = this.#leases.get(peer)
    if (current?.root === root) {
      current.renewedMs = nowMs
      return current
    }
    const served = await checkpoints?.open(root)
    if (served === undefined) return undefined
    this.#end(peer)
    const lease = { root, served, startedMs: nowMs, renewedMs: nowMs }
    this.#leases.set(peer, lease)
    return lease
  }

  #mayRetain(peer: ReplicaId, root: Digest): boolean {
    const { views } = this.#modules.context
    const others = [...this.#leases].filter(([id]) => id !== peer && !views.isVoter(id))
    const roots = new Set([root, ...others.map(([, lease]) => lease.root)])
    return views.isVoter(peer) || roots.size <= NON_VOTER_CHECKPOINTS_MAX
  }

  #end(peer: ReplicaId): void {
    this.#leases.get(peer)?.served.release()
    this.#leases.delete(peer)
  }
}

async function readChunks(served: ServedCheckpoint, names: readonly Digest[], bytesMax: number): Promise<Uint8Array[]> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for (const name of names) {
    const chunk = (await served.read(name)) ?? new Uint8Array()
    bytes += chunk.length
    if (chunks.length > 0 && bytes > bytesMax) break
    chunks.push(chunk)
    // Stop at a missing chunk, because the peer is charged only for bytes. Nor read one that is unlikely to fit.
    if (chunk.length === 0 || bytes + chunk.length > bytesMax) break
  }
  return chunks
}
