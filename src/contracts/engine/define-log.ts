import { assert } from '../../base/assert.js'
import { LOG_METHOD } from '../../protocol/codec/commands.js'
import type { Contract, Method } from './contract.js'
import { assertFields } from './define-contract.js'
import { object } from './type.js'

/** The options of {@link defineLog}. Only `name` is required. */
export interface LogOutline extends Pick<Contract, 'name' | 'byVotes'>, Partial<Pick<Method, 'roles'>> {}

/** A contract that orders opaque commands and keeps no state. Create one with {@link defineLog}. */
export interface CommandLog extends Contract {
  readonly methods: { readonly append: Method<never, null> }
}

/**
 * Defines a log of commands, which `node.replicate` applies to a program's own state. List it among the network's
 * contracts. By default, any member can submit commands.
 * @throws AssertionFailed for an unknown field
 * @example
 * const orders = defineLog({ name: 'orders', roles: ['utility'] })
 */
export function defineLog(outline: LogOutline): CommandLog {
  assert(typeof outline?.name === 'string', 'a log needs a name')
  const { name, roles = 'any', byVotes } = outline
  assertFields(outline, 'name roles byVotes', name)
  assert(roles === 'any' || Array.isArray(roles), `${name}: expected a list of roles, got ${roles}`)
  // The code hash covers this declaration, apart from the summaries. Any change would split existing networks.
  const append: Method<never, null> = {
    summary: 'Appends commands. They are packed as bytes instead of JSON, so submit them with `node.replicate`.',
    args: object({}) as Method<never>['args'],
    takesCommands: true,
    roles,
    events: [],
    refusals: [],
    handler: () => null,
  }
  return {
    name,
    version: '1.0.0',
    summary: `The log of commands ${name}.`,
    ...(byVotes === undefined ? {} : { byVotes }),
    reads: [],
    events: {},
    refusals: {},
    methods: { [LOG_METHOD]: append },
    queries: {},
  }
}

/** Returns whether a contract is a log and nothing more, so that it runs none of its author's code. */
export function isLog({ methods, queries, genesis }: Contract): boolean {
  const calls = Object.keys(methods).length + Object.keys(queries).length
  return methods[LOG_METHOD]?.takesCommands === true && calls === 1 && genesis === undefined
}
