import { fromHex, utf8 } from '../../../base/bytes.ts'
import { readyStatement } from '../../../protocol/codec/ready-statement.ts'
import { Hash, HeightArgument, Time } from '../../engine/argument-types.ts'
import { announce } from '../../engine/audit.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object } from '../../engine/type.ts'
import { ReplicaId, Signature } from '../arguments.ts'
import { decide, READY_MS } from '../proposals/decide.ts'
import { candidateList, proposals } from '../records.ts'

export const ready = defineMethod({
  summary:
    "Submits a replica's statement that it has caught up and holds its proposed key. Members forward it automatically. A proposal with enough approvals is then applied.",
  args: object({ replica: ReplicaId, height: HeightArgument, timeMs: Time, header: Hash, signature: Signature }),
  roles: 'any',
  events: ['governance/ready', 'governance/closed', 'governance/view'],
  refusals: [
    'governance/unknown-candidate',
    'governance/not-open',
    'governance/bad-statement',
    'governance/not-level',
    'governance/ready-before',
  ],
  handler(ctx, { replica, height, timeMs, header, signature }) {
    const candidates = candidateList.get(ctx.state)
    if (!candidates.some((other) => other.replica.id === replica)) {
      return ctx.refuse(
        'governance/unknown-candidate',
        `no open proposal would add replica ${replica} or replace its key`,
      )
    }
    const statement = utf8(readyStatement({ replica, height, timeMs, header }))
    const signed = fromHex(signature, 64) as Uint8Array
    // Several proposals may replace the same replica's key. The signature identifies which one is meant.
    const candidate = candidates.find(
      ({ replica: { id, consensusKey } }) =>
        id === replica && ctx.crypto.verifyEd25519(fromHex(consensusKey, 32) as Uint8Array, statement, signed),
    )
    if (candidate === undefined) {
      return ctx.refuse('governance/bad-statement', `replica ${replica} did not sign this statement`)
    }
    const proposal = proposals.expect(ctx.state, candidate.proposal)
    if (proposal.expiresMs < ctx.timeMs)
      return ctx.refuse('governance/not-open', `the proposal ended at ${proposal.expiresMs}`)
    if (height >= ctx.height || timeMs > ctx.timeMs || ctx.timeMs - timeMs > READY_MS) {
      return ctx.refuse(
        'governance/not-level',
        `expected a recent block at the block time ${ctx.timeMs}, got block ${height} of ${timeMs}`,
      )
    }
    if (candidate.ready !== undefined && candidate.ready.height >= height) {
      return ctx.refuse('governance/ready-before', `replica ${replica} already had block ${candidate.ready.height}`)
    }
    const said = candidates.map((other) => (other === candidate ? { ...other, ready: { height, timeMs } } : other))
    candidateList.set(ctx.state, said)
    announce(ctx, 'governance/ready', { replica, proposal: proposal.id, height })
    const { status, waitsFor } = decide(ctx, proposal)
    return { proposal: proposal.id, status, waitsFor }
  },
})
