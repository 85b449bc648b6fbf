// Compares two texts of print-types.mjs by structure, so a type may get another name.
//
// The compiler's test of assignability cannot replace this. It accepts a removed or renamed optional member, a lost
// parameter, a narrower parameter of a method, and a result that became `any`. It rejects an unchanged class with private
// members, and a result that gained a case.
import ts from 'typescript'

/**
 * Who makes the values of a type. A program `gives` arguments, so their types may only widen. It `takes` results, so
 * they may gain members and cases, but not `undefined` or another kind of value. A type that it only `names` must keep
 * its members and cases.
 * @typedef {'gives' | 'takes' | 'names'} Use
 */
const OPPOSITE = { gives: 'takes', takes: 'gives', names: 'names' }

const PRIVATE = '#private'

/** @param {string} text */
function parse(text) {
  const file = ts.createSourceFile('exports.ts', text, ts.ScriptTarget.Latest, true)
  if (file.parseDiagnostics.length > 0) {
    const [{ start }] = file.parseDiagnostics
    throw new Error(`the list of exports is malformed at: ${text.slice(start, start + 80)}`)
  }
  const types = new Map(file.statements.filter(ts.isTypeAliasDeclaration).map((it) => [it.name.text, it]))
  const constants = file.statements.filter(ts.isVariableStatement).flatMap((it) => it.declarationList.declarations)
  const exported = file.statements
    .filter(ts.isModuleDeclaration)
    .flatMap(({ name: entry, body }) =>
      body.statements[0].exportClause.elements.map((it) => [
        `${entry.text} ${it.name.text}`,
        (it.propertyName ?? it.name).text,
      ]),
    )
  return { types, values: new Map(constants.map((it) => [it.name.text, it.type])), exported: new Map(exported) }
}

/** @param {ts.Node} node */
const nameOf = (node) => (ts.isTypeReferenceNode(node) ? node.typeName.getText() : undefined)
const isObject = (node) => ts.isTypeLiteralNode(node) || ts.isFunctionTypeNode(node)
const isAnything = (node) => ['unknown', 'any'].includes(node.getText())
const shown = (node) => (isObject(node) ? (tagOf(node) ?? 'an object') : node.getText().slice(0, 60))

/** Returns the member that tells the cases of a union apart, such as `kind: 'vote'`. @param {ts.Node} node */
const tagOf = (node) =>
  node.members
    ?.find((it) => ['kind', 'status', 'ok'].includes(it.name?.text) && ts.isLiteralTypeNode(it.type))
    ?.getText()
    .replace(/;$/, '')

/** Returns `string` for a literal string, `Array` for a list, and so on. @param {ts.Node} node */
function kindOf(node) {
  if (isObject(node)) return 'object'
  if (ts.isTupleTypeNode(node)) return 'Array'
  const text = nameOf(node)?.replace(/^Readonly/, '') ?? node.getText()
  if (/^(true|false)$/.test(text)) return 'boolean'
  if (/^-?\d/.test(text)) return text.endsWith('n') ? 'bigint' : 'number'
  return text.startsWith("'") ? 'string' : text
}

/** @param {ts.TypeLiteralNode | ts.FunctionTypeNode} node */
function partsOf(node) {
  const members = ts.isFunctionTypeNode(node) ? [] : node.members
  const named = members.filter(ts.isPropertySignature).map((it) => [it.name.text, it])
  return {
    properties: new Map(named),
    index: members.find(ts.isIndexSignatureDeclaration),
    calls: ts.isFunctionTypeNode(node) ? [node] : members.filter(ts.isCallSignatureDeclaration),
    constructors: members.filter(ts.isConstructSignatureDeclaration),
  }
}

/**
 * Returns the cases of a union that may be the successor of an old case: those of its kind, and among objects those
 * with its tag and with most of its members.
 * @param {ts.TypeNode} old @param {[ts.TypeNode, ts.TypeNode][]} cases @param {boolean} isOnlyObject
 */
function counterparts(old, cases, isOnlyObject) {
  const hasOtherTag = (now) => tagOf(old) !== undefined && tagOf(now) !== undefined && tagOf(now) !== tagOf(old)
  const alike = cases.filter(([now]) => kindOf(now) === kindOf(old) && (isOnlyObject || !hasOtherTag(now)))
  if (!isObject(old)) return alike
  const shared = ([now]) =>
    [...partsOf(old).properties.keys()].filter((name) => partsOf(now).properties.has(name)).length
  const most = Math.max(...alike.map(shared))
  return alike.filter((it) => shared(it) === most)
}

/** Returns the shortest list of findings, or undefined if there is no list. @param {string[][]} lists */
const best = (lists) => lists.toSorted((a, b) => a.length - b.length)[0]

/** @param {{ typeParameters?: readonly ts.TypeParameterDeclaration[] }} old @param {typeof old} now @param {string} at */
function typeParameterChanges({ typeParameters: old = [] }, { typeParameters: now = [] }, at) {
  const required = (list) => list.filter((it) => it.default === undefined).length
  return now.length < old.length || required(now) > required(old) ? [`${at}: has other type parameters`] : []
}

class Comparison {
  /** @type {Map<string, string[]>} */
  #known = new Map()

  /** @param {ReturnType<typeof parse>} old @param {ReturnType<typeof parse>} now */
  constructor(old, now) {
    this.old = old
    this.now = now
  }

  /** @param {ts.TypeNode} old @param {ts.TypeNode} now @param {Use} use @param {string} at @returns {string[]} */
  types(old, now, use, at) {
    const named = this.old.types.get(nameOf(old))
    if (named === undefined) return this.#unions(old, now, use, at)
    // A finding names the nearest named type, so it is the same for each use of that type.
    const key = `${nameOf(old)} ${use} ${now.getText()}`
    if (!this.#known.has(key)) {
      this.#known.set(key, [])
      this.#known.set(key, [...new Set(this.types(named.type, now, use, nameOf(old).replace(/_\d+$/, '')))])
    }
    return this.#known.get(key)
  }

  /** Returns the cases of a type, each with the reference that names it. @returns {[ts.TypeNode, ts.TypeNode][]} */
  #cases(node, side, reference = node) {
    if (ts.isParenthesizedTypeNode(node)) return this.#cases(node.type, side)
    if (ts.isUnionTypeNode(node)) return node.types.flatMap((it) => this.#cases(it, side))
    const named = side.types.get(nameOf(node))
    return named === undefined ? [[node, reference]] : this.#cases(named.type, side, node)
  }

  #unions(oldNode, nowNode, use, at) {
    const [olds, nows] = [this.#cases(oldNode, this.old), this.#cases(nowNode, this.now)]
    const isOpen = (cases) => cases.some(([it]) => isAnything(it))
    if (isOpen(nows)) return use === 'takes' && !isOpen(olds) ? [`${at}: has lost its type`] : []
    if (isOpen(olds)) return use === 'gives' ? [`${at}: no longer accepts everything`] : []
    if (use === 'gives' && oldNode.getText() === 'never') return []
    const lost = olds.flatMap(([old, reference]) => {
      const alike = counterparts(old, nows, olds.filter(([it]) => isObject(it)).length === 1)
      // A result that is always present now breaks nothing.
      if (alike.length === 0 && use !== 'gives' && ['undefined', 'void', 'never'].includes(kindOf(old))) return []
      const place = olds.length > 1 && tagOf(old) !== undefined ? `${at}{${tagOf(old)}}` : at
      const findings = alike
        .map(([now, named]) =>
          reference === old ? this.#case(old, now, use, place) : this.types(reference, named, use, at),
        )
        .filter((it) => it !== undefined)
      return best(findings) ?? [`${at}: has lost ${shown(old)}`]
    })
    const isIgnored = olds.some(([it]) => kindOf(it) === 'void')
    if (use !== 'takes' || isIgnored) return lost
    const added = nows.filter(([now]) => !olds.some(([old]) => kindOf(old) === kindOf(now)))
    return [...lost, ...added.map(([now]) => `${at}: may now be ${kindOf(now)}`)]
  }

  /** Compares two cases of one kind. Returns undefined for literals that do not match. */
  #case(old, now, use, at) {
    if (isObject(old) && isObject(now)) return this.#objects(partsOf(old), partsOf(now), use, at)
    const [olds, nows] = [old, now].map((it) => it.typeArguments ?? it.elements)
    if (olds === undefined || nows === undefined) {
      const isWider = !ts.isLiteralTypeNode(now)
      const isNarrower = !ts.isLiteralTypeNode(old) && use !== 'gives'
      return old.getText() === now.getText() || isWider || isNarrower ? [] : undefined
    }
    const [wasFixed, isFixed] = [old, now].map((it) => nameOf(it)?.startsWith('Readonly'))
    const breaks = use === 'takes' ? wasFixed === false && isFixed : use === 'gives' && wasFixed && isFixed === false
    const isTuple = ts.isTupleTypeNode(now)
    const items = olds.flatMap((it, i) => {
      const other = nows[i] ?? (isTuple ? undefined : nows[0])
      return other === undefined ? [`${at}[${i}]: is missing`] : this.types(it, other, use, `${at}[]`)
    })
    return breaks ? [`${at}: has changed its readonly`, ...items] : items
  }

  #objects(old, now, use, at) {
    // A program cannot make an object with private members. It passes back one that it took.
    if (old.properties.has(PRIVATE) && use === 'gives') return []
    const kept = [...old.properties]
      .filter(([name]) => name !== PRIVATE)
      .flatMap(([name, was]) => {
        const [place, is] = [`${at}.${name}`, now.properties.get(name) ?? now.index]
        if (is === undefined) return [`${place}: is missing`]
        const findings = this.types(was.type, is.type, use, place)
        if (use === 'takes' && !was.questionToken && is.questionToken)
          return [`${place}: may now be absent`, ...findings]
        return findings
      })
    const demanded = [...now.properties]
      .filter(
        ([name, is]) =>
          use === 'gives' &&
          !is.questionToken &&
          (old.properties.get(name)?.questionToken || !old.properties.has(name)),
      )
      .map(([name]) => `${at}.${name}: is now required`)
    const others =
      old.index && (now.index ? this.types(old.index.type, now.index.type, use, `${at}[]`) : [`${at}[]: is missing`])
    const signatures = ['calls', 'constructors'].flatMap((kind) =>
      old[kind].flatMap(
        (was) => best(now[kind].map((is) => this.#signatures(was, is, use, at))) ?? [`${at}: cannot be called`],
      ),
    )
    return [...kept, ...demanded, ...(others ?? []), ...signatures]
  }

  #signatures(old, now, use, at) {
    const kept = old.parameters.flatMap((was, i) => {
      const [place, is] = [`${at}(${was.name.text})`, now.parameters[i]]
      if (is === undefined) return [`${place}: is missing`]
      // An optional parameter accepts `undefined`, although its printed type does not say so.
      if (use === 'takes' && is.questionToken && was.type.getText() === 'undefined') return []
      return this.types(was.type, is.type, OPPOSITE[use], place)
    })
    const isRequired = (it) => it !== undefined && !it.questionToken && !it.dotDotDotToken
    const demanded = now.parameters
      .filter((is, i) => use === 'takes' && isRequired(is) && !isRequired(old.parameters[i]))
      .map((is) => `${at}(${is.name.text}): is now required`)
    const variables = old.typeParameters === undefined ? [] : typeParameterChanges(old, now, at)
    return [...variables, ...kept, ...demanded, ...this.types(old.type, now.type, use, `${at}()`)]
  }
}

/**
 * Returns what a program that was written for the released exports would miss in the current ones.
 * @param {string} released
 * @param {string} current
 * @returns {string[]}
 */
export function compareExports(released, current) {
  const [old, now] = [parse(released), parse(current)]
  const comparison = new Comparison(old, now)
  const findings = [...old.exported].flatMap(([exported, was]) => {
    const is = now.exported.get(exported)
    const name = exported.split(' ').at(-1)
    const [oldValue, oldType] = [old.values.get(was), old.types.get(was)]
    const [value, type] = [now.values.get(is), now.types.get(is)]
    if ((oldValue && !value) || (oldType && !type)) return [`${exported}: is missing`]
    return [
      ...(oldValue ? comparison.types(oldValue, value, 'takes', name) : []),
      ...(oldType
        ? [...typeParameterChanges(oldType, type, name), ...comparison.types(oldType.type, type.type, 'names', name)]
        : []),
    ]
  })
  return [...new Set(findings)]
}
