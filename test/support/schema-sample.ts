import * as fc from 'fast-check'

/** The keywords that the schemas of contract arguments use. */
interface Schema {
  readonly type?: string
  readonly const?: unknown
  readonly enum?: readonly unknown[]
  readonly anyOf?: readonly Schema[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly items?: Schema
  readonly minItems?: number
  readonly minimum?: number
  readonly minLength?: number
  readonly maxLength?: number
  readonly pattern?: string
}

/** Returns a small value that matches a JSON Schema, with no optional fields. It is the same on every run. */
export async function sampleOf(schema: Schema): Promise<unknown> {
  if ('const' in schema) return schema.const
  if (schema.enum !== undefined) return schema.enum[0]
  if (schema.anyOf !== undefined) return sampleOf(schema.anyOf[0] ?? {})
  switch (schema.type) {
    case 'object': {
      const fields = (schema.required ?? []).map(async (name) => [
        name,
        await sampleOf(schema.properties?.[name] ?? {}),
      ])
      return Object.fromEntries(await Promise.all(fields))
    }
    case 'array':
      return Array(schema.minItems ?? 0).fill(await sampleOf(schema.items ?? {}))
    case 'string':
      return textOf(schema)
    case 'integer':
    case 'number':
      return schema.minimum ?? 0
    case 'boolean':
      return false
    default:
      return null
  }
}

async function textOf({ pattern = '', minLength = 0, maxLength = Infinity }: Schema): Promise<string | undefined> {
  const expression = new RegExp(pattern, 'u')
  const fits = (text: string) => text.length >= minLength && text.length <= maxLength && expression.test(text)
  const plain = ['a', '0'].map((letter) => letter.repeat(Math.max(1, minLength))).find(fits)
  return plain ?? (await fc.sample(fc.stringMatching(expression), { seed: 1, numRuns: 100 })).find(fits)
}
