import { badOption } from '../../client/calls/call-options.ts'
import type { LogVersion } from '../../contracts/engine/interface.ts'
import { isLog } from '../../contracts/engine/is-log.ts'
import type { CommandLog } from '../../contracts/index.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { ReplicateOptions } from './types.ts'

/** What a node and `TestService` both require of a program's service. */

const OPTIONS: readonly string[] = ['after', 'apply', 'save', 'load', 'query', 'onHalt', 'client', 'key']

/** Returns whether the options are an instance of the program's class, whose other members are its own business. */
export const isInstance = (options: object): boolean =>
  ![Object.prototype, null].includes(Object.getPrototypeOf(options))

/** @throws EtalonError `client/bad-arguments` */
export function checkDefinition(log: CommandLog): void {
  if (log?.methods === undefined || log.queries === undefined || !isLog(log))
    throw badOption('log', log?.name ?? log, 'the result of `defineLog`')
}

/**
 * @param checkpointed a version of the log that has checkpoints, if any
 * @throws EtalonError `client/bad-arguments`
 */
export function checkOptions<Reply>(
  options: ReplicateOptions<Reply>,
  checkpointed: Pick<LogVersion, 'name' | 'version'> | undefined,
): void {
  if (typeof options?.apply !== 'function')
    throw badOption('apply', options?.apply, 'a function that returns one reply per command')
  // A misspelt `after` would apply the whole log again.
  const unknown = isInstance(options) ? undefined : Object.keys(options).find((name) => !OPTIONS.includes(name))
  if (unknown !== undefined) throw badOption('option', unknown, `only ${OPTIONS.join(', ')}`)
  for (const name of ['save', 'load', 'query', 'onHalt'] as const) {
    if (options[name] !== undefined && typeof options[name] !== 'function')
      throw badOption(name, options[name], 'a function')
  }
  const missing = (['save', 'load'] as const).find((name) => options[name] === undefined)
  if (checkpointed !== undefined && missing !== undefined)
    throw badOption(
      missing,
      undefined,
      `a function, because ${checkpointed.name} ${checkpointed.version} has checkpoints`,
    )
}

const isPromise = (reply: unknown): reply is PromiseLike<unknown> =>
  typeof (reply as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function'

/** Returns why the result of `apply` for `count` commands must halt the service, or `undefined` if it is valid. */
export function repliesProblem(replies: unknown, count: number, height: Height): string | undefined {
  if (!Array.isArray(replies) || replies.length !== count) {
    const returned = Array.isArray(replies) ? `${replies.length} replies` : 'no array of replies'
    return `\`apply\` returned ${returned} for the ${count} commands of block ${height}`
  }
  if (!replies.some(isPromise)) return undefined
  // Nobody else awaits them, so a rejection would end the process.
  for (const reply of replies) if (isPromise(reply)) reply.then(undefined, () => undefined)
  const advice = 'Await each command before the next, and return the values'
  return `\`apply\` returned a promise as a reply in block ${height}, so commands could overlap. ${advice}`
}
