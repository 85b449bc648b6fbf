/**
 * Minimal validators for JSON documents that are also read in browsers. A schema library would make up a third of the
 * page's download, and would generate code, which a strict content security policy forbids.
 */

/**
 * A validator. It returns a path followed by the problem, such as `/replicas/0 must be an object`, or `undefined` if
 * the value is a `T`.
 */
export interface Shape<T> {
  (value: unknown, found?: Findings): string | undefined
  /** A phantom field that ties the shape to `T`. It never exists at run time. */
  readonly type?: T
}

/** Receives the kind of a validator's problem, for a caller that treats it specially. */
export interface Findings {
  unknownField?: true
}

/** A string of at most `max` characters that matches the pattern. */
export function text(pattern: string, max: number): Shape<string> {
  const expression = new RegExp(pattern, 'u')
  const form = pattern === '' ? '' : ` that matches ${pattern}`
  return (value) => {
    const isValid = typeof value === 'string' && value.length <= max && expression.test(value)
    return isValid ? undefined : ` must be a string of at most ${max} characters${form}`
  }
}

export function integer({ minimum, maximum }: { readonly minimum: number; readonly maximum: number }): Shape<number> {
  return (value) => {
    const isValid = Number.isSafeInteger(value) && (value as number) >= minimum && (value as number) <= maximum
    return isValid ? undefined : ` must be an integer from ${minimum} to ${maximum}`
  }
}

export function oneOf<const T extends string>(...values: readonly T[]): Shape<T> {
  return (value) => (values.includes(value as T) ? undefined : ` must be one of: ${values.join(', ')}`)
}

export function list<T>(item: Shape<T>, min: number, max: number): Shape<readonly T[]> {
  return (value, found) => {
    if (!Array.isArray(value) || value.length < min || value.length > max) return ` must be a list of ${min} to ${max}`
    return problemWithin(value, Object.keys(value), () => item, found)
  }
}

/** A field that may be absent. */
export function optional<T>(shape: Shape<T>): Shape<T> {
  return (value, found) => (value === undefined ? undefined : shape(value, found))
}

/** An object with at most `max` fields of one shape. */
export function dictionary<T>(key: RegExp, item: Shape<T>, max: number): Shape<Readonly<Record<string, T>>> {
  return (value, found) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return ' must be an object'
    const names = Object.keys(value)
    if (names.length > max || !names.every((name) => key.test(name)))
      return ` must have at most ${max} fields, whose names match ${key.source}`
    return problemWithin(value, names, () => item, found)
  }
}

/** An object with these fields and no others. A field may be absent only if its shape is `optional`. */
export function record<T extends object>(fields: { readonly [K in keyof T]-?: Shape<T[K]> }): Shape<T> {
  const shapes = new Map<string, Shape<unknown>>(Object.entries(fields))
  return (value, found = {}) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return ' must be an object'
    const unknown = Object.keys(value).find((name) => !shapes.has(name))
    if (unknown === undefined) return problemWithin(value, [...shapes.keys()], (name) => shapes.get(name), found)
    found.unknownField = true
    return ` has the unknown field ${unknown.slice(0, 64)}`
  }
}

function problemWithin(
  value: object,
  names: readonly string[],
  shapeOf: (name: string) => Shape<unknown> | undefined,
  found?: Findings,
): string | undefined {
  for (const name of names) {
    const problem = shapeOf(name)?.((value as Readonly<Record<string, unknown>>)[name], found)
    if (problem !== undefined) return `/${name}${problem}`
  }
  return undefined
}
