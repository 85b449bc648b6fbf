import { EtalonError } from '../../base/errors.ts'
import type { CodeRun, DebugOptions } from '../../contracts/debug/observer.ts'
import { runAlgorithm } from '../../contracts/debug/run-algorithm.ts'
import type { TestCaller } from '../../contracts/debug/test-genesis.ts'
import type { Json } from '../../contracts/engine/contract.ts'
import { parseObject } from '../../contracts/measuring/model.ts'
import { SandboxFault } from '../../contracts/sandbox/faults.ts'
import { TestNetwork, type TestReceipt } from '../../contracts/test-network.ts'
import { DEVELOPMENT_ORGANIZATIONS } from '../../metrology/rules/development-organizations.ts'
import type { Computed } from '../../sealed/contracts/measuring/algorithms/algorithm.ts'
import type { CodeFile } from './proven-code.ts'

/** Runs a code file offline, as a replica would. */

/** A contract call: either a method with its caller, or a query. */
export type TrialCall = { readonly args?: unknown } & (
  | { readonly method: string; readonly caller?: TestCaller }
  | { readonly query: string }
)

/**
 * The outcome of a call, with the fuel, logs and stack of its run. These are absent if it was rejected without running.
 */
export type TrialOutcome = Partial<Pick<CodeRun, 'fuel' | 'logs' | 'stack'>> &
  Pick<CodeRun, 'kind' | 'name'> &
  ({ readonly result: Json; readonly events?: TestReceipt['events'] } | { readonly error: EtalonError })

/** Returns what an algorithm computes, or the error that a measurement would get. */
export function tryAlgorithm(
  file: CodeFile,
  inputs: object,
  parameters: object,
  options: DebugOptions,
): Computed | EtalonError {
  for (const [value, what] of [
    [inputs, 'the raw data'],
    [parameters, 'the parameters'],
  ] as const) {
    const parsed = parseObject(JSON.stringify(value), what)
    if ('problem' in parsed) throw new EtalonError('cli/bad-arguments', parsed.problem)
  }
  try {
    const run = runAlgorithm(file.text, inputs, parameters, options)
    if (!('problem' in run)) return { values: run.values, checks: run.checks, amounts: run.amounts }
    return EtalonError.reported('measuring/bad-input', run.problem, 'Correct the raw data or the parameters.')
  } catch (error) {
    if (!(error instanceof SandboxFault)) throw error
    return EtalonError.reported('runtime/contract-fault', error.message, 'Fix the source and rebuild it.')
  }
}

const isCall = (call: Readonly<Record<string, unknown>> | null): boolean => {
  const known = typeof call?.method === 'string' ? ['method', 'caller', 'args'] : ['query', 'args']
  const isNamed = typeof call?.[known[0] as string] === 'string'
  return (
    isNamed && Object.keys(call ?? {}).every((key) => known.includes(key)) && typeof (call?.caller ?? '') === 'string'
  )
}

/** @throws EtalonError `cli/bad-arguments` */
export function callsIn({ calls }: Readonly<Record<string, unknown>>): readonly TrialCall[] {
  const form = '{"method": NAME, "args": {…}, "caller": ORGANIZATION} or {"query": NAME, "args": {…}}'
  if (!Array.isArray(calls))
    throw new EtalonError('cli/bad-arguments', `a contract takes {"calls": […]}, each as ${form}`)
  const wrong = calls.findIndex((call) => !isCall(call))
  if (wrong >= 0) throw new EtalonError('cli/bad-arguments', `call ${wrong + 1} must be ${form}`)
  return calls
}

/**
 * Deploys a contract on a test network, and makes the calls in order.
 * @throws EtalonError `code/invalid` if its genesis fails
 */
export async function tryContract(
  { text, declaration: { name: contract } }: CodeFile,
  calls: readonly TrialCall[],
  options: DebugOptions,
): Promise<readonly TrialOutcome[]> {
  let last: CodeRun | undefined
  const onRun = (run: CodeRun): void => {
    last = run
    options.onRun?.(run)
  }
  const network = new TestNetwork([text], { ...options, onRun })

  async function answerTo(
    call: TrialCall,
  ): Promise<Pick<TestReceipt, 'result'> & Partial<Pick<TestReceipt, 'events'>>> {
    const { args = {} } = call
    if ('query' in call) return { result: await network.query(contract, call.query, args) }
    const caller = call.caller ?? DEVELOPMENT_ORGANIZATIONS[0]?.id ?? ''
    const { status, code, detail, result, events } = network.submit(caller, contract, call.method, args)
    if (status === 'refused') throw EtalonError.reported(code, detail)
    return { result, events }
  }

  const outcomes: TrialOutcome[] = []
  for (const call of calls) {
    last = undefined
    const answer = await answerTo(call).catch((error: unknown) => {
      if (error instanceof EtalonError) return { error }
      throw error
    })
    const about =
      'query' in call
        ? ({ kind: 'query', name: call.query } as const)
        : ({ kind: 'method', name: call.method } as const)
    const { code: _, ...run } = last ?? ({} as Partial<CodeRun>)
    outcomes.push({ ...run, ...about, ...answer })
  }
  return outcomes
}
