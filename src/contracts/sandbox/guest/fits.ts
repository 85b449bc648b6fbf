import type { Schema } from '../../engine/type.ts'

type Check = (value: unknown) => boolean

/**
 * Compiles a schema into a validator. It uses less fuel per call than `explain`, because the schema is interpreted only
 * once, when the code is loaded.
 */
export function checkOf(schema: Schema): Check {
  if (schema.anyOf !== undefined) {
    const options = schema.anyOf.map(checkOf)
    return (value) => options.some((fits) => fits(value))
  }
  if (schema.const !== undefined) return (value) => value === schema.const
  const { minimum = 0, maximum = 0, minItems = 0, maxItems = 0 } = schema
  if (schema.type === 'boolean') return (value) => typeof value === 'boolean'
  if (schema.type === 'integer') return (value) => typeof value === 'number' && value >= minimum && value <= maximum
  if (schema.type === 'string') return textCheck(schema)
  if (schema.type !== 'array') return objectCheck(schema)
  const fits = checkOf(schema.items ?? {})
  return (value) => Array.isArray(value) && value.length >= minItems && value.length <= maxItems && value.every(fits)
}

function textCheck({ minLength = 0, maxLength = 0, pattern }: Schema): Check {
  const expression = pattern === undefined ? undefined : new RegExp(pattern, 'u')
  return (value) => {
    if (typeof value !== 'string') return false
    // The limits are in code points, each of which takes one or two UTF-16 units. Count the code points only if the
    // length in units does not already prove that the string is within the limits.
    const isSure = value.length <= maxLength && value.length >= 2 * minLength
    const length = isSure ? value.length : [...value].length
    return length >= minLength && length <= maxLength && expression?.test(value) !== false
  }
}

function objectCheck({ properties = {}, required = [] }: Schema): Check {
  const checks = new Map(Object.entries(properties).map(([name, property]) => [name, checkOf(property)]))
  return (value) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
    for (const name in value) if (checks.get(name)?.((value as Record<string, unknown>)[name]) !== true) return false
    return required.every((name) => name in value)
  }
}
