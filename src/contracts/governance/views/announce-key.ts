import { fromHex, utf8 } from '../../../base/bytes.ts'
import { keyStatement } from '../../../protocol/codec/key-statement.ts'
import { REPLICA_CLIENT } from '../../../protocol/types/transaction.ts'
import { Hash } from '../../engine/argument-types.ts'
import { announce } from '../../engine/audit.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object } from '../../engine/type.ts'
import { keyProblem } from '../../identity/model.ts'
import { Signature } from '../arguments.ts'
import { newestView } from '../proposals/decide.ts'
import { nextKeys, usedKeys } from '../records.ts'

export const announceKey = defineMethod({
  summary:
    "Announces the key that the caller's replica will vote with from the next view. Replicas call this automatically, and erase the old key when that view begins.",
  args: object({ consensusKey: Hash, signature: Signature }),
  roles: 'any',
  events: ['governance/key-announced'],
  refusals: ['governance/not-a-replica', 'governance/no-vote', 'governance/bad-key', 'governance/key-used'],
  handler(ctx, { consensusKey, signature }) {
    const { organization, member, mode } = ctx.caller
    if (mode !== 'vouched' || member !== REPLICA_CLIENT) {
      return ctx.refuse('governance/not-a-replica', `${member} is a client of ${organization}, not its replica`)
    }
    const replica = newestView(ctx).replicas.find((candidate) => candidate.organization === organization)
    if (replica === undefined) return ctx.refuse('governance/no-vote', `${organization} does not operate a replica`)
    const problem = keyProblem('ed25519', consensusKey)
    if (problem !== undefined) return ctx.refuse('governance/bad-key', problem)
    usedKeys.needFree(ctx, consensusKey, 'governance/key-used')
    const [key, signed] = [fromHex(consensusKey, 32), fromHex(signature, 64)] as [Uint8Array, Uint8Array]
    if (!ctx.crypto.verifyEd25519(key, utf8(keyStatement(replica.id, consensusKey)), signed)) {
      return ctx.refuse('governance/bad-key', `the key did not sign its announcement for replica ${replica.id}`)
    }
    usedKeys.set(ctx.state, consensusKey, { replica: replica.id })
    nextKeys.set(ctx.state, replica.id, consensusKey)
    announce(ctx, 'governance/key-announced', { replica: replica.id, organization, consensusKey })
    return { replica: replica.id }
  },
})
