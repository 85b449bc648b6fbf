import type { Schema, Static } from './type.ts'

type Check = (value: unknown) => boolean

/** A registered symbol, because a module may import its own copy of this package. JSON, and so the hash, omits it. */
const REFINEMENT = /* @__PURE__ */ Symbol.for('etalon.refinement')

/** Returns the rule that `refine` has added to a schema itself, if any. */
export const refinementOf = (schema: Schema): Check | undefined => (schema as { [REFINEMENT]?: Check })[REFINEMENT]

/**
 * Adds a rule in code to an argument of a trusted module. A call that breaks it fails with `runtime/invalid-arguments`
 * before the handler runs. Like a handler, the rule is not in the contract's hash, so it must be deterministic, and
 * changing it needs a new version. Deployed code cannot use it.
 * @param accepts gets only values that match the schema. If it throws, the value is refused
 * @example
 * const Euros = refine(Type.Integer({ minimum: 0, maximum: 100_000 }), (cents) => cents % 100 === 0)
 */
export function refine<S extends Schema>(schema: S, accepts: (value: Static<S>) => boolean): S {
  const earlier = refinementOf(schema)
  const check: Check = (value) => earlier?.(value) !== false && holds(() => accepts(value as Static<S>))
  return { ...schema, [REFINEMENT]: check }
}

/** Arguments are checked while a block executes, where an exception would halt the replica. */
function holds(rule: () => boolean): boolean {
  try {
    return rule() === true
  } catch {
    return false
  }
}

/**
 * Returns a check of all refinements in a schema, for values that match its keywords, or `undefined` if it has none.
 * @param fitsOf returns the whole check for an option of a union
 */
export function refinementsIn(schema: Schema, fitsOf: (option: Schema) => Check): Check | undefined {
  const { anyOf = [], items, properties = {} } = schema
  const checks: Check[] = []
  if (anyOf.some((option) => refinementsIn(option, fitsOf) !== undefined))
    checks.push((value) => anyOf.some((option) => fitsOf(option)(value)))
  const ofItem = items && refinementsIn(items, fitsOf)
  if (ofItem !== undefined) checks.push((value) => !Array.isArray(value) || value.every(ofItem))
  for (const [name, property] of Object.entries(properties)) {
    const ofProperty = refinementsIn(property, fitsOf)
    if (ofProperty === undefined) continue
    checks.push((value) => {
      const member = (value as Readonly<Record<string, unknown>> | null)?.[name]
      return member === undefined || ofProperty(member)
    })
  }
  const own = refinementOf(schema)
  if (own !== undefined) checks.push(own)
  return checks.length === 0 ? undefined : (value) => checks.every((check) => check(value))
}
