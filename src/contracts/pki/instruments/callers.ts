import { assert } from '../../../base/assert.ts'
import { operatesSince } from '../../../metrology/rules/pki/legal-life.ts'
import type { Json, Method } from '../../engine/contract.ts'
import { loadInstrument } from '../keys/new-key.ts'

/**
 * Opens a method to market surveillance, except for instruments that the caller's organization registered, operates or
 * has ever operated. Former operators count, because an operator could otherwise transfer an instrument, verify it, and
 * take it back. Organizations that have one of the method's original roles are not restricted.
 */
export function openToSurveillance<A, J extends Json, R extends string>(
  method: Method<A, J, R>,
): Method<A, J, R | 'pki/own-instrument'> {
  const { roles } = method
  assert(roles !== 'any', 'the method must be limited to some roles')
  return {
    ...method,
    roles: [...roles, 'surveillance'],
    refusals: [...new Set([...method.refusals, 'pki/own-instrument'])],
    handler(ctx, args: { readonly instrument: string }) {
      if (!ctx.caller.roles.some((role) => roles.includes(role))) {
        const { organization } = ctx.caller
        const record = loadInstrument(ctx, args.instrument)
        if (record.organization === organization)
          return ctx.refuse('pki/own-instrument', `${organization} registered ${args.instrument}`)
        if (operatesSince(record, organization, 0))
          return ctx.refuse('pki/own-instrument', `${organization} operates or has operated ${args.instrument}`)
      }
      return method.handler(ctx, args as never)
    },
  }
}
