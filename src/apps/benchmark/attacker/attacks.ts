import type { MakeActor } from '../../../adversary/actor.ts'
import { Adversary } from '../../../adversary/adversary.ts'
import { Flooder } from '../../../adversary/floods.ts'
import { censorLane, equivocate, pacedLeader, silent } from '../../../adversary/strategies.ts'
import type { NodeParts } from '../../../node/index.ts'
import { systemClock } from '../../../node/machine/index.ts'
import type { ReplicaId } from '../../../protocol/types/index.ts'
import { type Behaviour, faultyOf } from '../behaviours.ts'
import { textWorkload } from '../workloads.ts'
import type { Attack, Insider } from './run.ts'

/** An attack in which the replica behaves correctly until `begin` is called. */
export interface TimedAttack extends Attack {
  begin(): void
  /** Returns the number of frames that the attack has changed, delayed, dropped or added. */
  actions(): number
}

/** The replica that attacks target. It is never one of the faulty replicas, and is the first to be assigned clients. */
const VICTIM: ReplicaId = 0
/**
 * Interval at which a withholding attacker submits its own transactions, so that nearly every block includes one of its
 * batches.
 */
const OWN_TRANSACTION_MS = 20

function acting(makeActor: MakeActor, { transport, context, signer, members }: Insider): TimedAttack {
  let isActive = false
  let actions = 0
  const adversary = new Adversary({
    ...{ strategy: 'benchmark', makeActor, seed: 1, self: context.self, members, victim: VICTIM, signer },
    codec: context,
    isActive: () => isActive,
    count: (name) => {
      if (name === 'adversary.benchmark') actions += 1
    },
  })
  const begin = (): void => {
    isActive = true
  }
  return { transport: adversary.wrap(transport, systemClock), begin, actions: () => actions }
}

/**
 * An attack in which the attacker sends its batches to only one replica, so that all others must fetch them. The
 * receiving replica is the leader, or the victim if the attacker itself leads.
 */
function withholding(insider: Insider): TimedAttack {
  const { networkId, organization, self } = insider.context
  const { next } = textWorkload({ networkId, organizations: [organization], auth: 'vouched' }, 'order', () => '')
  let node: NodeParts | undefined
  let receiver = VICTIM
  const withhold: MakeActor = ({ acted }) => ({
    other: (frame, to, bytes) => {
      if (frame?.kind !== 'reply' && (frame?.kind !== 'batch' || to === receiver)) return [bytes]
      acted()
      return []
    },
  })
  const submit = (): void => {
    const leader = node?.replica.status().leader ?? self
    receiver = leader === self ? VICTIM : leader
    node?.replica.submit(next(0).transaction.bytes, { client: 'client' }, () => undefined)
  }
  const attack = acting(withhold, insider)
  return {
    ...attack,
    started: (started) => {
      node = started
    },
    begin: () => {
      attack.begin()
      setInterval(submit, OWN_TRANSACTION_MS)
    },
  }
}

function flooding({ transport, context, signer, members }: Insider): TimedAttack {
  const faulty = faultyOf(members.length)
  const correct = members.filter((id) => !faulty.includes(id))
  const flooder = new Flooder(transport, context, signer, correct)
  return { transport, begin: flooder.costlyInput(), actions: () => flooder.sent }
}

export const ATTACKS: Readonly<Record<Behaviour, (insider: Insider) => TimedAttack>> = {
  silent: (insider) => acting(silent, insider),
  equivocate: (insider) => acting(equivocate, insider),
  'paced-leader': (insider) => acting(pacedLeader, insider),
  'censor-lane': (insider) => acting(censorLane, insider),
  withhold: withholding,
  flood: flooding,
}
