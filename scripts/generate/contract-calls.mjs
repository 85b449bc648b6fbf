// Writes the arguments and results of all methods and queries of the built-in contracts as plain interfaces. Clients import these
// instead of the types that the compiler infers from the schemas: they compile fast and can be read.
import { existsSync, readdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import ts from 'typescript'
import { BUILT_IN_CONTRACTS } from '../../dist/src/contracts/index.js'

const root = fileURLToPath(new URL('../..', import.meta.url))
const folder = join(root, 'src/contracts')
const target = join(folder, 'generated')

/** @returns {string[]} names of the built-in contracts in ascending order */
export const contractNames = () =>
  readdirSync(folder)
    .filter((name) => existsSync(join(folder, name, 'contract.ts')) && name !== 'engine')
    .sort()

/** Aliases without a meaning for readers. Their structure is written instead. */
const STRUCTURAL = new Set(['Flat', 'ObjectOf', 'Static'])

class Writer {
  /** Paths of the imported types by name. */
  imports = new Map()
  #checker

  constructor(checker) {
    this.#checker = checker
  }

  /** Returns the text of a type. Named types are imported, others are written out. */
  type(type, indent) {
    const named = type.aliasSymbol ?? (type.isClassOrInterface() ? type.symbol : undefined)
    if (named !== undefined && !STRUCTURAL.has(named.name)) return this.#reference(named)
    if (type.isUnion()) return this.#union(type, indent)
    if (type.isIntersection()) return type.types.map((it) => this.type(it, indent)).join(' & ')
    if (this.#checker.isArrayType(type)) {
      // The formatter removes superfluous parentheses.
      return `readonly (${this.type(this.#checker.getTypeArguments(type)[0], indent)})[]`
    }
    if ((type.flags & ts.TypeFlags.Object) === 0) return this.#checker.typeToString(type).replaceAll('"', "'")
    const properties = type.getProperties().map((property) => this.#property(property, `${indent}  `))
    return properties.length === 0 ? 'Readonly<Record<string, never>>' : `{\n${properties.join('')}${indent}}`
  }

  #reference(symbol) {
    const path = relative(target, symbol.declarations[0].getSourceFile().fileName)
    const known = this.imports.get(symbol.name) ?? path
    if (known !== path) throw new Error(`two types have the name ${symbol.name}: in ${known} and ${path}`)
    this.imports.set(symbol.name, path)
    return symbol.name
  }

  /** Sorts literals, because the compiler orders them by their first use in the whole program. */
  #union(type, indent) {
    const literals = ts.TypeFlags.StringLiteral | ts.TypeFlags.NumberLiteral
    const rankOf = ({ flags }) => (flags & literals ? 0 : flags & ts.TypeFlags.Null ? 2 : 1)
    const literalOf = (it) => (it.flags & literals ? it.value : 0)
    const sorted = [...type.types].sort((a, b) => rankOf(a) - rankOf(b) || (literalOf(a) < literalOf(b) ? -1 : 1))
    const texts = sorted.map((it) => this.type(it, indent))
    return texts.join(' | ').replace('false | true', 'boolean')
  }

  #property(symbol, indent) {
    const isOptional = (symbol.flags & ts.SymbolFlags.Optional) !== 0
    const type = this.#checker.getTypeOfSymbol(symbol)
    const text = this.type(isOptional ? this.#checker.getNonNullableType(type) : type, indent)
    return `${this.#comment(symbol, indent)}${indent}readonly ${symbol.name}${isOptional ? '?' : ''}: ${text}\n`
  }

  #comment(symbol, indent) {
    const text = ts.displayPartsToString(symbol.getDocumentationComment(this.#checker)).replace(/\s+/g, ' ')
    return text === '' ? '' : `${indent}/** ${text} */\n`
  }

  /** Writes one interface with a signature for each method or query. */
  calls(name, about, definitions, described) {
    const signatures = definitions.getProperties().map((symbol) => {
      const [args, result] = this.#checker.getTypeArguments(this.#checker.getTypeOfSymbol(symbol))
      return `  /** ${described[symbol.name].summary} */\n  ${symbol.name}(args: ${this.type(args, '  ')}): ${this.type(result, '  ')}\n`
    })
    return `/** ${about} */\nexport interface ${name} {\n${signatures.join('\n')}}\n`
  }
}

/** The text of src/contracts/generated/calls.ts. */
export function contractCalls(names) {
  const files = names.map((name) => join(folder, name, 'contract.ts'))
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile)
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, root)
  const program = ts.createProgram(files, { ...options, noEmit: true, incremental: false, types: [] })
  const checker = program.getTypeChecker()
  const writer = new Writer(checker)
  const titles = names.map((name) => name[0].toUpperCase() + name.slice(1))
  const firstExport = (file) => checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))[0]
  const definitionIn = (file) => {
    const type = checker.getTypeOfSymbol(firstExport(file))
    // A contract with several versions is a function of its rules.
    return type.getCallSignatures()[0]?.getReturnType() ?? type
  }
  const interfaces = files.flatMap((file, i) => {
    const member = (name) => checker.getTypeOfSymbol(definitionIn(file).getProperty(name))
    const { methods, queries } = BUILT_IN_CONTRACTS.findLast((it) => it.name === names[i])
    return [
      writer.calls(`${titles[i]}Methods`, `Methods of the contract \`${names[i]}\`.`, member('methods'), methods),
      writer.calls(`${titles[i]}Queries`, `Queries of the contract \`${names[i]}\`.`, member('queries'), queries),
    ]
  })
  const imports = [...writer.imports].map(([name, path]) => `import type { ${name} } from '${path}'\n`)
  const all = names.map(
    (name, i) =>
      `  readonly ${name}: { readonly methods: ${titles[i]}Methods; readonly queries: ${titles[i]}Queries }\n`,
  )
  return `// Made by scripts/generate/codegen.mjs from the schemas and handlers of the contracts.
${imports.sort().join('')}
/** Methods and queries of the built-in contracts, by the name of the contract. */
export interface BuiltInCalls {\n${all.join('')}}\n
${interfaces.join('\n')}`
}
