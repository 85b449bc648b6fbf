import {
  isRevocation,
  isSameTerm,
  kindsAt,
  type LicenceRecord,
  type LicenceTerm,
} from '../../../metrology/rules/pki/licences.ts'
import { authorityOf, registerId } from '../../../metrology/rules/pki/register.ts'
import { Count, Limit, Name, Time } from '../../engine/argument-types.ts'
import { defineMethod, defineQuery, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { organizations } from '../../identity/model.ts'
import { InstrumentType, Reason } from '../arguments.ts'
import { Repairer } from './arguments.ts'
import { licences } from './records.ts'

/** Repairers' licences. A repairer is known by its issuer's prefix and its mark, and need not be a member. */

/**
 * Maximum number of terms in a repairer's licence. A revocation still finds room.
 * @limit terms. Beyond the limit: `pki/licence-full`
 */
export const LICENCE_TERMS_MAX = 32
/**
 * Maximum number of instrument types in one term of a licence.
 * @limit types. Beyond the limit: `runtime/invalid-arguments`
 */
export const LICENCE_KINDS_MAX = 16

const OF_ISSUER = { roles: ['surveillance', 'nmi'], signed: true } as const
const REFUSALS = ['pki/not-issuer', 'pki/own-licence', 'pki/already-recorded'] as const

/** Refuses the call unless the caller issued the licence or is an NMI, and has never held it. */
function demandIssuer(ctx: MethodContext<(typeof REFUSALS)[number]>, { repairer, issuer, terms }: LicenceRecord): void {
  const { organization, roles } = ctx.caller
  if (organization !== issuer && !roles.includes('nmi')) ctx.refuse('pki/not-issuer', `${issuer} issued ${repairer}`)
  if (terms.some((it) => it.organization === organization))
    ctx.refuse('pki/own-licence', `${organization} is the repairer ${repairer}`)
}

type Grant = Omit<LicenceTerm, 'by' | 'height' | 'timeMs'>

function addTerm(ctx: MethodContext<never, never>, licence: LicenceRecord, grant: Grant) {
  const { organization: by } = ctx.caller
  const after = { ...licence, terms: [...licence.terms, { ...grant, by, height: ctx.height, timeMs: ctx.timeMs }] }
  licences.set(ctx.state, licence.repairer, after)
  const { repairer, sinceMs, untilMs } = { ...licence, ...grant }
  return { repairer, sinceMs, untilMs, kindsNow: kindsAt(after, ctx.timeMs) }
}

export const license = defineMethod({
  summary:
    'Licenses a repairer, such as `office::R-17`, for some instrument types. For each type, the term that starts last applies. Only `organization` may report the repairs itself.',
  args: object({
    repairer: Repairer,
    kinds: Type.Array(InstrumentType, { minItems: 1, maxItems: LICENCE_KINDS_MAX }),
    sinceMs: Type.Optional(Time),
    untilMs: Time,
    organization: Type.Optional(Name),
    verifyWithinMs: Type.Optional(Count),
    reason: Type.Optional(Reason),
  }),
  ...OF_ISSUER,
  events: ['pki/licensed'],
  refusals: [...REFUSALS, 'pki/bad-period', 'pki/unknown-organization', 'pki/licence-full'],
  handler(ctx, { repairer, sinceMs = ctx.timeMs, untilMs, organization = null, verifyWithinMs = null, ...given }) {
    const { organization: caller, member: by } = ctx.caller
    const known = licences.get(ctx.state, repairer)
    if (known === undefined && authorityOf(repairer) !== caller)
      return ctx.refuse('pki/not-issuer', `a new licence must start with ${registerId(caller, '')}`)
    const licence = known ?? { repairer, issuer: caller, terms: [] }
    demandIssuer(ctx, licence)
    if (organization === caller) return ctx.refuse('pki/own-licence', `${caller} cannot license itself`)
    if (organization !== null && !organizations.has(ctx.other('identity'), organization))
      return ctx.refuse('pki/unknown-organization', `${organization} is not an organization of the network`)
    if (untilMs <= sinceMs) return ctx.refuse('pki/bad-period', `the licence begins at ${sinceMs}`)
    const terms = { kinds: [...new Set(given.kinds)], sinceMs, untilMs, verifyWithinMs, reason: given.reason ?? '' }
    const grant = { ...terms, organization }
    const last = licence.terms.findLast((it) => it.sinceMs === sinceMs || isRevocation(it))
    if (last !== undefined && isSameTerm(grant, last))
      return ctx.refuse('pki/already-recorded', `${repairer} has this term`)
    if (licence.terms.length >= LICENCE_TERMS_MAX)
      return ctx.refuse('pki/licence-full', `${repairer} has ${licence.terms.length} terms`)
    ctx.emit('pki/licensed', { repairer, organization: caller, by, ...terms, licensee: organization })
    return addTerm(ctx, licence, grant)
  },
})

export const revokeLicence = defineMethod({
  summary: "Ends all terms of a repairer's licence, as of the block or another time. Recorded repairs still count.",
  args: object({ repairer: Repairer, sinceMs: Type.Optional(Time), reason: Reason }),
  ...OF_ISSUER,
  events: ['pki/licence-revoked'],
  refusals: [...REFUSALS, 'pki/unknown-licence'],
  handler(ctx, { repairer, sinceMs = ctx.timeMs, reason }) {
    const { organization, member: by } = ctx.caller
    const licence = licences.need(ctx, repairer, 'pki/unknown-licence')
    demandIssuer(ctx, licence)
    const last = licence.terms.at(-1)
    const isRevoked = last !== undefined && isRevocation(last)
    if (isRevoked && last.sinceMs <= sinceMs)
      return ctx.refuse('pki/already-recorded', `${repairer} ended at ${last.sinceMs}`)
    ctx.emit('pki/licence-revoked', { repairer, organization, by, sinceMs, reason })
    // An earlier revocation replaces the last one, so revocations cannot fill the record.
    const terms = isRevoked ? licence.terms.slice(0, -1) : licence.terms
    return addTerm(
      ctx,
      { ...licence, terms },
      { kinds: [], sinceMs, untilMs: sinceMs, organization: null, verifyWithinMs: null, reason },
    )
  },
})

export const licenceQuery = defineQuery({
  summary: "A repairer's licence with all its terms.",
  args: object({ repairer: Repairer }),
  refusals: ['pki/unknown-licence'],
  handler: (ctx, { repairer }) => licences.need(ctx, repairer, 'pki/unknown-licence'),
})

export const licenceList = defineQuery({
  summary: 'Repairers sorted by id, with the instrument types that they may repair at `timeMs`.',
  args: object({ timeMs: Time, limit: Type.Optional(Limit), after: Type.Optional(Repairer) }),
  refusals: [],
  hasLongAnswers: true,
  async handler(ctx, { timeMs, ...page }) {
    return (await licences.list(ctx, page)).map((it) => ({
      repairer: it.repairer,
      issuer: it.issuer,
      kinds: kindsAt(it, timeMs),
    }))
  },
})
