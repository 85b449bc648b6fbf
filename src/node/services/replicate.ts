import { EtalonError } from '../../base/errors.ts'
import { badOption, type CallerOptions } from '../../client/calls/call-options.ts'
import { type CommandLog, codeHashOf } from '../../contracts/index.ts'
import { callerOf } from './log-writer.ts'
import type { ServiceModules } from './modules.ts'
import { Service } from './service.ts'
import { checkDefinition, checkOptions, isInstance } from './service-rules.ts'
import type { LogPosition, ReplicatedService, ReplicateOptions } from './types.ts'

/**
 * Implements `Node.replicate`.
 * @throws EtalonError `client/bad-arguments`, `client/no-identity`, `replica/stopping`
 */
export function replicate<Reply>(
  modules: ServiceModules,
  log: CommandLog,
  options: ReplicateOptions<Reply>,
): ReplicatedService<Reply> {
  checkLog(modules, log)
  const checkpointed = modules.runtime.logs.find((it) => it.name === log.name && it.checkpointEvery !== undefined)
  checkOptions(options, checkpointed)
  if (modules.tip.isClosed) throw new EtalonError('replica/stopping', 'the node has stopped')
  // The functions may be methods of a class.
  const service = new Service(modules, log.name, {
    ...callerOf(isInstance(options) ? callerIn(options) : options),
    after: positionOf(options.after),
    apply: options.apply.bind(options),
    save: checkpointed && options.save?.bind(options),
    load: checkpointed && options.load?.bind(options),
    query: options.query?.bind(options),
    onHalt: options.onHalt?.bind(options),
  })
  return {
    submit: (command, given) => service.submit(command, given),
    sync: (given) => service.sync(given),
    stop: () => service.stop(),
  }
}

function checkLog({ context, runtime }: ServiceModules, log: CommandLog): void {
  checkDefinition(log)
  const hash = codeHashOf(log, context.suite)
  if (runtime.versions.some(({ name, code }) => name === log.name && code === hash)) return
  const remedy = 'Pass the same definition in `contracts`, on every replica.'
  throw new EtalonError('client/bad-arguments', `this node's contracts do not include the log ${log.name}`, { remedy })
}

/** A class may use these names for other things, such as the client of its database. */
const callerIn = ({ client, key }: CallerOptions): CallerOptions => ({
  ...(typeof client === 'string' && { client }),
  ...(key?.organization !== undefined && { key }),
})

/** Validates and copies the option `after`. */
function positionOf(after: LogPosition | null | undefined): LogPosition | undefined {
  if (after === undefined || after === null) return undefined
  const { height, hash } = after
  const expected = 'the `height` and `hash` of the last applied block, or omit `after`'
  if (!Number.isSafeInteger(height) || height < 0) throw badOption('after.height', height, expected)
  if (typeof hash !== 'string' || !/^[0-9a-f]{64}$/.test(hash)) throw badOption('after.hash', hash, expected)
  return { height, hash }
}
