import { countCommands } from '../../protocol/codec/commands.ts'
import type { Transaction } from '../../protocol/types/index.ts'
import { parseArguments } from './arguments.ts'
import type { RuntimeRefusal } from './callers.ts'
import type { Caller, Method, Query } from './contract.ts'
import type { Entry, Registered } from './registry.ts'
import { explain, shown } from './schema.ts'
import type { PreparedCall } from './task.ts'

/**
 * The checks that a call must pass before its handler runs. Their messages end up in receipts, so they must not change.
 */

export type Prepared = RuntimeRefusal | PreparedCall

/** Performs all checks that do not need the state. */
export function examine(
  { contract, method, args, authentication }: Transaction,
  registered: Registered | undefined,
): Prepared {
  if (registered === undefined) return unknown('contract', contract)
  const entry = registered.methods.get(method)
  if (entry === undefined) return unknown('method', `${contract}/${method}`)
  if (entry.definition.signed === true && authentication.mode !== 'signed') {
    return {
      code: 'runtime/signature-required',
      detail: `${contract}/${method} requires a signature by a member's own key`,
    }
  }
  if (entry.definition.takesCommands === true) {
    if (countCommands(args) === undefined) return invalidArguments(`${contract} is a log, and takes packed commands`)
    return { entry, args: null, ranAhead: undefined, readAhead: undefined }
  }
  const parsed = parseArguments(args)
  if ('problem' in parsed) return invalidArguments(parsed.problem)
  if (!entry.fits(parsed.value)) return unfit(entry, parsed.value)
  return { entry, args: parsed.value, ranAhead: undefined, readAhead: undefined }
}

/** Returns the refusal for an organization that has none of a method's roles. */
export function lackedRole(
  { roles }: Method,
  caller: Pick<Caller, 'organization' | 'roles'>,
): RuntimeRefusal | undefined {
  if (roles === 'any' || roles.some((role) => caller.roles.includes(role))) return undefined
  return { code: 'identity/not-authorized', detail: `${caller.organization} has none of the roles ${roles.join(', ')}` }
}

/** Checks the caller's roles and kind. Returns the caller if it may call the method, and otherwise the refusal. */
export function authorized(method: Method, caller: Caller | RuntimeRefusal): Caller | RuntimeRefusal {
  if ('code' in caller) return caller
  const refusal = lackedRole(method, caller)
  if (refusal !== undefined) return refusal
  const { kinds } = method
  if (kinds !== undefined && !kinds.includes(caller.kind)) {
    return {
      code: 'identity/not-authorized',
      detail: `expected a member of the kind ${kinds.join(' or ')}, got ${caller.kind}`,
    }
  }
  return caller
}

export function unknown(what: 'contract' | 'method' | 'query', name: string): RuntimeRefusal {
  return { code: `runtime/unknown-${what}`, detail: `unknown ${what} ${shown(name)}` }
}

export function unfit({ definition }: Entry<Method | Query>, value: unknown): RuntimeRefusal {
  return invalidArguments(explain(definition.args, value) ?? 'the arguments do not match the schema')
}

export const invalidArguments = (detail: string): RuntimeRefusal => ({ code: 'runtime/invalid-arguments', detail })
