/** The frames that carry the chunks of a replicated service's checkpoint. */
import { type Digest, LIMITS } from '../types/index.ts'
import { digestBytes, isCount, toDigest } from './statements.ts'
import type { wire } from './wire.ts'

export interface CheckpointRequest {
  /** Distinguishes the reply from those to earlier requests. */
  readonly id: number
  readonly root: Digest
  readonly names: readonly Digest[]
}

export interface CheckpointReply {
  readonly id: number
  /**
   * The first few of the requested chunks, in order. An empty one means that the sender lacks that chunk, and an empty
   * list that it lacks the checkpoint.
   */
  readonly chunks: readonly Uint8Array[]
}

export const checkpointRequestToWire = ({
  id,
  root,
  names,
}: CheckpointRequest): wire.CheckpointRequest.$Properties => ({
  id,
  root: digestBytes(root),
  names: names.map(digestBytes),
})

export function checkpointRequestFromWire(carried: wire.CheckpointRequest.$Properties): CheckpointRequest | undefined {
  const { id = 0, root: rootBytes = new Uint8Array(), names: list = [] } = carried as Partial<wire.CheckpointRequest>
  if (!isCount(id) || list.length > LIMITS.fetchItemsMax) return undefined
  const root = toDigest(rootBytes)
  const names = list.flatMap((name) => toDigest(name) ?? [])
  return root === undefined || names.length < list.length ? undefined : { id, root, names }
}

export function checkpointReplyFromWire(carried: wire.CheckpointReply.$Properties): CheckpointReply | undefined {
  const { id = 0, chunks = [] } = carried as Partial<wire.CheckpointReply>
  return isCount(id) && chunks.length <= LIMITS.fetchItemsMax ? { id, chunks } : undefined
}
