// Derives the JSON Schemas of the OpenAPI document from the types and doc comments in src/node/api/responses.ts.
import { fileURLToPath } from 'node:url'
import ts from 'typescript'

const RESPONSES = fileURLToPath(new URL('../../src/node/api/responses.ts', import.meta.url))
const OPTIONS = { module: ts.ModuleKind.NodeNext, strict: true, lib: ['lib.es2025.d.ts'], types: [] }
const { TypeFlags } = ts

/** The aliases that say more than their primitive type. */
const ALIASES = new Map([
  ['Digest', { type: 'string', pattern: '^[0-9a-f]{64}$' }],
  ['Fractional', { type: 'number' }],
])

/** The compiler forgets the alias of a primitive, so it is read from the declaration. @returns {ts.Node | undefined} */
function nameIn(node) {
  if (node === undefined) return undefined
  if (ts.isTypeReferenceNode(node)) return node.typeName
  if (ts.isArrayTypeNode(node)) return nameIn(node.elementType)
  return nameIn(node.types?.[0] ?? node.type)
}

class Converter {
  /** Everything that keeps a type from being published, so that one run reports it all. */
  problems = new Set()

  /** @param {ts.TypeChecker} checker */
  constructor(checker) {
    this.checker = checker
  }

  /** Follows imports and re-exports. @param {ts.Symbol} symbol */
  resolved(symbol) {
    return symbol.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(symbol) : symbol
  }

  /** @param {ts.Symbol} symbol */
  comment(symbol) {
    const deprecated = symbol.getJsDocTags(this.checker).find(({ name }) => name === 'deprecated')
    const text = ts.displayPartsToString(deprecated?.text ?? symbol.getDocumentationComment(this.checker))
    return text === '' ? undefined : { description: text.replace(/\s+/g, ' '), ...(deprecated && { deprecated: true }) }
  }

  /** @param {ts.Type} given @param {string} at path for messages @param {string} [alias] name in the declaration */
  schema(given, at, alias) {
    const { checker } = this
    const type = given.isTypeParameter() ? (given.getDefault() ?? given) : given
    if (type.flags & TypeFlags.Unknown) return {}
    const cases = (type.isUnion() ? type.types : [type]).filter((it) => !(it.flags & TypeFlags.Undefined))
    if (cases.some((it) => it.flags & TypeFlags.Null)) {
      const schema = this.schema(checker.getNonNullableType(type), at, alias)
      return { ...schema, type: [schema.type, 'null'] }
    }
    if (cases.every((it) => it.flags & TypeFlags.BooleanLiteral))
      return { type: 'boolean', ...(cases.length === 1 && { const: checker.typeToString(cases[0]) === 'true' }) }
    if (cases.every((it) => it.isStringLiteral())) {
      // A later release may add values, which `enum` would forbid. Their order must not depend on the compiler's.
      const values = cases.map(({ value }) => value).sort()
      return { type: 'string', ...(values.length === 1 ? { const: values[0] } : { 'x-extensible-enum': values }) }
    }
    return cases.length === 1 ? this.#single(cases[0], at, alias) : this.#unsupported(type, at)
  }

  #single(type, at, alias) {
    const { checker } = this
    if (checker.isArrayType(type))
      return { type: 'array', items: this.schema(checker.getTypeArguments(type)[0], `${at}[]`, alias) }
    if (ALIASES.has(alias)) return ALIASES.get(alias)
    const parts = type.isIntersection() ? type.types : [type]
    if (parts.some((it) => it.flags & TypeFlags.String)) return { type: 'string' }
    if (type.flags & TypeFlags.Number) return { type: 'integer' }
    if (type.flags & TypeFlags.NonPrimitive) return { type: 'object' }
    const isData = parts.every((it) => it.flags & TypeFlags.Object && it.getCallSignatures().length === 0)
    if (!isData) return this.#unsupported(type, at)
    const values = type.getStringIndexType()
    if (values !== undefined) return { type: 'object', additionalProperties: this.schema(values, `${at}[]`) }
    const fields = checker.getPropertiesOfType(type)
    const isRequired = (field) => !this.#mayBeAbsent(field)
    return {
      type: 'object',
      properties: Object.fromEntries(fields.map((field) => [field.name, this.#field(field, `${at}.${field.name}`)])),
      required: fields.filter(isRequired).map(({ name }) => name),
      additionalProperties: true,
    }
  }

  /** JSON leaves out a field that is `undefined`. @param {ts.Symbol} field */
  #mayBeAbsent(field) {
    const type = this.checker.getTypeOfSymbol(field)
    const isUndefined = type.isUnion() && type.types.some((it) => it.flags & TypeFlags.Undefined)
    return isUndefined || (field.flags & ts.SymbolFlags.Optional) !== 0
  }

  /** A field without a doc comment gets that of its type. @param {ts.Symbol} field */
  #field(field, at) {
    const [declaration] = field.declarations
    const name = nameIn(declaration.type)
    const comment = this.comment(field) ?? (name && this.comment(this.resolved(this.checker.getSymbolAtLocation(name))))
    if (comment === undefined) {
      const file = declaration.getSourceFile()
      const { line } = file.getLineAndCharacterOfPosition(declaration.getStart())
      this.problems.add(`${file.fileName}:${line + 1}: ${field.name} needs a doc comment`)
    }
    return { ...comment, ...this.schema(this.checker.getTypeOfSymbol(field), at, name?.getText()) }
  }

  #unsupported(type, at) {
    this.problems.add(`${at}: the type ${this.checker.typeToString(type)} has no JSON Schema`)
    return {}
  }
}

/**
 * Returns the schema of each type that a file exports, by its name.
 * @throws Error if a field has no description, or a type that JSON cannot express
 */
export function schemasOf(path) {
  const program = ts.createProgram([path], OPTIONS)
  const checker = program.getTypeChecker()
  const converter = new Converter(checker)
  const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(path)))
  const schemas = exported.map((it) => {
    const symbol = converter.resolved(it)
    const schema = converter.schema(checker.getDeclaredTypeOfSymbol(symbol), it.name)
    return [it.name, { title: it.name, ...converter.comment(symbol), ...schema }]
  })
  if (converter.problems.size > 0) throw new Error([...converter.problems].join('\n'))
  return Object.fromEntries(schemas)
}

/** Returns the schema of each HTTP response by its name. */
export const responseSchemas = () => schemasOf(RESPONSES)

/** Returns the text of src/node/api/generated/schemas.ts. */
export function schemasModule(byName) {
  const schemas = Object.entries(byName).sort(([a], [b]) => (a < b ? -1 : 1))
  return `// Generated from ../responses.ts by \`npm run codegen\`. Do not edit.
type Name = ${schemas.map(([name]) => `'${name}'`).join(' | ')}
export const SCHEMAS: Readonly<Record<Name, Readonly<Record<string, unknown>>>> = {
${schemas.map(([name, schema]) => `  ${name}: ${JSON.stringify(schema)},\n`).join('')}}
`
}
