import { assert } from '../../base/assert.ts'
import type { Contract, Method, Query, Refusals } from './contract.ts'
import { compareVersions } from './next-version.ts'
import { object, type Schema } from './type.ts'

/**
 * Builds all versions of a built-in contract from one definition and a table. The definition describes the contract as
 * it is today, and asks for a named rule wherever versions differ. The table says which version added what.
 */

/** What a version adds to the previous one. The first row has only its version. */
export interface VersionRow {
  readonly version: string
  /** The rules that apply from this version on. */
  readonly rules?: Readonly<Record<string, true>>
  readonly methods?: readonly string[]
  readonly queries?: readonly string[]
  /** New arguments, by method or query. Older versions refuse them, so their handlers see `undefined`. */
  readonly arguments?: Readonly<Record<string, readonly string[]>>
  /** Wider patterns for strings, each with the one that older versions have in its place. */
  readonly patterns?: Readonly<Record<string, string>>
}

type RuleNames<Row> = Row extends { readonly rules: infer R } ? keyof R : never

/** Whether each rule of a table applies to one version. */
export type RulesOf<Table extends readonly VersionRow[]> = Readonly<Record<RuleNames<Table[number]>, boolean>>

/** Descriptions that a later version reworded. They affect no result, but each version still shows its own. */
export interface FormerTexts {
  /** The last version that shows these texts. */
  readonly until: string
  readonly summary?: string
  /** The summaries of methods and queries, by name. */
  readonly summaries?: Readonly<Record<string, string>>
  readonly events?: Contract['events']
  readonly refusals?: Refusals
}

/** A contract under a set of rules, with all of today's methods, queries, events and refusals. */
export type Definition<R extends string = string> = Omit<Contract<R>, 'version' | 'follows'>

/**
 * Returns the items if a rule applies, and otherwise none. A method's events and refusals are part of the contract's
 * hash, in their order.
 * @example
 * events: ['pki/proposed', ...when(rules.listsSerials, 'pki/serial-listed')]
 */
export const when = <const T extends readonly unknown[]>(applies: boolean, ...items: T): readonly T[number][] =>
  applies ? items : []

/**
 * Returns today's method or query if a rule applies, and otherwise the one that it replaced. Call types describe the
 * newest version, so the result has today's type.
 */
export const either = <Call extends Method | Query>(applies: boolean, today: Call, retired: Method | Query): Call =>
  applies ? today : (retired as Call)

/**
 * Returns the fields if a rule applies, and otherwise none. Their type stays the same, because the generated call types
 * describe today's version.
 * @example
 * return { id, ...fieldsIf(rules.keepsExpiry, { expiresMs }) }
 */
export const fieldsIf = <T extends object>(applies: boolean, fields: T): T => (applies ? fields : ({} as T))

/**
 * Returns one contract for each row of a table, oldest first. Each lacks the methods, queries and arguments of later
 * rows, and the events and refusals that none of its own methods and queries lists.
 * @param formerTexts oldest first
 * @throws AssertionFailed if the rows are out of order, or name something that the definition lacks
 */
export function versionsOf<Table extends readonly VersionRow[]>(
  table: Table,
  define: (rules: RulesOf<Table>) => Definition,
  formerTexts: readonly FormerTexts[] = [],
): readonly Contract[] {
  return table.map(({ version }, index) => {
    const follows = table[index - 1]?.version
    assert(follows === undefined || compareVersions(version, follows) > 0, `${version} cannot follow ${follows}`)
    const rules = table.flatMap((row, i) => Object.keys(row.rules ?? {}).map((name) => [name, i <= index]))
    const today = define(Object.fromEntries(rules))
    const later = table.slice(index + 1)
    const texts = textsOf(version, formerTexts)
    const methods = callsOf(today.methods, 'methods', later, texts.summaries)
    const queries = callsOf(today.queries, 'queries', later, texts.summaries)
    const events = Object.values(methods).flatMap((it) => it.events)
    const refusals = [...Object.values(methods), ...Object.values(queries)].flatMap((it) => it.refusals)
    return {
      ...today,
      version,
      ...(follows === undefined ? {} : { follows }),
      summary: texts.summary ?? today.summary,
      events: only(events, { ...today.events, ...texts.events }),
      refusals: only(refusals, { ...today.refusals, ...texts.refusals }),
      methods,
      queries,
    }
  })
}

/** Merges the former texts that a version shows. Of two wordings that outlived it, the older one is its own. */
function textsOf(version: string, formerTexts: readonly FormerTexts[]): Omit<FormerTexts, 'until'> {
  const shown = formerTexts.filter(({ until }) => compareVersions(version, until) <= 0).toReversed()
  return {
    ...Object.assign({}, ...shown),
    summaries: Object.assign({}, ...shown.map((it) => it.summaries)),
    events: Object.assign({}, ...shown.map((it) => it.events)),
    refusals: Object.assign({}, ...shown.map((it) => it.refusals)),
  }
}

/** Returns today's methods or queries, without those and the arguments that later rows add. */
function callsOf<Call extends Method | Query>(
  today: Readonly<Record<string, Call>>,
  kind: 'methods' | 'queries',
  later: readonly VersionRow[],
  summaries: FormerTexts['summaries'] = {},
): Readonly<Record<string, Call>> {
  const missing = later.flatMap((row) => row[kind] ?? [])
  for (const name of missing) assert(name in today, `a version adds ${name}, which is not among the ${kind}`)
  const calls = Object.entries(today).filter(([name]) => !missing.includes(name))
  return Object.fromEntries(
    calls.map(([name, call]) => {
      const added = later.flatMap((row) => row.arguments?.[name] ?? [])
      const args = later.reduceRight((it, row) => narrowed(it, row.patterns), without(added, call.args))
      return [name, { ...call, summary: summaries[name] ?? call.summary, args }]
    }),
  )
}

function without(names: readonly string[], args: Schema): Schema {
  const { properties = {} } = args
  if (!names.some((name) => name in properties)) return args
  return object(Object.fromEntries(Object.entries(properties).filter(([name]) => !names.includes(name))))
}

function narrowed(schema: Schema, patterns: VersionRow['patterns']): Schema {
  if (patterns === undefined) return schema
  const { pattern, items, properties } = schema
  const fields = Object.entries(properties ?? {}).map(([name, it]) => [name, narrowed(it, patterns)])
  return {
    ...schema,
    ...(pattern && { pattern: patterns[pattern] ?? pattern }),
    ...(items && { items: narrowed(items, patterns) }),
    ...(properties && { properties: Object.fromEntries(fields) }),
  }
}

const only = <T>(codes: readonly string[], texts: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(texts).filter(([code]) => codes.includes(code)))
