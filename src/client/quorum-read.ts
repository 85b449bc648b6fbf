import { EtalonError } from '../base/errors.js'
import { quorumOf } from '../consensus/quorum.js'
import type { ReplicaId, View } from '../protocol/types/index.js'
import type { StateAnswer, VerifiedState } from './state-answer.js'

/** The newest answer of a quorum. */
export interface QuorumState extends VerifiedState {
  /** The replicas that answered, ascending. */
  readonly replicas: readonly ReplicaId[]
}

/**
 * Waits for answers from a quorum of distinct replicas and returns the one with the greatest height.
 * @param viewNow the newest known view
 * @param answers one per queried address
 * @throws EtalonError `client/no-quorum` if too few replicas answer, or `api/unauthorized` if one of them
 *   does not know the reader
 */
export function newestOfQuorum(viewNow: () => View, answers: readonly Promise<StateAnswer>[]): Promise<QuorumState> {
  const all = new Map<ReplicaId, StateAnswer>()
  return new Promise((resolve, reject) => {
    let open = answers.length
    let refusal: EtalonError | undefined
    const settled = (cause?: unknown) => {
      open -= 1
      if (cause instanceof EtalonError && cause.code === 'api/unauthorized') refusal = cause
      // Answers may have revealed a newer view, whose quorum then applies.
      const { replicas } = viewNow()
      const needed = quorumOf(replicas.length).votes
      const given = new Map([...all].filter(([id]) => replicas.some((replica) => replica.id === id)))
      if (given.size >= needed) resolve(newest([...given.values()]))
      else if (open <= 0) reject(refusal ?? noQuorum(given.size, needed, cause))
    }
    if (open === 0) settled()
    for (const answer of answers) {
      answer.then((state) => {
        const { replica } = state
        // Two addresses of one replica count as one answer.
        if (state.height >= (all.get(replica)?.height ?? 0)) all.set(replica, state)
        settled()
      }, settled)
    }
  })
}

function newest(answers: readonly StateAnswer[]): QuorumState {
  const [{ height, value }] = [...answers].sort((a, b) => b.height - a.height) as [StateAnswer]
  return { height, value, replicas: answers.map(({ replica }) => replica).sort((a, b) => a - b) }
}

function noQuorum(given: number, needed: number, cause: unknown): EtalonError {
  return new EtalonError('client/no-quorum', `${given} replicas answered with a proof, ${needed} are needed`, {
    ...(cause === undefined ? {} : { cause }),
  })
}
