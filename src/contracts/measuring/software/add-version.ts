import { Hash, HeightArgument } from '../../engine/argument-types.ts'
import type { Json, MethodContext } from '../../engine/contract.ts'
import { parametersHash } from '../../engine/settings.ts'
import { type ObjectOf, Type } from '../../engine/type.ts'
import { fieldsIf } from '../../engine/version-table.ts'
import { Version } from '../arguments.ts'
import { deviceParametersOf, type RetiringRecord } from '../calibration/records.ts'
import type { Rules } from '../versions.ts'
import { makers, type SoftwareRecord, softwareVersions } from './records.ts'

/** The steps that all proposals share. */

/** The certificate, the first allowed height and the replaced version. */
export const TERMS = {
  certificate: Type.String({ minLength: 1, maxLength: 128 }),
  certificateHash: Type.Optional(Hash),
  allowedFrom: Type.Optional(HeightArgument),
  supersedes: Type.Optional(Version),
}

export const PROPOSAL_REFUSALS = [
  'measuring/version-exists',
  'measuring/not-maker',
  'measuring/unknown-version',
  'measuring/already-superseded',
] as const

type Proposal = ObjectOf<typeof TERMS> &
  Pick<SoftwareRecord, 'software' | 'version' | 'algorithm' | 'codeHash' | 'parameters'>

/** Records a proposed version. The caller must already have validated its algorithm and parameters. */
export function addVersion(
  ctx: MethodContext<(typeof PROPOSAL_REFUSALS)[number], 'measuring/proposed' | 'measuring/approved'>,
  args: Proposal,
): SoftwareRecord {
  const { software, version, algorithm, codeHash, parameters, certificate, supersedes } = args
  const { organization } = ctx.caller
  const maker = makers.get(ctx.state, software)
  if (maker !== undefined && maker !== organization) {
    return ctx.refuse('measuring/not-maker', `${maker} proposed the first version of ${software}`)
  }
  softwareVersions.needFree(ctx, [software, version], 'measuring/version-exists')
  if (supersedes !== undefined) {
    const old = softwareVersions.need(ctx, [software, supersedes], 'measuring/unknown-version')
    if (old.supersededBy !== null) {
      return ctx.refuse('measuring/already-superseded', `${old.supersededBy.version} supersedes ${supersedes}`)
    }
  }
  const now = { height: ctx.height, timeMs: ctx.timeMs }
  const record: SoftwareRecord = {
    software,
    version,
    algorithm,
    codeHash,
    parameters,
    parametersHash: parametersHash(ctx.crypto, parameters as Json),
    certificate,
    certificateHash: args.certificateHash ?? null,
    organization,
    allowedFrom: args.allowedFrom ?? 0,
    supersedes: supersedes ?? null,
    proposed: now,
    approvals: [],
    approved: ctx.parameters.endorsements <= 0 ? now : null,
    supersededBy: null,
    withdrawn: null,
  }
  softwareVersions.set(ctx.state, [software, version], record)
  if (maker === undefined) makers.set(ctx.state, software, organization)
  const hashes = { codeHash, parametersHash: record.parametersHash }
  ctx.emit('measuring/proposed', { software, version, algorithm, ...hashes, certificate, organization })
  if (record.approved !== null) completeApproval(ctx, record)
  return record
}

/** Announces an approved version. It supersedes the one it replaces from the first height at which it can be used. */
export function completeApproval(ctx: MethodContext<never, 'measuring/approved'>, record: SoftwareRecord): void {
  const { software, version, codeHash, supersedes } = record
  ctx.emit('measuring/approved', { software, version, codeHash, parametersHash: record.parametersHash })
  if (supersedes === null) return
  const old = softwareVersions.get(ctx.state, [software, supersedes])
  if (old === undefined) return
  const fromHeight = Math.max(record.allowedFrom, ctx.height)
  softwareVersions.set(ctx.state, [software, supersedes], { ...old, supersededBy: { version, fromHeight } })
}

/** Records the device parameters whose stored values a new version may ignore. */
export function retireParameters(
  ctx: MethodContext<'measuring/bad-parameters', never>,
  proposed: SoftwareRecord,
  retiredParameters: readonly string[] | undefined,
): void {
  if (retiredParameters === undefined) return
  const names = [...deviceParametersOf(proposed).map(({ name }) => name), ...retiredParameters]
  const repeated = names.find((name, at) => names.indexOf(name) < at)
  if (repeated !== undefined)
    ctx.refuse('measuring/bad-parameters', `${repeated} is retired twice, or both declared and retired`)
  const record: RetiringRecord = { ...proposed, retiredParameters }
  softwareVersions.set(ctx.state, [record.software, record.version], record)
}

/**
 * Returns the result of a proposal. It repeats what the version declares, because the exported SQL tables are built
 * from receipts and cannot read the state.
 */
export function proposalResult(
  ctx: MethodContext<never, never>,
  rules: Rules,
  record: SoftwareRecord,
  retiredParameters: readonly string[] = [],
) {
  return {
    software: record.software,
    version: record.version,
    parametersHash: record.parametersHash,
    status: record.approved === null ? ('proposed' as const) : ('approved' as const),
    approvalsNeeded: ctx.parameters.endorsements,
    ...fieldsIf(rules.retiresParameters, { retiredParameters }),
  }
}
