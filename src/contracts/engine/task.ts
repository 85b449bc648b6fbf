import { fromUtf8 } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { StateReader, TaskJob } from '../../protocol/ports.ts'
import type { Transaction } from '../../protocol/types/index.ts'
import { viewOf } from './block-state.ts'
import type { Method } from './contract.ts'
import type { Entry } from './registry.ts'

/**
 * Runs a task. Its input and output always pass through JSON, so a handler cannot tell which thread ran it.
 * @throws whatever the task throws
 */
export function runTask(task: TaskJob['task'], args: unknown, input: string, suite: CryptoSuite): string {
  return JSON.stringify(task(args as never, JSON.parse(input) as never, suite as never) ?? null)
}

/**
 * Runs a task ahead of time. Returns `undefined` if it throws, so that execution runs it again and reports the fault.
 */
export function runJob({ task, args, input }: TaskJob, suite: CryptoSuite): string | undefined {
  try {
    return runTask(task, frozen(JSON.parse(args)), input, suite)
  } catch {
    return undefined
  }
}

/** Deep-freezes the arguments, so that a task that mutates them fails here just as it does during execution. */
function frozen(value: unknown): unknown {
  if (typeof value === 'object' && value !== null)
    for (const member of Object.values(Object.freeze(value))) frozen(member)
  return value
}

export const inputText = (input: unknown): string => JSON.stringify(input ?? null)

/** The work that can be done for a transaction before it is ordered. */
export interface TransactionAhead {
  readonly transaction: Transaction
  /** State keys that the transaction will read. */
  readonly keys: readonly string[]
  /** Returns the transaction's task with its input derived from `state`, or `undefined` if no input is available. */
  job(state: StateReader): TaskJob | undefined
  /** Stores the job's output for use when the transaction executes. */
  done(job: TaskJob, output: string): void
}

/** A call whose arguments have passed validation. */
export interface PreparedCall {
  readonly entry: Entry<Method>
  readonly args: unknown
  /** The task's input and output, if it ran ahead of time. */
  ranAhead: { readonly input: string; readonly output: string } | undefined
}

/**
 * Returns the work that can be done ahead of time for a call, or `undefined` if its method has none. If the contract's
 * `ahead` functions throw, the call only loses the speed-up.
 */
export function aheadOf(transaction: Transaction, call: PreparedCall): TransactionAhead | undefined {
  const { entry, args } = call
  const { ahead } = entry.definition
  if (ahead === undefined) return undefined
  const { task } = ahead
  return {
    transaction,
    keys: attempt(entry, () => [...(ahead.keys?.(args as never) ?? [])]) ?? [],
    job(reader: StateReader): TaskJob | undefined {
      const other = (contract: string) => viewOf(reader, contract)
      const ctx = { organization: transaction.organization, state: other(entry.contract.name), other }
      const input = attempt(entry, () => {
        const value = ahead.input(ctx, args as never)
        return value === undefined ? undefined : inputText(value)
      })
      return input === undefined ? undefined : { task, args: fromUtf8(transaction.args) as string, input }
    },
    done({ input }, output) {
      call.ranAhead = { input, output }
    },
  }
}

function attempt<T>({ run }: Entry<Method>, hint: () => T): T | undefined {
  try {
    return run(hint)
  } catch {
    return undefined
  }
}
