import { Hash, Name, Time } from '../../engine/argument-types.ts'
import { defineMethod, defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { organizations } from '../../identity/model.ts'
import { Approval, InstrumentType, Reason } from '../arguments.ts'
import { type ApprovalRecord, approvals } from '../records.ts'

export const approveType = defineMethod({
  summary: "Records a type approval for a manufacturer's instruments.",
  args: object({
    approval: Approval,
    type: InstrumentType,
    manufacturer: Name,
    documentHash: Hash,
    validUntilMs: Type.Optional(Time),
  }),
  roles: ['nmi', 'notified-body'],
  signed: true,
  events: ['pki/type-approved'],
  refusals: ['pki/approval-exists', 'pki/unknown-organization', 'pki/bad-validity'],
  handler(ctx, { approval, type, manufacturer, documentHash, validUntilMs = null }) {
    const { organization } = ctx.caller
    approvals.needFree(ctx, approval, 'pki/approval-exists')
    if (!organizations.has(ctx.other('identity'), manufacturer)) {
      return ctx.refuse('pki/unknown-organization', `${manufacturer} is not in organizations`)
    }
    if (validUntilMs !== null && validUntilMs <= ctx.timeMs) {
      return ctx.refuse('pki/bad-validity', `the block time is ${ctx.timeMs}`)
    }
    const granted = { height: ctx.height, timeMs: ctx.timeMs }
    const record: ApprovalRecord = {
      approval,
      type,
      manufacturer,
      organization,
      documentHash,
      validUntilMs,
      granted,
      withdrawn: null,
    }
    approvals.set(ctx.state, approval, record)
    ctx.emit('pki/type-approved', { approval, type, manufacturer, organization, documentHash, by: ctx.caller.member })
    return { approval, type }
  },
})

export const withdrawType = defineMethod({
  summary:
    'Withdraws a type approval. No further instruments can be registered under it. Registered ones are not affected.',
  args: object({ approval: Approval, reason: Reason }),
  roles: ['nmi', 'notified-body'],
  signed: true,
  events: ['pki/type-withdrawn'],
  refusals: ['pki/unknown-approval', 'pki/approval-not-valid', 'pki/not-proposer'],
  handler(ctx, { approval, reason }) {
    const { organization, roles } = ctx.caller
    const record = approvals.need(ctx, approval, 'pki/unknown-approval')
    if (record.organization !== organization && !roles.includes('nmi')) {
      return ctx.refuse('pki/not-proposer', `${record.organization} granted the type approval ${approval}`)
    }
    if (record.withdrawn !== null) {
      return ctx.refuse('pki/approval-not-valid', `it was withdrawn at height ${record.withdrawn.height}`)
    }
    const withdrawn = { height: ctx.height, timeMs: ctx.timeMs, by: organization, reason }
    approvals.set(ctx.state, approval, { ...record, withdrawn })
    ctx.emit('pki/type-withdrawn', { approval, organization, reason, by: ctx.caller.member })
    return { approval }
  },
})

export const typeApproval = defineQuery({
  summary: 'A type approval.',
  args: object({ approval: Approval }),
  refusals: ['pki/unknown-approval'],
  handler(ctx, { approval }) {
    return approvals.need(ctx, approval, 'pki/unknown-approval')
  },
})
