import type { MakeActor } from '../../adversary/actor.ts'
import { KnownBatches } from '../../adversary/known-batches.ts'
import { OtherValues } from '../../adversary/other-values.ts'
import { proposingTwo } from '../../adversary/strategies.ts'
import { type Digest, LIMITS, type Propose } from '../../protocol/types/index.ts'

/**
 * Probability that an oversized proposal may list one batch more than the message format permits. A proposal that does
 * so is malformed.
 */
const MALFORMED_CHANCE = 0.1

export const equivocateToOne = proposingTwo((to, { victim }) => to === victim)

export const emptyLeader: MakeActor = (tools) => {
  const values = new OtherValues(tools)
  return {
    own: (signed, _, bytes) => values.instead(signed, bytes, () => []),
    heard: (frame) => values.echo(frame),
  }
}

/**
 * Fills its proposals with the newest batches that it has seen, up to the most that a message may contain, and
 * sometimes one more.
 */
export const oversizeProposal: MakeActor = (tools) => {
  const values = new OtherValues(tools)
  const known = new KnownBatches(tools)
  const more = ({ value }: Propose): readonly Digest[] => {
    const most = LIMITS.valueBatchesMax + (tools.random.chance(MALFORMED_CHANCE) ? 1 : 0)
    const others = known.newest(most).filter((digest) => !value.batches.includes(digest))
    return [...value.batches, ...others].slice(0, most)
  }
  return {
    own: (signed, _, bytes) => values.instead(signed, bytes, more),
    other: (frame, _, bytes) => {
      known.note(frame)
      return [bytes]
    },
    heard: (frame, _, from) => {
      known.note(frame, from)
      return values.echo(frame)
    },
  }
}
