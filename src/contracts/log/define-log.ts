import { assert } from '../../base/assert.ts'
import { ATTEST_METHOD, LOG_METHOD } from '../../protocol/codec/commands.ts'
import type { Contract, Method } from '../engine/contract.ts'
import { assertFields } from '../engine/define-contract.ts'
import { object } from '../engine/type.ts'
import { checkpointing } from './attest.ts'

/** The options of {@link defineLog}. Only `name` is required. */
export interface LogOutline extends Pick<Contract, 'name' | 'byVotes'>, Partial<Pick<Method, 'roles'>> {
  /**
   * Default: `1.0.0`. A change to the roles or to `checkpointEvery`, to the behaviour of a service's `apply`, or to the
   * format of its `save` needs a new version, which a vote puts in force.
   */
  readonly version?: string
  /**
   * The number of blocks after which each service saves its state, and its replica attests the hash. Without it, the
   * log has no checkpoints.
   */
  readonly checkpointEvery?: number
}

/** A contract that orders opaque commands. Its only state is its checkpoints. Create one with {@link defineLog}. */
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
  const { name, version = '1.0.0', roles = 'any', byVotes, checkpointEvery } = outline
  assertFields(outline, 'name version roles byVotes checkpointEvery', name)
  assert(
    checkpointEvery === undefined || (Number.isSafeInteger(checkpointEvery) && checkpointEvery > 0),
    `${name}: expected a positive number of blocks in checkpointEvery, got ${checkpointEvery}`,
  )
  assert(roles === 'any' || Array.isArray(roles), `${name}: expected a list of roles, got ${roles}`)
  // The code hash covers this declaration, apart from the summaries. Any change would split existing networks.
  const append: Method<never, null> = {
    summary:
      'Appends commands. They are packed as bytes instead of JSON, so submit them with `node.replicate` or `client.log`.',
    args: object({}) as Method<never>['args'],
    takesCommands: true,
    roles,
    events: [],
    refusals: [],
    handler: () => null,
  }
  const log: CommandLog = {
    name,
    version,
    summary: `The log of commands ${name}.`,
    ...(byVotes === undefined ? {} : { byVotes }),
    reads: [],
    events: {},
    refusals: {},
    methods: { [LOG_METHOD]: append },
    queries: {},
  }
  if (checkpointEvery === undefined) return log
  const { attest, ...declared } = checkpointing(name, checkpointEvery)
  const methods = { ...log.methods, [ATTEST_METHOD]: attest }
  return { ...log, ...declared, methods }
}
