import { quorumOf } from '../../protocol/types/quorum.ts'
import { REPLICA_CLIENT } from '../../protocol/types/transaction.ts'
import { Count, Hash, HeightArgument } from '../engine/argument-types.ts'
import { type Contract, defineMethod, type Method } from '../engine/contract.ts'
import { object } from '../engine/type.ts'
import { GOVERNANCE, register, views } from '../governance/model.ts'
import { ATTESTATIONS_MAX, attestations, isSameCheckpoint, STABLE_CHECKPOINTS, stableCheckpoints } from './records.ts'

/** Stored ledgers depend on what this method computes, so it must never change. */
const attestOf = (log: string, checkpointEvery: number): Method =>
  defineMethod({
    summary: "Attests the state of the caller's service after a block. Replicas call this automatically.",
    args: object({ height: HeightArgument, hash: Hash, root: Hash, size: Count }),
    roles: 'any',
    events: [`${log}/checkpoint-stable`],
    refusals: [`${log}/not-a-voter`, `${log}/not-a-checkpoint`],
    handler(ctx, checkpoint) {
      const { organization, member, mode } = ctx.caller
      const governance = ctx.other(GOVERNANCE)
      const voters = views.expect(governance, register.get(governance).view).replicas.map((it) => it.organization)
      if (mode !== 'vouched' || member !== REPLICA_CLIENT || !voters.includes(organization))
        return ctx.refuse(`${log}/not-a-voter`, `${member} of ${organization} is not a replica of the newest view`)
      const { height } = checkpoint
      if (height === 0 || height >= ctx.height || height % checkpointEvery !== 0)
        return ctx.refuse(`${log}/not-a-checkpoint`, `${height} is not a past multiple of ${checkpointEvery}`)
      // A repaired service replaces its attestation. That cannot change a checkpoint that is already stable.
      const others = (attestations.get(ctx.state, organization) ?? []).filter((it) => it.height !== height)
      const own = [...others, checkpoint].sort((a, b) => a.height - b.height).slice(-ATTESTATIONS_MAX)
      attestations.set(ctx.state, organization, own)
      const stable = stableCheckpoints.get(ctx.state)
      if (height <= (stable.at(-1)?.height ?? 0)) return null
      const agreeing = voters.filter((it) =>
        attestations.get(ctx.state, it)?.some((a) => isSameCheckpoint(a, checkpoint)),
      )
      // With f + 1, one liar and one edited service could make a wrong state stable, and halt the healthy services.
      if (agreeing.length < quorumOf(voters.length).votes) return null
      stableCheckpoints.set(ctx.state, [...stable, checkpoint].slice(-STABLE_CHECKPOINTS))
      ctx.emit(`${log}/checkpoint-stable`, checkpoint)
      return null
    },
  })

type Checkpointing = Pick<Contract, 'checkpointEvery' | 'events' | 'reads' | 'refusals'> & { readonly attest: Method }

/** Returns what checkpoints add to a log's definition. */
export const checkpointing = (log: string, checkpointEvery: number): Checkpointing => ({
  checkpointEvery,
  reads: [GOVERNANCE],
  events: { [`${log}/checkpoint-stable`]: 'A quorum of voters has attested the same state of their services.' },
  refusals: {
    [`${log}/not-a-voter`]: {
      title: 'Only a voting replica can attest a checkpoint',
      remedy: 'Run a service with `node.replicate`. Its replica attests for it.',
    },
    [`${log}/not-a-checkpoint`]: {
      title: 'The log has no checkpoint at this height',
      remedy: 'Attest only past multiples of `checkpointEvery`.',
    },
  },
  attest: attestOf(log, checkpointEvery),
})
