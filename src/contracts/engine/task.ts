import { fromUtf8 } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { StateReader, TaskJob } from '../../protocol/ports.ts'
import type { Transaction } from '../../protocol/types/index.ts'
import { parseValue, readText } from './block-state.ts'
import type { Json, Method, StateView } from './contract.ts'
import { type Entry, runDirectly } from './registry.ts'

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

/**
 * Returns a plain object that delegates to the suite. A spread would not work, because an embedding program's suite may
 * be a class instance.
 */
export const copyOfSuite = (suite: CryptoSuite): CryptoSuite => ({
  sha256: (data) => suite.sha256(data),
  verifyEd25519: (...args) => suite.verifyEd25519(...args),
  verifyP256: (...args) => suite.verifyP256(...args),
  verifyEcdsa: (...args) => suite.verifyEcdsa(...args),
})

export const inputText = (input: unknown): string => JSON.stringify(input ?? null)

/** The work that can be done for a transaction before it is ordered. */
export interface TransactionAhead {
  readonly transaction: Transaction
  /** State keys that the transaction will read. */
  readonly keys: readonly string[]
  /** Returns the transaction's task with its input derived from `state`, or `undefined` if no input is available. */
  job(state: StateReader): TaskJob | undefined
  /** Runs the job on this thread, with the arguments that are parsed already. Returns `undefined` if it throws. */
  run(job: TaskJob): string | undefined
  /** Stores the job's output for use when the transaction executes. */
  done(job: TaskJob, output: string): void
}

/** A call whose arguments have passed validation. */
export interface PreparedCall {
  readonly entry: Entry<Method>
  readonly args: unknown
  /** The task's input and output, if it ran ahead of time. */
  ranAhead: { readonly input: string; readonly output: string } | undefined
  /** The state value that the task's input was derived from, until the handler has read it too. */
  readAhead: { readonly text: string; readonly value: Json } | undefined
}

/**
 * Returns the work that can be done ahead of time for a call, or `undefined` if its method has none. If the contract's
 * `ahead` functions throw, the call only loses the speed-up.
 */
export function aheadOf(
  transaction: Transaction,
  call: PreparedCall,
  suite: CryptoSuite,
): TransactionAhead | undefined {
  const { entry, args } = call
  const { ahead } = entry.definition
  if (ahead === undefined) return undefined
  const { task } = ahead
  return {
    transaction,
    keys: attempt(entry, () => [...(ahead.keys?.(args as never) ?? [])]) ?? [],
    job(reader: StateReader): TaskJob | undefined {
      const other = (contract: string) => viewAhead(reader, contract, call)
      const ctx = { organization: transaction.organization, state: other(entry.contract.name), other }
      const input = attempt(entry, () => {
        const value = ahead.input(ctx, args as never)
        return value === undefined ? undefined : inputText(value)
      })
      return input === undefined ? undefined : { task, args: fromUtf8(transaction.args) as string, input }
    },
    run: ({ input }) => attempt(entry, () => runTask(task, args, input, isBuiltIn(entry) ? suite : copyOfSuite(suite))),
    done({ input }, output) {
      call.ranAhead = { input, output }
    },
  }
}

/**
 * Returns a view of one contract's state that keeps the first value for the call's handler, which then need not parse
 * it again. It does so only for built-in contracts, because a module's `input` might change the value.
 */
function viewAhead(reader: StateReader, contract: string, call: PreparedCall): StateView {
  return {
    get<T extends Json>(key: string): T | undefined {
      const text = readText(reader, `${contract}/${key}`)
      const value = parseValue<T>(text)
      if (text !== undefined && isBuiltIn(call.entry)) call.readAhead ??= { text, value: value as T }
      return value
    },
  }
}

/** Parses a state value for a handler. Hands out a value that was parsed ahead only once, because it may be changed. */
export function parseFor<T extends Json>(call: PreparedCall, text: string | undefined): T | undefined {
  const { readAhead } = call
  if (readAhead === undefined || readAhead.text !== text) return parseValue<T>(text)
  call.readAhead = undefined
  return readAhead.value as T
}

const isBuiltIn = ({ run }: Entry<Method>): boolean => run === runDirectly

function attempt<T>({ run }: Entry<Method>, hint: () => T): T | undefined {
  try {
    return run(hint)
  } catch {
    return undefined
  }
}
