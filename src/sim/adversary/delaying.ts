import type { MakeActor } from '../../adversary/actor.ts'
import { carriesBatch } from '../../adversary/known-batches.ts'
import { delayedProposals } from '../../adversary/strategies.ts'
import { DEFAULT_TIMINGS } from '../../consensus/index.ts'
import { randomDigest } from './mutate.ts'

/** The delay that slow adversaries add, in ms. It is just below the timeout after which peers replace a leader. */
const SLOW_MS = 0.9 * DEFAULT_TIMINGS.turnMs
/**
 * The delay before each reply with snapshot chunks, in ms. It is just below `FETCH_MS_MAX` in snapshot-transfer.ts,
 * after which the receiver gives up on a silent peer. The receiver may also ask another peer before then.
 */
const DRIP_MS = 4_700
const REPLAY_CHANCE = 0.2
/** Maximum number of envelopes that the `replay` adversary keeps for resending. */
const REMEMBERED_MAX = 200

export const slow: MakeActor = ({ acted }) => ({
  delayMs: () => {
    acted()
    return SLOW_MS
  },
})

export const slowLeader = delayedProposals(SLOW_MS)

export const dripSnapshot: MakeActor = ({ acted }) => ({
  delayMs: (frame) => {
    if (frame?.kind !== 'snapshot-reply' || frame.reply.chunks.length === 0) return 0
    acted()
    return DRIP_MS
  },
})

export const withhold: MakeActor = ({ acted, victim }) => ({
  other: (frame, to, bytes) => {
    const isMeant = frame?.kind === 'reply' || (carriesBatch(frame) && to !== victim)
    if (!isMeant) return [bytes]
    acted()
    return []
  },
})

export const replay: MakeActor = ({ acted, random }) => {
  const remembered: Uint8Array[] = []
  return {
    own: (_, __, bytes) => {
      remembered.push(bytes)
      if (remembered.length > REMEMBERED_MAX) remembered.shift()
      if (!random.chance(REPLAY_CHANCE)) return [bytes]
      acted()
      return [bytes, random.pick(remembered)]
    },
  }
}

export const voteTwice: MakeActor = ({ acted, random, sign }) => ({
  own: ({ message, view }, _, bytes) => {
    if (message.kind !== 'write' && message.kind !== 'accept') return [bytes]
    acted()
    return [bytes, sign({ ...message, digest: randomDigest(random) }, view)]
  },
})
