import type { MethodContext } from '../../engine/contract.ts'
import { type ApprovalRecord, approvals } from '../records.ts'
import type { Settings } from '../settings.ts'

/**
 * Checks a type approval (OIML D 19; Directive 2014/32/EU, module B). It only has to be valid when the instrument is
 * registered.
 */
export function checkApproval(
  ctx: MethodContext<'pki/unknown-approval' | 'pki/approval-not-valid' | 'pki/approval-required'>,
  approval: string | undefined,
  type: string,
): void {
  if (approval === undefined) {
    if (ctx.settings<Settings>().approvalRequired) ctx.refuse('pki/approval-required', 'expected an approval')
    return
  }
  const record = approvals.need(ctx, approval, 'pki/unknown-approval')
  const problem = approvalProblem(record, ctx.caller.organization, type, ctx.timeMs)
  if (problem !== undefined) ctx.refuse('pki/approval-not-valid', `the type approval ${approval} ${problem}`)
}

function approvalProblem(
  record: ApprovalRecord,
  manufacturer: string,
  type: string,
  timeMs: number,
): string | undefined {
  const { withdrawn, validUntilMs } = record
  if (withdrawn !== null) return `was withdrawn at height ${withdrawn.height}`
  if (validUntilMs !== null && timeMs >= validUntilMs) return `expired at ${validUntilMs}`
  if (record.manufacturer !== manufacturer) return `covers instruments of ${record.manufacturer}`
  return record.type === type ? undefined : `covers the type ${record.type}`
}
