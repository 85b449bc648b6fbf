import { DEFAULT_TIMINGS } from '../consensus/index.ts'
import type { Digest, Propose, ReplicaId } from '../protocol/types/index.ts'
import type { Actor, MakeActor, Tools } from './actor.ts'
import { KnownBatches } from './known-batches.ts'
import { OtherValues } from './other-values.ts'

/** The strategies that both the benchmark and the simulator use. */

/** A delay just short of the time after which a proposal counts as late, in ms. */
const PACED_MS = 0.9 * DEFAULT_TIMINGS.paceTurnMs

/** Sends none of its own consensus messages. */
export const silent: MakeActor = ({ acted }) => ({
  own: () => {
    acted()
    return []
  },
})

export const delayedProposals =
  (ms: number): MakeActor =>
  ({ acted }) => ({
    delayMs: (_, own) => {
      if (own?.message.kind !== 'propose') return 0
      acted()
      return ms
    },
  })

export const pacedLeader = delayedProposals(PACED_MS)

/** Sends a different value to the peers that `getsOther` selects, and the replica's own value to the rest. */
export const proposingTwo =
  (getsOther: (to: ReplicaId, tools: Tools) => boolean): MakeActor =>
  (tools): Actor => {
    const values = new OtherValues(tools)
    return {
      own: (signed, to, bytes) =>
        getsOther(to, tools) ? values.instead(signed, bytes, ({ value }) => value.batches) : [bytes],
      heard: (frame) => values.echo(frame),
    }
  }

export const equivocate = proposingTwo((to) => to % 2 !== 0)

/** Censors the victim: omits its batches from proposals, and sometimes substitutes one of its old batches. */
export const censorLane: MakeActor = (tools) => {
  const { random, victim } = tools
  const values = new OtherValues(tools)
  const known = new KnownBatches(tools)
  const without = ({ value }: Propose): readonly Digest[] | undefined => {
    const kept = value.batches.filter((digest) => known.laneOf(digest) !== victim)
    if (kept.length === value.batches.length) return undefined
    const old = random.chance(0.5) ? known.oldestOf(victim) : undefined
    return old === undefined || value.batches.includes(old) ? kept : [...kept, old]
  }
  return {
    own: (signed, _, bytes) => values.instead(signed, bytes, without),
    heard: (frame, _, from) => {
      known.note(frame, from)
      return values.echo(frame)
    },
  }
}
