import { Hash, HeightArgument, Name } from '../../engine/argument-types.ts'
import { defineMethod, type Json, type MethodContext, type MutableStateView } from '../../engine/contract.ts'
import { parametersHash } from '../../engine/settings.ts'
import { object, type Static, Type } from '../../engine/type.ts'
import { ALGORITHMS } from '../algorithms/built-in.ts'
import { APPROVALS_MAX, makers, type SoftwareRecord, softwareVersions } from '../records.ts'
import { Parameters } from '../schemas.ts'

/**
 * A software version. Its numbers imply no order: only a proposal's `supersedes` argument says which version follows
 * which.
 */
export const Version = Type.String({ minLength: 5, maxLength: 14, pattern: '^\\d{1,4}\\.\\d{1,4}\\.\\d{1,4}$' })
const Reason = Type.String({ minLength: 1, maxLength: 256 })

/** Marks the replaced version as superseded, from the first height at which the newly approved version can be used. */
function supersede(
  state: MutableStateView,
  { software, version, supersedes, allowedFrom }: SoftwareRecord,
  height: number,
): void {
  if (supersedes === null) return
  const old = softwareVersions.get(state, [software, supersedes])
  if (old === undefined) return
  const fromHeight = Math.max(allowedFrom, height)
  softwareVersions.set(state, [software, supersedes], { ...old, supersededBy: { version, fromHeight } })
}

/**
 * The arguments that all proposal methods share: the certificate, the first allowed height and the replaced version.
 */
export const TERMS = {
  certificate: Type.String({ minLength: 1, maxLength: 128 }),
  certificateHash: Type.Optional(Hash),
  allowedFrom: Type.Optional(HeightArgument),
  supersedes: Type.Optional(Version),
}
const Proposal = object({
  software: Name,
  version: Version,
  algorithm: Name,
  codeHash: Hash,
  parameters: Parameters,
  ...TERMS,
})

export const PROPOSAL_REFUSALS = [
  'measuring/version-exists',
  'measuring/not-maker',
  'measuring/unknown-version',
  'measuring/already-superseded',
] as const

/** Records a proposed version. The caller must already have validated its algorithm and parameters. */
export function addVersion(
  ctx: MethodContext<(typeof PROPOSAL_REFUSALS)[number], 'measuring/proposed' | 'measuring/approved'>,
  args: Static<typeof Proposal>,
) {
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
  const { parametersHash: hash } = record
  ctx.emit('measuring/proposed', {
    software,
    version,
    algorithm,
    codeHash,
    parametersHash: hash,
    certificate,
    organization,
  })
  if (record.approved !== null) {
    ctx.emit('measuring/approved', { software, version, codeHash, parametersHash: hash })
    supersede(ctx.state, record, ctx.height)
  }
  return {
    software,
    version,
    parametersHash: hash,
    status: record.approved === null ? ('proposed' as const) : ('approved' as const),
    approvalsNeeded: ctx.parameters.endorsements,
  }
}

export const propose = defineMethod({
  summary: 'Proposes a version of legally relevant software: a built-in algorithm and its parameters.',
  args: Proposal,
  roles: ['manufacturer'],
  signed: true,
  events: ['measuring/proposed', 'measuring/approved'],
  refusals: ['measuring/unknown-algorithm', 'measuring/other-code', 'measuring/bad-parameters', ...PROPOSAL_REFUSALS],
  handler(ctx, args) {
    const { algorithm, codeHash, parameters } = args
    const shipped = ALGORITHMS.get(algorithm)
    if (shipped === undefined) {
      return ctx.refuse('measuring/unknown-algorithm', `expected one of ${[...ALGORITHMS.keys()].join(', ')}`)
    }
    if (shipped.codeHash !== codeHash) {
      return ctx.refuse('measuring/other-code', `the code of ${algorithm} has the hash ${shipped.codeHash}`)
    }
    const problem = shipped.parametersProblem(parameters)
    if (problem !== undefined) return ctx.refuse('measuring/bad-parameters', problem)
    return addVersion(ctx, args)
  },
})

export const approve = defineMethod({
  summary: "Approves a version on behalf of the caller's organization, citing the hashes it examined.",
  args: object({ software: Name, version: Version, codeHash: Hash, parametersHash: Hash }),
  roles: ['notified-body', 'nmi'],
  signed: true,
  events: ['measuring/vote', 'measuring/approved'],
  refusals: [
    'measuring/unknown-version',
    'measuring/withdrawn',
    'measuring/already-approved',
    'measuring/own-proposal',
    'measuring/other-code',
    'measuring/other-parameters',
    'measuring/already-superseded',
  ],
  handler(ctx, { software, version, codeHash, parametersHash: hash }) {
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
    const now = { height: ctx.height, timeMs: ctx.timeMs }
    const approvals = [...record.approvals, { organization, ...now }]
    const approved = approvals.length >= ctx.parameters.endorsements ? now : null
    softwareVersions.set(ctx.state, [software, version], { ...record, approvals, approved })
    ctx.emit('measuring/vote', { software, version, organization, by: ctx.caller.member })
    if (approved !== null) {
      ctx.emit('measuring/approved', { software, version, codeHash, parametersHash: hash })
      supersede(ctx.state, record, ctx.height)
    }
    return {
      software,
      version,
      status: approved === null ? 'proposed' : 'approved',
      approvals: approvals.length,
      approvalsNeeded: ctx.parameters.endorsements,
    }
  },
})

export const withdraw = defineMethod({
  summary: 'Withdraws a version. It cannot be used for new measurements, but its results stay reproducible.',
  args: object({ software: Name, version: Version, reason: Reason }),
  roles: ['notified-body', 'nmi'],
  signed: true,
  events: ['measuring/withdrawn'],
  refusals: ['measuring/unknown-version', 'measuring/withdrawn'],
  handler(ctx, { software, version, reason }) {
    const { organization } = ctx.caller
    const record = softwareVersions.need(ctx, [software, version], 'measuring/unknown-version')
    if (record.withdrawn !== null) return ctx.refuse('measuring/withdrawn', record.withdrawn.reason)
    const withdrawn = { organization, reason, height: ctx.height, timeMs: ctx.timeMs }
    softwareVersions.set(ctx.state, [software, version], { ...record, withdrawn })
    ctx.emit('measuring/withdrawn', { software, version, organization, reason, by: ctx.caller.member })
    return { software, version, status: 'withdrawn' }
  },
})
