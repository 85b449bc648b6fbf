// Writes the exports of a build as one flat text in the syntax of TypeScript. Comments, private members and `readonly`
// of properties are left out, and a type parameter becomes its constraint.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'

const { TypeFlags: T, SymbolFlags: S } = ts
const PLAIN =
  T.Any |
  T.Unknown |
  T.Never |
  T.Void |
  T.Undefined |
  T.Null |
  T.NonPrimitive |
  T.ESSymbol |
  T.String |
  T.Number |
  T.BigInt |
  T.Boolean |
  T.Literal
const HIDDEN = ts.ModifierFlags.Private | ts.ModifierFlags.Protected
const WIDTH = 150

/** Prints types, and collects a declaration for each named type of the build that it meets. */
class Printer {
  /** @type {Map<string, string>} */
  declarations = new Map()
  /** @type {Map<ts.Type, string>} */
  #names = new Map()
  /** @type {Set<string>} */
  #taken = new Set()
  /** The types without a name that are being printed. @type {Set<ts.Type>} */
  #open = new Set()

  /** @param {ts.TypeChecker} checker @param {string} folder of the build's own declarations */
  constructor(checker, folder) {
    this.checker = checker
    this.folder = folder
  }

  /** Returns a free name. @param {string} name */
  reserve(name) {
    let free = name
    for (let count = 2; this.#taken.has(free); count++) free = `${name}_${count}`
    this.#taken.add(free)
    return free
  }

  /** Gives a type the name under which it is exported. @param {ts.Type} type @param {string} name */
  call(type, name) {
    if (!this.#names.has(type) && this.#ownName(type) !== undefined) this.#names.set(type, name)
  }

  /** Prints a type as another one. @param {ts.Type} type @param {string} name */
  replace(type, name) {
    this.#names.set(type, name)
  }

  /** Returns the definition of an exported type. @param {ts.Type} type @param {string} name */
  definition(type, name) {
    return this.#names.get(type) === name ? this.#body(type, true) : this.print(type, true)
  }

  /** @param {ts.Type} type @returns {string} */
  print(type, isTop = false) {
    const known = this.#names.get(type)
    if (known !== undefined) return known
    // A type that contains itself needs a name, or its text has no end.
    const own = this.#open.has(type) ? 'Recursive' : this.#ownName(type)
    if (own === undefined) return this.#unnamed(type, isTop)
    const name = this.reserve(own)
    this.#names.set(type, name)
    const body = this.#body(type, true)
    // Instances of a generic type often look the same.
    const twin = name === own ? undefined : this.declaredAs(body, own)
    const isUsed = [body, ...this.declarations.values()].some((text) => new RegExp(`\\b${name}\\b`).test(text))
    if (twin === undefined || isUsed) this.declarations.set(name, `type ${name} = ${body}`)
    else this.#names.set(type, twin)
    return this.#names.get(type) ?? name
  }

  /** @param {ts.Type} type @param {boolean} isTop */
  #unnamed(type, isTop) {
    this.#open.add(type)
    const body = this.#body(type, isTop)
    this.#open.delete(type)
    return body
  }

  /** Returns the name of the type with this definition. @param {string} body @param {string} start of that name */
  declaredAs(body, start = '') {
    return [...this.declarations].find(([it, text]) => it.startsWith(start) && text === `type ${it} = ${body}`)?.[0]
  }

  /** @param {ts.Symbol | undefined} symbol */
  #isOwn(symbol) {
    return symbol?.declarations?.[0]?.getSourceFile().fileName.startsWith(this.folder) === true
  }

  /** @param {ts.Type} type */
  #ownName(type) {
    if (type.flags & (PLAIN | T.Instantiable)) return undefined
    if (this.#isOwn(type.aliasSymbol) && type.aliasTypeArguments === undefined) return type.aliasSymbol?.name
    return this.#isInstance(type) && this.#isOwn(type.symbol) ? type.symbol.name : undefined
  }

  /** @param {ts.Type} type */
  #isInstance(type) {
    return (
      (type.objectFlags & (ts.ObjectFlags.ClassOrInterface | ts.ObjectFlags.Reference)) !== 0 &&
      type.symbol !== undefined
    )
  }

  /** @param {ts.Type} type @param {boolean} isTop @returns {string} */
  #body(type, isTop) {
    const { checker } = this
    // The wording of a sentence is no part of the interface.
    if (type.isStringLiteral() && /[ '\\]/.test(type.value)) return 'string'
    if (type.flags & PLAIN) return checker.typeToString(type).replaceAll('"', "'")
    if (type.flags & T.StringLike) return 'string'
    if (type.flags & T.UniqueESSymbol) return 'symbol'
    if (type.flags & T.Instantiable) {
      const bound = type.flags & T.TypeParameter ? checker.getBaseConstraintOfType(type) : undefined
      return bound === undefined ? 'unknown' : this.print(bound)
    }
    if (type.isUnion()) return this.#union(type.types, isTop)
    if (checker.isArrayType(type) || checker.isTupleType(type)) return this.#list(type)
    if (type.isIntersection()) {
      const primitive = type.types.find((part) => part.flags & PLAIN)
      if (primitive !== undefined) return `Branded<${this.print(primitive)}>`
    } else if (this.#isInstance(type) && !this.#isOwn(type.symbol)) return this.#foreign(type)
    return this.#object(type, isTop)
  }

  /** @param {readonly ts.Type[]} types @param {boolean} isTop */
  #union(types, isTop) {
    const options = new Set(types.map((it) => this.#operand(it)))
    if (options.has('true') && options.has('false')) options.add('boolean').delete('true') && options.delete('false')
    const sorted = [...options].sort()
    return isTop ? wrapped(sorted, ' | ') : sorted.join(' | ')
  }

  /** @param {ts.Type} type */
  #operand(type) {
    const text = this.print(type)
    return /^[(<]/.test(text) ? `(${text})` : text
  }

  /** @param {ts.TypeReference} type */
  #list(type) {
    const items = this.checker.getTypeArguments(type).map((it) => this.print(it))
    if (this.checker.isArrayType(type)) return `${type.symbol.name}<${items[0]}>`
    return `[${items.slice(0, type.target.elementFlags.length).join(', ')}]`
  }

  /** Types of the platform and of other packages keep their name. @param {ts.TypeReference} type */
  #foreign(type) {
    const { name } = type.symbol
    const hasContent = /^(Promise|(Readonly)?(Map|Set)|(Async)?(Generator|Iterable|IterableIterator))$/.test(name)
    const content = hasContent ? this.checker.getTypeArguments(type).slice(0, type.target.typeParameters?.length) : []
    // The prefix keeps them apart from types of the build with the same name.
    if (!hasContent) return name === 'Uint8Array' ? name : `lib.${name}`
    return `${name}<${content.map((it) => this.print(it)).join(', ')}>`
  }

  /** @param {ts.Type} type @param {boolean} isTop */
  #object(type, isTop) {
    const { checker } = this
    const isPublic = ({ name, valueDeclaration: at }) =>
      !/^(#|__[@#]|prototype$)/.test(name) && (at === undefined || !(ts.getCombinedModifierFlags(at) & HIDDEN))
    // What every error inherits differs between versions of TypeScript.
    const isInherited = (it) => type.symbol?.flags & S.Class && it.declarations !== undefined && !this.#isOwn(it)
    const properties = checker
      .getPropertiesOfType(type)
      .filter((it) => isPublic(it) && !(isInherited(it) && it.name !== 'message'))
    const calls = type.getCallSignatures()
    if (calls.length === 1 && properties.length === 0) return this.#signature(calls[0], ' =>')
    const constructors = type
      .getConstructSignatures()
      .filter((it) => isPublic({ name: '', valueDeclaration: it.declaration }))
    const isSealed = checker.getPropertiesOfType(type).some(({ name }) => name.includes('#'))
    const members = [
      ...(isSealed ? ["'#private': never"] : []),
      ...calls.map((it) => this.#signature(it, ':')),
      ...constructors.map((it) => `new ${this.#signature(it, ':')}`),
      ...checker.getIndexInfosOfType(type).map((it) => `[key: string]: ${this.print(it.type)}`),
      ...properties.map((it) => this.#property(it)).sort(),
    ]
    const line = `{ ${members.join('; ')} }`
    return isTop && line.length > WIDTH ? `{\n  ${wrapped(members, '; ')}\n}` : line
  }

  /** @param {ts.Symbol} symbol */
  #property(symbol) {
    const name = /^[A-Za-z_]\w*$/.test(symbol.name) ? symbol.name : `'${symbol.name}'`
    const isOptional = (symbol.flags & S.Optional) !== 0
    const type = this.checker.getTypeOfSymbol(symbol)
    return isOptional ? `${name}?: ${this.#defined(type)}` : `${name}: ${this.print(type)}`
  }

  /** Prints the type of something optional. @param {ts.Type} type */
  #defined(type) {
    if (!type.isUnion()) return this.print(type)
    return this.#union(
      type.types.filter((it) => !(it.flags & T.Undefined)),
      false,
    )
  }

  /** @param {ts.Signature} signature @param {string} arrow */
  #signature(signature, arrow) {
    const parameters = signature.parameters.map((symbol) => {
      const at = symbol.valueDeclaration
      const type = this.checker.getTypeOfSymbol(symbol)
      const name = symbol.name.startsWith('__') ? 'options' : symbol.name
      if (at?.dotDotDotToken !== undefined) return `...${name}: ${this.print(type)}`
      return at?.questionToken === undefined ? `${name}: ${this.print(type)}` : `${name}?: ${this.#defined(type)}`
    })
    const variables = typeParameters(signature.typeParameters?.map((it) => it.symbol.declarations[0]))
    return `${variables}(${parameters.join(', ')})${arrow} ${this.print(signature.getReturnType())}`
  }
}

/** @param {readonly ts.TypeParameterDeclaration[]} [declared] */
const typeParameters = (declared = []) =>
  declared.length === 0 ? '' : `<${declared.map((it) => `${it.name.text}${it.default ? ' = any' : ''}`).join(', ')}>`

/** Joins parts, and starts a new line where one is full. @param {readonly string[]} parts @param {string} separator */
function wrapped(parts, separator) {
  const lines = []
  for (const part of parts) {
    if (lines.length > 0 && lines.at(-1).length + part.length < WIDTH) lines.push(`${lines.pop()}${separator}${part}`)
    else lines.push(part)
  }
  return lines.join(`${separator.trimEnd()}\n  `)
}

/** Returns a module with the types that the client gives to each call. They are generic, so no export shows them. */
function callsModule(contracts, client) {
  const calls = (name, kind, names) =>
    Object.keys(names).map(
      (it) => `${it}: (args: C.${kind}Args<'${name}', '${it}'>) => C.${kind}Result<'${name}', '${it}'>`,
    )
  const constants = contracts.flatMap(({ name, methods, queries }) => [
    `export declare const ${name}Submit: { ${calls(name, 'Method', methods).join('; ')} }`,
    `export declare const ${name}Query: { ${calls(name, 'Query', queries).join('; ')} }`,
  ])
  return [`import type * as C from ${JSON.stringify(client)}`, ...constants].join('\n')
}

/**
 * @param {string} build folder with package.json and dist/
 * @param {readonly { name: string, methods: object, queries: object }[]} contracts its built-in contracts
 * @returns {string}
 */
export function printExports(build, contracts) {
  const folder = join(build, 'dist/src')
  const { exports } = JSON.parse(readFileSync(join(build, 'package.json'), 'utf8'))
  const entries = Object.entries(exports).map(([entry, { types }]) => [join('etalon', entry), join(build, types)])
  const callsPath = join(folder, 'typed-calls.d.ts')
  const client = join(build, exports['./client'].types).replace(/\.d\.ts$/, '.js')
  entries.push(['typed calls', callsPath])
  const options = { module: ts.ModuleKind.NodeNext, lib: ['lib.es2024.d.ts', 'lib.dom.d.ts'], types: [], strict: true }
  const host = ts.createCompilerHost(options)
  host.readFile = (path) => (path === callsPath ? callsModule(contracts, client) : ts.sys.readFile(path))
  const program = ts.createProgram(
    entries.map(([, path]) => path),
    options,
    host,
  )
  const checker = program.getTypeChecker()
  const printer = new Printer(checker, folder)

  /** @type {Map<ts.Symbol, string>} */
  const names = new Map()
  const modules = entries.map(([entry, path]) => {
    const listed = checker
      .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(path)))
      .map((exported) => {
        const symbol = exported.flags & S.Alias ? checker.getAliasedSymbol(exported) : exported
        if (!names.has(symbol)) names.set(symbol, printer.reserve(exported.name))
        const name = names.get(symbol)
        return name === exported.name ? name : `${name} as ${exported.name}`
      })
    return `declare module '${entry}' { export {\n  ${wrapped(listed.sort(), ', ')}\n} }`
  })
  const types = [...names].filter(([symbol]) => symbol.flags & S.Type)
  for (const [symbol, name] of types) printer.call(checker.getDeclaredTypeOfSymbol(symbol), name)
  // The type of a built-in contract repeats its calls.
  for (const [symbol, name] of names) {
    if (contracts.some((it) => it.name === name)) printer.replace(checker.getTypeOfSymbol(symbol), 'Contract')
  }
  for (const [symbol, name] of types) {
    const variables = typeParameters(symbol.declarations.find((it) => it.typeParameters)?.typeParameters)
    const definition = printer.definition(checker.getDeclaredTypeOfSymbol(symbol), name)
    printer.declarations.set(name, `type ${name}${variables} = ${definition}`)
  }
  const values = [...names]
    .filter(([symbol]) => symbol.flags & S.Value)
    .map(([symbol, name]) => {
      const text = printer.print(checker.getTypeOfSymbol(symbol), true)
      return `declare const ${name}: ${(text.includes('\n') && printer.declaredAs(text)) || text}`
    })
  return `${[modules, values.sort(), [...printer.declarations.values()].sort()].map((it) => it.join('\n')).join('\n\n')}\n`
}
