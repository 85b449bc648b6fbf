import { EtalonError } from '../../base/errors.ts'
import { isTooDeep } from '../../base/json-limits.ts'
import { LIMITS } from '../types/index.ts'

/**
 * Returns an error message if the arguments are nested too deeply. It is iterative, so no input can overflow the stack.
 */
export function nestingProblem(args: unknown): string | undefined {
  const seen = new Set<object>()
  const isNew = (value: unknown): value is object => typeof value === 'object' && value !== null && !seen.has(value)
  let levels = 0
  for (let level = [args].filter(isNew); level.length > 0; levels++) {
    for (const value of level) seen.add(value)
    level = level.flatMap((value) => Object.values(value).filter(isNew))
  }
  if (levels <= LIMITS.argsDepthMax) return undefined
  return `the arguments have ${levels} levels, and the limit is ${LIMITS.argsDepthMax}; flatten the value, or pass it as a string`
}

/**
 * Returns the arguments of a call or query as JSON.
 * @throws EtalonError `client/bad-arguments` if they are circular, or too deep to serialize
 */
export function argumentsText(args: unknown): string {
  if (!isTooDeep(args)) return JSON.stringify(args)
  const problem = nestingProblem(args) ?? 'the arguments are circular, or nested too deeply'
  throw new EtalonError('client/bad-arguments', problem, { remedy: 'Use fewer levels of lists and objects.' })
}
