import type { Contract, Json, Method, Query, StateView, Task } from '../../engine/contract.ts'
import { explain } from '../../engine/schema.ts'
import { checkOf } from './fits.ts'
import { type Entry, encodeJson, type HostFunction } from './message.ts'

/** Runs a contract inside the sandbox. The engine is reset before each call, so these variables belong to one call. */

let host: HostFunction
let args: unknown
let isQuery = false
/** The method's first refusal. It takes effect even if the handler catches the exception. */
let refusal: Refusal | undefined
/** The call's final message to the host: its result, refusal or error. Unset while a query is still running. */
let answer: readonly unknown[] | undefined
/** The query's pending `ctx.list` requests, which the host answers in order. */
const pages: { readonly request: readonly unknown[]; readonly resolve: (page: unknown) => void }[] = []

/** Maximum length of a refusal's detail that the host accepts. */
const DETAIL_LENGTH_MAX = 512
const cut = (detail: unknown): string => String(detail).slice(0, DETAIL_LENGTH_MAX).toWellFormed()

class Refusal {
  readonly message: readonly unknown[]

  constructor(code: string, detail: string) {
    this.message = ['refused', code, cut(detail)]
  }
}

function send<T>(request: string): T {
  const text = host(request)
  return (text === '' ? undefined : JSON.parse(text)) as T
}

const ask = <T>(...request: readonly unknown[]): T => send(JSON.stringify(request))

const facts: Record<string, unknown> = {}

function fact(name: string): unknown {
  facts[name] ??= isQuery ? ask('fact', name, 'query') : ask('fact', name)
  return facts[name]
}

const verify =
  (operation: string) =>
  (key: Uint8Array, message: Uint8Array, signature: Uint8Array, scheme?: unknown): boolean =>
    ask(operation, [...key], [...message], [...signature], scheme)

const crypto = {
  sha256: (data: Uint8Array): Uint8Array => Uint8Array.from(ask<readonly number[]>('sha256', [...data])),
  verifyEd25519: verify('verifyEd25519'),
  verifyP256: verify('verifyP256'),
  verifyEcdsa: (scheme: unknown, key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean =>
    verify('verifyEcdsa')(key, message, signature, scheme),
}

const copyOf = (value: unknown): unknown => JSON.parse(encodeJson(value ?? null))

/**
 * The `ctx` of both methods and queries. The host rejects what a kind of call may not do, such as a write in a query.
 */
const context = {
  crypto,
  state: {
    // Build these frequent requests by concatenation, because `JSON.stringify` on an array costs much more fuel.
    get: (key: string): unknown => send(`["get",${JSON.stringify(key)}]`),
    set: (key: string, value: Json): void => send(`["set",${JSON.stringify(key)},${encodeJson(value)}]`),
    delete: (key: string): void => ask('delete', key),
  },
  other: (contract: string): StateView => ({ get: (key) => ask('get', key, contract) }),
  emit: (name: string, data: Json): void => send(`["emit",${JSON.stringify(name)},${encodeJson(data)}]`),
  refuse(code: string, detail: string): never {
    const thrown = new Refusal(code, detail)
    refusal ??= thrown
    throw thrown
  },
  run: (task: Task, input: unknown): unknown => copyOf(task(args as never, copyOf(input) as never, crypto)),
  list: (prefix: string, limit: number, after?: string): Promise<unknown> =>
    new Promise((resolve) => pages.push({ request: ['list', prefix, limit, after], resolve })),
}
for (const name of ['caller', 'height', 'network', 'parameters', 'timeMs', 'transaction'])
  Object.defineProperty(context, name, { get: () => fact(name) })

function runMethod(method: Method): readonly unknown[] {
  try {
    const result = method.handler(context as never, args as never)
    if (result instanceof Promise) throw new TypeError('the handler returned a promise. Only a query may be async')
    return refusal?.message ?? ['done', result]
  } catch (error) {
    if (refusal === undefined) throw error
    return refusal.message
  }
}

async function runQuery(query: Query): Promise<void> {
  isQuery = true
  try {
    answer = ['done', await query.handler(context as never, args as never)]
  } catch (error) {
    answer = error instanceof Refusal ? error.message : ['threw', error]
  }
}

/** Returns what the host must do next for a query. */
function nextOfQuery(): readonly unknown[] {
  if (answer?.[0] === 'threw') throw answer[1]
  const next = answer ?? pages[0]?.request
  if (next === undefined) throw new Error('the query awaits something that never happens')
  return next
}

/** Returns the entry point of a contract's code file, through which the host runs its methods and queries. */
export function serveContract(contract: Contract): Entry {
  const withChecks = <D extends Method | Query>(calls: Readonly<Record<string, D>>) =>
    new Map(Object.entries(calls).map(([name, call]) => [name, { call, fits: checkOf(call.args) }]))
  const calls = { method: withChecks(contract.methods), query: withChecks(contract.queries) }

  function answerTo([kind, first, second]: readonly [string, never, unknown]): readonly unknown[] {
    if (kind === 'genesis') return ['done', contract.genesis?.(first)]
    if (kind === 'next') return nextOfQuery()
    if (kind === 'page') {
      pages.shift()?.resolve(first)
      return []
    }
    const found = calls[kind as keyof typeof calls].get(first)
    if (found === undefined) throw new Error(`the code lacks the ${kind} ${first}, which it declares`)
    args = second
    if (!found.fits(args)) answer = ['invalid', cut(explain(found.call.args, args))]
    else if (kind === 'method') answer = runMethod(found.call as Method)
    else void runQuery(found.call as Query)
    return kind === 'method' ? (answer ?? []) : []
  }

  return (request, hostFunction) => {
    host = hostFunction
    const message = answerTo(JSON.parse(request))
    return message[0] === 'done' ? `["done",${encodeJson(message[1])}]` : JSON.stringify(message)
  }
}
