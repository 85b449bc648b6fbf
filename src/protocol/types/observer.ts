import type { ReplicaId, ReplicaInfo } from './view.ts'

/** Lowest observer id. Voters' ids count up from those in the genesis, and are expected to stay below it. */
export const FIRST_OBSERVER_ID = 1_000_000_000

/**
 * Derives an observer's id from its transport key, so that its configuration can be written before the vote that admits
 * it. The hash is FNV-1a, which need not resist collisions, because `governance` rejects an id that is already in use.
 */
export function observerId(peerId: string): ReplicaId {
  let hash = 0x811c9dc5
  for (let i = 0; i < peerId.length; i++) hash = Math.imul(hash ^ peerId.charCodeAt(i), 0x01000193) >>> 0
  return FIRST_OBSERVER_ID + (hash % FIRST_OBSERVER_ID)
}

/**
 * Returns whether a peer uses an id derived from its key, meaning that it is an observer which has never been assigned
 * a voter's id.
 */
export const hasObserverId = ({ id, peerId }: ReplicaInfo): boolean => id === observerId(peerId)
