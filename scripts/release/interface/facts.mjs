// The lines of a snapshot. Each has the form `subject: trait trait`. The parent of a subject is the subject without its
// last word.
//
// Most traits are offers, such as a flag or a label: each must remain. The traits of DEMANDS restrict what a user may
// pass: none may be added or become stricter.

/** @typedef {Map<string, Set<string>>} Facts */

const includesAll = (old, now) => old.split('|').every((it) => now.split('|').includes(it))

/** For each start of a trait, whether its new value accepts all that the old value did. */
const DEMANDS = {
  required: () => true,
  closed: () => true,
  min: (old, now) => Number(now) <= Number(old),
  max: (old, now) => Number(now) >= Number(old),
  // A further alternative only adds matches.
  pattern: (old, now) => old === now || now.startsWith(`${old}|`),
  accepts: includesAll,
  oneOf: includesAll,
}

/** @param {string} trait */
const demandOf = (trait) => Object.entries(DEMANDS).find(([start]) => trait.startsWith(start))?.[1]

/** @param {string} trait */
const split = (trait) => /^([^=]*)=?(.*)$/.exec(trait).slice(1)

/** @param {Iterable<readonly [subject: string, traits: readonly string[]]>} facts @returns {string} */
export function formatFacts(facts) {
  const merged = new Map()
  for (const [subject, traits] of facts) merged.set(subject, new Set([...(merged.get(subject) ?? []), ...traits]))
  const lines = [...merged].map(([subject, traits]) =>
    [`${subject}:`, ...[...traits].map((it) => it.replaceAll(' ', '\\x20'))].join(' '),
  )
  return `${lines.sort().join('\n')}\n`
}

/** @param {string} text @returns {Facts} */
function parseFacts(text) {
  const lines = text
    .trimEnd()
    .split('\n')
    .map((line) => line.split(/:(?: |$)/))
  return new Map(lines.map(([subject, traits]) => [subject, new Set(traits.split(' ').filter(Boolean))]))
}

/**
 * Returns what a user of the release would miss, or could no longer pass.
 * @param {string} released
 * @param {string} current
 * @returns {string[]}
 */
export function compareFacts(released, current) {
  const [old, now] = [parseFacts(released), parseFacts(current)]
  const parentOf = (subject) => subject.split(' ').slice(0, -1).join(' ')
  const changed = [...old].flatMap(([subject, was]) => {
    const is = now.get(subject)
    if (is === undefined)
      return old.has(parentOf(subject)) && !now.has(parentOf(subject)) ? [] : [`${subject}: is missing`]
    const values = new Map([...was].map(split))
    const isStricter = (trait) => {
      const [name, value] = split(trait)
      // No user of the release passes an option that it lacked, so the choices of a new option restrict nobody.
      const flag = /^oneOf\((--.+)\)$/.exec(name)?.[1]
      if (flag !== undefined && !values.has(flag)) return false
      return !values.has(name) || !demandOf(trait)(values.get(name), value)
    }
    return [
      ...[...was].filter((it) => !demandOf(it) && !is.has(it)).map((it) => `${subject}: has lost ${it}`),
      ...[...is].filter((it) => demandOf(it) && isStricter(it)).map((it) => `${subject}: now demands ${it}`),
    ]
  })
  const added = [...now].filter(
    ([subject, is]) => is.has('required') && !old.has(subject) && old.has(parentOf(subject)),
  )
  return [...changed, ...added.map(([subject]) => `${subject}: is now required`)]
}

const BOUNDS = ['minimum', 'maximum', 'minLength', 'maxLength', 'minItems', 'maxItems', 'pattern']

/** Yields the members and items of a JSON Schema. */
function* partsOf(subject, schema) {
  for (const [name, part] of Object.entries(schema.properties ?? {})) {
    yield [`${subject} .${name}`, part, schema.required?.includes(name) === true]
  }
  const item = schema.items ?? Object.values(schema.patternProperties ?? {})[0]
  if (item !== undefined) yield [`${subject} []`, item, false]
}

/**
 * Yields the facts of a JSON Schema of what a user passes.
 * @param {string} subject @param {Record<string, any>} schema @param {boolean} isRequired
 */
export function* inputFacts(subject, schema, isRequired) {
  const options = schema.anyOf ?? [schema]
  const types = [...new Set(options.flatMap((it) => it.type ?? []))]
  const values = options.flatMap((it) => it.enum ?? it.const ?? [undefined])
  yield [
    subject,
    [
      ...(isRequired ? ['required'] : []),
      ...(types.length === 0 ? [] : [`accepts=${types.join('|')}`]),
      ...(values.includes(undefined) ? [] : [`oneOf=${values.join('|')}`]),
      ...(schema.additionalProperties === false ? ['closed'] : []),
      ...BOUNDS.filter((name) => name in schema).map((name) => `${name}=${schema[name]}`),
    ],
  ]
  for (const part of partsOf(subject, schema)) yield* inputFacts(...part)
}

/**
 * Yields the facts of a JSON Schema of an answer.
 * @param {string} subject @param {Record<string, any>} schema
 */
export function* outputFacts(subject, schema, isAlways = false) {
  const type = schema.$ref?.split('/').at(-1) ?? [schema.type ?? []].flat().join('|')
  const traits = [String(schema.const ?? ''), type].filter((it) => it !== '')
  yield [subject, [...traits, ...(isAlways ? ['always'] : [])]]
  for (const part of partsOf(subject, schema)) yield* outputFacts(...part)
}

/**
 * Yields the members of a real JSON answer with their types, one line for each object.
 * @param {string} subject @param {unknown} value
 */
export function* shapeFacts(subject, value) {
  const typeOf = (it) => (Array.isArray(it) ? 'array' : typeof it)
  if (Array.isArray(value)) {
    for (const item of value) yield* shapeFacts(`${subject} []`, item)
  } else if (typeof value === 'object' && value !== null) {
    const members = Object.entries(value)
    yield [subject, members.map(([name, it]) => `.${name}=${name === 'format' ? it : typeOf(it)}`).sort()]
    // The schemas of contracts are part of their behaviour, which recorded histories check.
    for (const [name, it] of members)
      if (!['args', 'schema'].includes(name)) yield* shapeFacts(`${subject} .${name}`, it)
  }
}
