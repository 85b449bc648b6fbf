import { codeText } from '../../code/store.ts'
import { Hash, Name } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object } from '../../engine/type.ts'
import { contractVersions } from '../records.ts'
import { deployments } from './records.ts'

export const versions = defineQuery({
  summary: 'Approved versions of a contract, each with its first height. Empty if the initial version is in force.',
  args: object({ contract: Name }),
  refusals: [],
  handler: (ctx, { contract }) => contractVersions.get(ctx.state, contract) ?? [],
})

export const code = defineQuery({
  summary: 'The text of an uploaded code file. Compare its SHA-256 with the hash.',
  args: object({ code: Hash }),
  refusals: ['governance/unknown-code'],
  handler: (ctx, { code }) => codeText(ctx.state, code) ?? ctx.refuse('governance/unknown-code', `no file ${code}`),
})

export const deploymentList = defineQuery({
  summary: 'The decisions to deploy or retire code under a name, oldest first.',
  args: object({ contract: Name }),
  refusals: [],
  handler: (ctx, { contract }) => deployments.get(ctx.state, contract) ?? [],
})
