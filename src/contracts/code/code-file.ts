import {
  CONTRACT_NAME,
  CONTRACT_VERSION,
  type Member,
  ROLES,
  type Role,
  VERSION_LENGTH_MAX,
} from '../../protocol/types/index.ts'
import { encodeCanonical, NotCanonical } from '../engine/canonical.ts'
import type { Json, RefusalEntry } from '../engine/contract.ts'
import { ContractMistake } from '../engine/mistakes.ts'
import { explain } from '../engine/schema.ts'
import { object, type Schema, Type } from '../engine/type.ts'
import { ENGINE } from '../sandbox/engine.ts'

/**
 * The format of code that is deployed on the ledger: a comment with a JSON declaration, followed by plain JavaScript. A
 * code file is identified by its SHA-256. Replicas read the allowed callers and the costs from the declaration, so they
 * can admit a call or count a vote without running any of the code.
 */

/**
 * Maximum size of a code file. It may contain only printable ASCII, tabs and line feeds.
 * @limit bytes. Beyond the limit: `code/invalid`
 */
export const CODE_LENGTH_MAX = 256 * 1024
/**
 * Maximum size of the declaration at the top of a code file.
 * @limit bytes. Beyond the limit: `code/invalid`
 */
const DECLARATION_LENGTH_MAX = 65_536
/**
 * Maximum cost that a deployed method may declare. Each cost unit gives it 10,000 fuel.
 * @limit cost units. Beyond the limit: `code/invalid`
 */
export const DEPLOYED_COST_MAX = 500
/**
 * Maximum number of methods that deployed code may declare. The same limit applies to its queries, refusals and events.
 * @limit entries. Beyond the limit: `code/invalid`
 */
const DECLARED_MAX = 64

const OPENING = '/* etalon code\n'
const CLOSING = '\n*/\n'

export type DeclaredQuery = {
  readonly name: string
  readonly summary: string
  /** A JSON Schema. Any `pattern` in it is checked only inside the sandbox. */
  readonly args: Json
  readonly refusals: readonly string[]
}

export type DeclaredMethod = DeclaredQuery & {
  /** The roles that may call the method. If absent, any organization may. */
  readonly roles?: readonly Role[]
  readonly kinds?: readonly Member['kind'][]
  readonly signed: boolean
  readonly cost: number
  readonly events: readonly string[]
}

/** The declaration in a contract's code file. */
export type ContractDeclaration = {
  readonly engine: number
  readonly kind: 'contract'
  readonly name: string
  readonly version: string
  readonly summary: string
  readonly reads: readonly string[]
  /** Whether the contract has an initial state. */
  readonly genesis: boolean
  readonly methods: readonly DeclaredMethod[]
  readonly queries: readonly DeclaredQuery[]
  readonly refusals: readonly (Pick<RefusalEntry, 'title' | 'remedy'> & { readonly code: string })[]
  readonly events: readonly { readonly code: string; readonly text: string }[]
}

/** The declaration in a measuring algorithm's code file. */
export type AlgorithmDeclaration = {
  readonly engine: number
  readonly kind: 'algorithm'
  readonly name: string
  readonly summary: string
}

export type Declaration = ContractDeclaration | AlgorithmDeclaration

const Text = Type.String({ maxLength: 500 })
const ContractName = Type.String({ maxLength: 32, pattern: CONTRACT_NAME.source })
const Code = Type.String({ maxLength: 64, pattern: '^[a-z0-9/-]+$' })
const listOf = (items: Schema): Schema => Type.Array(items, { maxItems: DECLARED_MAX })
const oneOf = (words: readonly string[]): Schema => Type.Union(words.map((word) => Type.Literal(word)))

const COMMON = { engine: Type.Literal(ENGINE), name: ContractName, summary: Text }
const CALL = {
  name: Type.String({ maxLength: 64, pattern: '^[a-z][a-zA-Z0-9]*$' }),
  summary: Text,
  refusals: listOf(Code),
}

const ALGORITHM = object({ ...COMMON, kind: Type.Literal('algorithm') })
/** Schema of a contract declaration. It omits the argument schemas, which `structureOf` checks. */
const CONTRACT = object({
  ...COMMON,
  kind: Type.Literal('contract'),
  version: Type.String({ maxLength: VERSION_LENGTH_MAX, pattern: CONTRACT_VERSION.source }),
  reads: listOf(ContractName),
  genesis: Type.Boolean(),
  methods: listOf(
    object({
      ...CALL,
      roles: Type.Optional(listOf(oneOf(ROLES))),
      kinds: Type.Optional(listOf(oneOf(['admin', 'operator', 'client']))),
      signed: Type.Boolean(),
      cost: Type.Integer({ minimum: 1, maximum: DEPLOYED_COST_MAX }),
      events: listOf(Code),
    }),
  ),
  queries: listOf(object(CALL)),
  refusals: listOf(object({ code: Code, title: Text, remedy: Text })),
  events: listOf(object({ code: Code, text: Text })),
})

/** Returns whether a string starts with the opening line of a code file. */
export const isCodeFile = (text: string): boolean => text.startsWith(OPENING.trimEnd())

/**
 * Assembles a code file. Everything except printable ASCII, tabs and line feeds is escaped, so that no character can
 * hide or reorder the code that a reviewer sees.
 */
export function formatCodeFile(declaration: Declaration, script: string): string {
  const json = JSON.stringify(declaration, undefined, 2).replaceAll('*/', '*\\/')
  const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
  return `${OPENING}${json}${CLOSING}${script}`.replace(/[^\t\n -~]/g, escaped)
}

/** Parses and validates a code file's declaration, without running the code. Returns the problem if it is invalid. */
export function readCodeFile(text: string): Declaration | { readonly problem: string } {
  try {
    return declarationIn(text)
  } catch (error) {
    if (error instanceof ContractMistake || error instanceof NotCanonical) return { problem: error.message }
    if (error instanceof SyntaxError) return { problem: 'its declaration is not JSON' }
    throw error
  }
}

function expect(holds: boolean, problem: string): asserts holds {
  if (!holds) throw new ContractMistake(problem)
}

function declarationIn(text: string): Declaration {
  expect(text.length <= CODE_LENGTH_MAX, `it has ${text.length} characters, and the limit is ${CODE_LENGTH_MAX}`)
  expect(!text.includes('\r'), 'it has carriage returns, so an editor or git has changed its line endings')
  expect(!/[^\t\n -~]/.test(text), 'it has characters besides printable ASCII, such as a byte order mark')
  const end = text.indexOf(CLOSING)
  expect(text.startsWith(OPENING) && text.indexOf('*/') === end + 1, 'it does not begin with a declaration')
  expect(end <= DECLARATION_LENGTH_MAX, `its declaration is longer than ${DECLARATION_LENGTH_MAX} characters`)
  const parsed = JSON.parse(text.slice(OPENING.length, end)) as Json
  // Re-encode the declaration, so that one search finds a control character in any of its strings, however the file
  // escaped it. Encoding also enforces the nesting limit.
  const canonical = encodeCanonical(parsed)
  const isHidden = /(?<!\\)(\\\\)*\\[bfnrtu]|[\u007f-\u009f\u200e\u200f\u202a-\u202e\u2066-\u2069]/
  expect(!isHidden.test(canonical), 'a text of its declaration has a control character')
  const declaration = parsed as Declaration | null
  expect(declaration?.engine === ENGINE, `it is not built for the engine ${ENGINE}`)
  const problem =
    declaration.kind === 'contract' ? explain(CONTRACT, withoutArgs(declaration)) : explain(ALGORITHM, declaration)
  expect(problem === undefined, `in its declaration, ${problem}`)
  if (declaration.kind === 'contract') checkContract(declaration)
  return declaration
}

function withoutArgs(declaration: ContractDeclaration): object {
  const calls = (list: unknown): unknown =>
    Array.isArray(list)
      ? list.map((call) => Object.fromEntries(Object.entries(call ?? {}).filter(([key]) => key !== 'args')))
      : list
  return { ...declaration, methods: calls(declaration.methods), queries: calls(declaration.queries) }
}

function checkContract({ name, methods, queries, refusals, events }: ContractDeclaration): void {
  for (const calls of [methods, queries]) {
    expect(new Set(calls.map((call) => call.name)).size === calls.length, 'it declares a method or query twice')
    for (const call of calls) {
      expect(!(call.name in Object.prototype), `every object inherits the name ${call.name}`)
      expect(structureOf(call.args).type === 'object', `the arguments of ${call.name} are no object`)
    }
  }
  const listed = [
    ...methods.flatMap((method) => method.events),
    ...[...methods, ...queries].flatMap((it) => it.refusals),
  ]
  for (const code of [...listed, ...[...refusals, ...events].map((entry) => entry.code)])
    expect(code.startsWith(`${name}/`), `${code} does not begin with ${name}/`)
}

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null && !Array.isArray(value)

/**
 * Validates an untrusted schema and returns a copy without its patterns, because the host must not run untrusted
 * regular expressions.
 * @throws ContractMistake if the schema is unbounded, or has a keyword of the wrong type
 */
export function structureOf(value: Json | undefined): Schema {
  expect(isObject(value), 'a schema is no object')
  const {
    type,
    anyOf,
    items,
    properties = {},
    required = [],
    pattern = '',
    description = '',
    ...bounds
  } = value as Schema
  const whole = (bound: unknown): number => {
    expect(typeof bound === 'number', `a schema of the type ${type} lacks a bound`)
    return bound
  }
  expect(typeof pattern === 'string' && typeof description === 'string', 'a pattern or description is no text')
  expect(type === undefined || typeof type === 'string', 'the type of a schema is no text')
  expect(anyOf === undefined || Array.isArray(anyOf), 'anyOf is no list')
  expect(isObject(properties), 'the properties of a schema are no object')
  if (anyOf !== undefined) return { anyOf: anyOf.map(structureOf) }
  if (typeof bounds.const === 'string' || typeof bounds.const === 'number') return { const: bounds.const }
  if (type === 'boolean') return { type }
  if (type === 'string') return { type, minLength: whole(bounds.minLength ?? 0), maxLength: whole(bounds.maxLength) }
  if (type === 'integer') return { type, minimum: whole(bounds.minimum), maximum: whole(bounds.maximum) }
  if (type === 'array')
    return {
      type,
      items: structureOf(items as Json),
      minItems: whole(bounds.minItems ?? 0),
      maxItems: whole(bounds.maxItems),
    }
  expect(type === 'object' && bounds.additionalProperties === false, 'a schema has no known type, or is an open object')
  const members = Object.entries(properties).map(([name, member]) => [name, structureOf(member as Json)] as const)
  const names = new Set<unknown>(members.map(([name]) => name))
  expect(
    Array.isArray(required) && required.length <= members.length && required.every((name) => names.has(name)),
    'a schema requires an unknown property',
  )
  return { type, required, properties: Object.fromEntries(members), additionalProperties: false }
}
