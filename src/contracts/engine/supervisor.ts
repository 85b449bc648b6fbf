import { runForeign } from '../../base/foreign-code.ts'
import { runMuted } from '../../base/surroundings/run.ts'
import { isSameJson } from '../../protocol/codec/same-json.ts'
import type { Contract, Method, Query } from './contract.ts'
import { DeterminismCheck, OUTSIDE_THE_LEDGER } from './determinism.ts'
import type { RuntimeOptions } from './interface.ts'
import { isLog } from './is-log.ts'
import { asyncMethods, MUST_NOT_BE_ASYNC } from './promises.ts'
import { type Entry, type RunCode, runDirectly } from './registry.ts'
import type { Outcome } from './run-call.ts'
import type { QueryOutcome } from './run-query.ts'
import type { PreparedCall } from './task.ts'

/** Protects the runtime from mistakes in trusted modules, and reports those mistakes to their authors. */
export class Supervisor {
  readonly #options: RuntimeOptions
  readonly #foreign: ReadonlySet<Contract>
  readonly #check: DeterminismCheck | undefined
  readonly #warned = new Set<string>()

  constructor(options: RuntimeOptions, builtIn: readonly Contract[]) {
    this.#options = options
    this.#foreign = new Set(options.contracts.filter((contract) => !builtIn.includes(contract) && !isLog(contract)))
    this.#check = options.checkContracts === true ? new DeterminismCheck() : undefined
  }

  /**
   * Warns about methods that are declared `async`. The contract is not rejected, because an existing ledger may depend
   * on its other methods.
   */
  warnOfAsyncMethods(): void {
    for (const contract of this.#foreign) {
      for (const name of asyncMethods(contract))
        this.warn({ contract, name }, `the method is async, so its calls fail. ${MUST_NOT_BE_ASYNC}`)
    }
  }

  warn({ contract, name: method }: Pick<Entry<Method>, 'contract' | 'name'>, problem: string): void {
    const place = `${contract.name}/${method}`
    if (!this.#foreign.has(contract) || this.#warned.has(place)) return
    this.#warned.add(place)
    this.#options.onWarning?.({ contract: contract.name, method, problem })
  }

  runnerOf(contract: Contract, name: string): RunCode {
    if (!this.#foreign.has(contract)) return runDirectly
    return (code) => runForeign(code, this.#options.watch?.(contract.name, name))
  }

  /** Runs a call. With `checkContracts`, it also checks that a trusted module's call is deterministic. */
  call(prepared: PreparedCall, run: (prepared: PreparedCall) => Outcome): Outcome {
    const { contract, name } = prepared.entry
    if (this.#check === undefined || !this.#foreign.has(contract)) return run(prepared)
    // Run the task here too, because reusing a worker's output would hide what the task depends on.
    return this.#check.outcomeOf(`${contract.name}/${name}`, () => run({ ...prepared, ranAhead: undefined }))
  }

  /**
   * Runs a query. With `checkContracts`, it also checks that a trusted module's query is deterministic. Replicas need
   * not agree on query answers, so a difference only causes a warning.
   */
  async query(entry: Entry<Query>, run: () => Promise<QueryOutcome>): Promise<QueryOutcome> {
    const running = run()
    if (this.#foreign.has(entry.contract)) this.#options.onQuery?.(entry.contract.name, entry.name, running)
    const outcome = await running
    if (this.#check === undefined || !this.#foreign.has(entry.contract) || !('value' in outcome)) return outcome
    // Copy the value, because it may be an object that the contract mutates during the repeated calls.
    const value = structuredClone(outcome.value)
    this.#check.repeatEarlier()
    const again = await runMuted(run)
    const differs = 'value' in again && !isSameJson(value, again.value)
    if (differs) this.warn(entry, `the answer depends on ${OUTSIDE_THE_LEDGER}`)
    return { ok: true, value }
  }
}
