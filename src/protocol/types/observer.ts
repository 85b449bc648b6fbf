import type { ReplicaId, ReplicaInfo } from './view.js'

/** Observers are numbered from here. Founders and proposals give replicas lower numbers. */
const FIRST_OBSERVER_ID = 1_000_000_000

/**
 * Returns the number of an observer. It follows from the transport key, so the config can be written before the vote.
 * This is FNV-1a, which needs no collision resistance because `governance` refuses a number that is in use.
 */
export function observerId(peerId: string): ReplicaId {
  let hash = 0x811c9dc5
  for (let i = 0; i < peerId.length; i++) hash = Math.imul(hash ^ peerId.charCodeAt(i), 0x01000193) >>> 0
  return FIRST_OBSERVER_ID + (hash % FIRST_OBSERVER_ID)
}

/** Returns whether a peer connects as an observer that has never been given a replica's number. */
export const hasObserverId = ({ id, peerId }: ReplicaInfo): boolean => id === observerId(peerId)
