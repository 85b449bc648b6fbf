import { Hash, Name } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, type Static, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { DeviceParameters, RetiredParameters, Version } from '../arguments.ts'
import { trackVersion } from '../calibration/correcting-versions.ts'
import { deviceParametersOf, retiredParametersOf } from '../calibration/records.ts'
import { KEEP_REFUSALS, keepCode, keepProgram } from '../files/keep.ts'
import type { Rules } from '../versions.ts'
import { completeApproval } from './add-version.ts'
import { APPROVALS_MAX, isCode, isProgram, type SoftwareRecord, softwareVersions } from './records.ts'

const ApprovalArguments = object({
  software: Name,
  version: Version,
  codeHash: Hash,
  parametersHash: Hash,
  deviceParameters: Type.Optional(DeviceParameters),
  retiredParameters: Type.Optional(RetiredParameters),
})

const REFUSALS = [
  'measuring/unknown-version',
  'measuring/withdrawn',
  'measuring/already-approved',
  'measuring/own-proposal',
  'measuring/other-code',
  'measuring/other-parameters',
  'measuring/already-superseded',
] as const

export const approve = (rules: Rules) =>
  defineMethod({
    summary:
      "Approves a version on behalf of the caller's organization, citing the hashes it examined, and the device parameters that the version declares and retires.",
    args: ApprovalArguments,
    roles: ['notified-body', 'nmi'],
    signed: true,
    events: ['measuring/vote', 'measuring/approved'],
    refusals: [...REFUSALS, ...when(rules.runsCode, ...KEEP_REFUSALS)],
    handler(ctx, args) {
      const { software, version, deviceParameters = [], retiredParameters = [] } = args
      const { organization, member } = ctx.caller
      const pending = approvableVersion(ctx, args)
      const now = { height: ctx.height, timeMs: ctx.timeMs }
      const approvals = [...pending.approvals, { organization, ...now }]
      const isApproved = approvals.length >= ctx.parameters.endorsements
      const record: SoftwareRecord = { ...pending, approvals, approved: isApproved ? now : null }
      softwareVersions.set(ctx.state, [software, version], record)
      ctx.emit('measuring/vote', { software, version, organization, by: member })
      if (isApproved) completeApproval(ctx, record)
      if (rules.runsCode && isCode(record)) keepCode(ctx, record)
      if (rules.runsPrograms && isProgram(record)) keepProgram(ctx, record)

      // The approval must cite these, so that an older tool cannot approve what it never displayed.
      const declared = deviceParametersOf(record)
      if (rules.appliesDeviceValues && encodeCanonical(deviceParameters) !== encodeCanonical(declared))
        return ctx.refuse(
          'measuring/other-parameters',
          `the approval does not cite the ${declared.length} device parameters of the version`,
        )
      const retired = retiredParametersOf(record)
      if (rules.retiresParameters && retiredParameters.toSorted().join() !== retired.toSorted().join())
        return ctx.refuse(
          'measuring/other-parameters',
          `the approval must cite the version's ${retired.length} retired parameters in retiredParameters, as \`etalon measure approve\` does from 0.10.0 on`,
        )

      if (rules.guardsDeviceValues) trackVersion(ctx, record)
      return {
        software,
        version,
        status: isApproved ? 'approved' : 'proposed',
        approvals: approvals.length,
        approvalsNeeded: ctx.parameters.endorsements,
      }
    },
  })

/** Returns a pending version. Refuses the call unless the caller can still approve it, and cites its hashes. */
function approvableVersion(
  ctx: MethodContext<(typeof REFUSALS)[number], never>,
  { software, version, codeHash, parametersHash: hash }: Static<typeof ApprovalArguments>,
): SoftwareRecord {
  const { organization } = ctx.caller
  const record = softwareVersions.need(ctx, [software, version], 'measuring/unknown-version')
  if (record.withdrawn !== null) return ctx.refuse('measuring/withdrawn', record.withdrawn.reason)
  const voted = record.approvals.some((approval) => approval.organization === organization)
  if (record.approved !== null || voted || record.approvals.length >= APPROVALS_MAX) {
    return ctx.refuse('measuring/already-approved', `${software} ${version} has ${record.approvals.length} approvals`)
  }
  if (record.organization === organization) {
    return ctx.refuse('measuring/own-proposal', `${organization} proposed ${software} ${version}`)
  }
  if (record.codeHash !== codeHash) {
    return ctx.refuse('measuring/other-code', `the code of ${software} ${version} has the hash ${record.codeHash}`)
  }
  if (record.parametersHash !== hash) {
    return ctx.refuse(
      'measuring/other-parameters',
      `the parameters of ${software} ${version} have the hash ${record.parametersHash}`,
    )
  }
  const old = record.supersedes === null ? undefined : softwareVersions.get(ctx.state, [software, record.supersedes])
  if (old !== undefined && old.supersededBy !== null) {
    return ctx.refuse('measuring/already-superseded', `${old.supersededBy.version} supersedes ${old.version}`)
  }
  return record
}
