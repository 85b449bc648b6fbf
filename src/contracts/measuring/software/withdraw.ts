import { Name } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { Reason, Version } from '../arguments.ts'
import type { Rules } from '../versions.ts'
import { softwareVersions } from './records.ts'

const Withdrawal = object({ software: Name, version: Version, reason: Reason })

export const withdraw = (rules: Rules) =>
  defineMethod({
    summary:
      'Withdraws a version. It cannot be used for new measurements, but its results stay reproducible. A manufacturer can withdraw its own pending proposal.',
    args: Withdrawal,
    roles: ['notified-body', 'nmi', ...when(rules.makersWithdraw, 'manufacturer')],
    signed: true,
    events: ['measuring/withdrawn'],
    refusals: [
      'measuring/unknown-version',
      'measuring/withdrawn',
      ...when(rules.makersWithdraw, 'measuring/not-maker', 'measuring/already-approved'),
    ],
    handler(ctx, { software, version, reason }) {
      const { organization, roles } = ctx.caller
      const record = softwareVersions.need(ctx, [software, version], 'measuring/unknown-version')
      if (rules.makersWithdraw && !roles.includes('notified-body') && !roles.includes('nmi')) {
        if (record.organization !== organization)
          return ctx.refuse('measuring/not-maker', `${record.organization} proposed it`)
        if (record.approved !== null)
          return ctx.refuse(
            'measuring/already-approved',
            'only a notified body or an NMI can withdraw an approved version',
          )
      }
      if (record.withdrawn !== null) return ctx.refuse('measuring/withdrawn', record.withdrawn.reason)
      const withdrawn = { organization, reason, height: ctx.height, timeMs: ctx.timeMs }
      softwareVersions.set(ctx.state, [software, version], { ...record, withdrawn })
      ctx.emit('measuring/withdrawn', { software, version, organization, reason, by: ctx.caller.member })
      return { software, version, status: 'withdrawn' }
    },
  })
