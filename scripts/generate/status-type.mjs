// Turns the schema of `GET /v1/status` into a standalone type, because the client must not import the replica's types.

const SCALARS = { boolean: 'boolean', integer: 'number', null: 'null', number: 'number', string: 'string' }

/** @param {Record<string, any>} schema @returns {string} */
function typeOf(schema) {
  const values = 'const' in schema ? [schema.const] : schema.enum
  if (values !== undefined) return values.map((value) => JSON.stringify(value)).join(' | ')
  if (schema.anyOf !== undefined) return schema.anyOf.map(typeOf).join(' | ')
  if (Array.isArray(schema.type)) return schema.type.map((type) => typeOf({ ...schema, type })).join(' | ')
  if (schema.type === 'array') return `(${typeOf(schema.items)})[]`
  if (schema.properties !== undefined) return `{\n${fieldsOf(schema)}}`
  if (schema.type === 'object') return `Record<string, ${typeOf(schema.additionalProperties)}>`
  if (!(schema.type in SCALARS)) throw new Error(`no TypeScript type for the schema ${JSON.stringify(schema)}`)
  return SCALARS[schema.type]
}

/** @param {Record<string, any>} schema @returns {string} */
function fieldsOf({ properties, required = [] }) {
  const fields = Object.entries(properties).map(([name, field]) => {
    const comment = field.description === undefined ? '' : `/** ${field.description} */\n`
    return `${comment}${name}${required.includes(name) ? '' : '?'}: ${typeOf(field)}\n`
  })
  return fields.join('')
}

/** Returns the text of src/client/generated/status.ts. @param {Record<string, any>} schema @returns {string} */
export const statusType = (schema) => `// Generated from src/node/api/responses.ts by \`npm run codegen\`. Do not edit.

/** A replica's self-reported status. It is not validated, and replicas of other releases have fewer or more fields. */
export interface ReportedStatus extends Record<string, unknown> {
${fieldsOf(schema)}}
`
