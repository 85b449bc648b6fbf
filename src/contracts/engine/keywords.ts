import { refinementOf } from './refine.ts'
import { RULE_KEYS } from './schema.ts'
import type { Schema } from './type.ts'

/**
 * Keeps a schema's meaning the same everywhere. TypeBox, which checks a trusted module's arguments, enforces every
 * keyword of JSON Schema. The contract's hash and the sandbox know only a few.
 */

/** The keywords that hold other schemas, and the one that has no effect. */
const OTHER_KEYS: readonly string[] = ['properties', 'items', 'anyOf', 'description']
/** TypeBox's own `Refine` hides its rule in this property, which is not enumerable. */
const TYPEBOX_RULE = '~refine'

/**
 * What checks the values.
 * - `arguments`: TypeBox and `refine`, for a trusted module's methods and queries.
 * - `settings`: `explain` alone.
 * - `sandbox`: the code file.
 */
export type SchemaUse = 'arguments' | 'settings' | 'sandbox'

const REMEDIES: Readonly<Record<SchemaUse, string>> = {
  arguments: 'Remove it, and state its rule with `refine`, which keeps the hash and the receipts',
  settings: 'Remove it, because settings are not checked against it',
  sandbox: 'Remove it, and check the value in your code',
}

/** Describes the first rule, at any depth, that would not hold everywhere. Returns `undefined` if there is none. */
export function keywordProblem(schema: Schema, where: string, use: SchemaUse): string | undefined {
  const keywords = keywordsOf(schema)
  const unknown = keywords.find((it) => !RULE_KEYS.has(it) && !OTHER_KEYS.includes(it))
  if (unknown !== undefined) return `${where}: the keyword ${unknown} is not supported. ${REMEDIES[use]}`
  if (use !== 'arguments' && refinementOf(schema) !== undefined)
    return `${where}: only the arguments of a trusted module can use refine. ${REMEDIES[use]}`
  // A trusted module may keep these, because they are in its hash, which removing them would change.
  const ignored = use === 'sandbox' ? ignoredInSandbox(schema, keywords) : undefined
  if (ignored !== undefined) return `${where}: ${ignored}`
  for (const [place, nested] of nestedIn(schema)) {
    const problem = keywordProblem(nested, where + place, use)
    if (problem !== undefined) return problem
  }
  return undefined
}

function keywordsOf(schema: Schema): readonly string[] {
  const members = schema as Readonly<Record<string, unknown>>
  const names = new Set([TYPEBOX_RULE])
  for (const name in members) names.add(name)
  return [...names].filter((name) => members[name] !== undefined)
}

/** The sandbox looks no further than `anyOf` or `const`, while TypeBox also applies the keywords beside them. */
function ignoredInSandbox(schema: Schema, keywords: readonly string[]): string | undefined {
  const { required = [], properties = {} } = schema
  const decisive = ['anyOf', 'const'].find((it) => keywords.includes(it))
  if (decisive === undefined) {
    // TypeBox only counts an object's members if it has as many required names as properties.
    const stray = required.find((name, i) => !Object.hasOwn(properties, name) || required.indexOf(name) < i)
    return stray === undefined ? undefined : `required must name ${stray} only once, and only if it is a property`
  }
  const isImplied = (keyword: string): boolean => keyword === 'type' && decisive === 'const' && isTypeOfConst(schema)
  const beside = keywords.find((it) => it !== decisive && it !== 'description' && !isImplied(it))
  return beside === undefined ? undefined : `the sandbox ignores ${beside} beside ${decisive}. ${REMEDIES.sandbox}`
}

const isTypeOfConst = ({ type, const: value }: Schema): boolean =>
  type === 'integer' ? Number.isInteger(value) : type === typeof value && type !== 'object'

function nestedIn({ properties = {}, items, anyOf = [] }: Schema): readonly (readonly [place: string, Schema])[] {
  return [
    ...Object.entries(properties).map(([name, it]) => [`.${name}`, it] as const),
    ...(items === undefined ? [] : [['[]', items] as const]),
    ...anyOf.map((it) => ['', it] as const),
  ]
}
