import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { operatesSince } from '../../../metrology/rules/pki/legal-life.ts'
import type { Role } from '../../../protocol/types/index.ts'
import type { MethodContext } from '../../engine/contract.ts'

/** Who may change an instrument. */

export const AUTHORITIES: readonly Role[] = ['nmi', 'notified-body', 'surveillance']

export const isAuthority = ({ roles }: MethodContext['caller']): boolean => roles.some((it) => AUTHORITIES.includes(it))

/** The authorities that may verify any instrument that their organization has not registered. */
export const VERIFIERS: readonly Role[] = ['nmi', 'notified-body']

export const isParty = ({ organization, operator }: InstrumentRecord, caller: string): boolean =>
  caller === organization || caller === operator

export function demandOperator(
  ctx: MethodContext<'pki/other-operator'>,
  { instrument, operator }: InstrumentRecord,
): void {
  if (operator !== ctx.caller.organization) ctx.refuse('pki/other-operator', `${operator} operates ${instrument}`)
}

export function demandRegistrar(ctx: MethodContext<'pki/not-registrar'>, instrument: string, registrar: string): void {
  const { organization, roles } = ctx.caller
  if (organization !== registrar && !roles.includes('nmi'))
    ctx.refuse('pki/not-registrar', `${instrument} is in the register of ${registrar}`)
}

export function demandNotProposer(ctx: MethodContext<'pki/own-proposal'>, record: InstrumentRecord): void {
  const { instrument, organization } = record
  if (organization === ctx.caller.organization)
    ctx.refuse('pki/own-proposal', `${organization} registered ${instrument}`)
}

/** Refuses the call if the caller's organization made the instrument, or has ever operated it. */
export function demandIndependent(ctx: MethodContext<'pki/own-instrument', never>, record: InstrumentRecord): void {
  const { organization } = ctx.caller
  if (record.organization === organization || operatesSince(record, organization, 0))
    ctx.refuse('pki/own-instrument', `${organization} made, operates or has operated ${record.instrument}`)
}

/**
 * Refuses a call by market surveillance on an instrument that its organization registered, operates or has ever
 * operated. Former operators count, because an operator could otherwise transfer an instrument, verify it, and take it
 * back. An organization that is also one of the `VERIFIERS` is not restricted.
 */
export function restrictSurveillance(ctx: MethodContext<'pki/own-instrument'>, record: InstrumentRecord): void {
  const { organization, roles } = ctx.caller
  if (roles.some((role) => VERIFIERS.includes(role))) return
  if (record.organization === organization)
    ctx.refuse('pki/own-instrument', `${organization} registered ${record.instrument}`)
  if (operatesSince(record, organization, 0))
    ctx.refuse('pki/own-instrument', `${organization} operates or has operated ${record.instrument}`)
}
