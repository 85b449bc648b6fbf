import type { Action } from './action.js'
import type { Assignment, Expression, FunctionSymbol, Operator, Quantifier, Variable } from './logic.js'

/** Runs the specification on concrete values. Quantifiers range over finite lists. */

export type Element = number | boolean | string
export type Meaning = (...operands: never[]) => Element

export interface Structure {
  /** The elements of each sort, by its name. */
  readonly domains: Readonly<Record<string, readonly Element[]>>
  /** The meaning of each function, by its name. One without a meaning returns the first element of its sort, if that has a domain. */
  readonly meanings: Readonly<Record<string, Meaning>>
}

type Bindings = Map<string, Element>

const isAscending = (numbers: readonly number[], step: number): boolean =>
  numbers.every((it, i) => i === 0 || (numbers[i - 1] as number) + step <= it)

const ARITHMETIC: Readonly<Partial<Record<Operator, (operands: [number, number, ...number[]]) => Element>>> = {
  '<': (operands) => isAscending(operands, 1),
  '<=': (operands) => isAscending(operands, 0),
  '+': (operands) => operands.reduce((sum, it) => sum + it),
  '-': ([left, right]) => left - right,
  div: ([left, right]) => Math.floor(left / right),
}

export function evaluate(structure: Structure, expression: Expression, bindings: Bindings = new Map()): Element {
  if (typeof expression !== 'object') return expression
  const resultOf = (it: Expression | undefined): Element => evaluate(structure, it as Expression, bindings)
  switch (expression.kind) {
    case 'variable':
      return bindings.get(expression.name) as Element
    case 'forall':
      return holdsForAll(structure, expression, expression.variables, bindings)
    case 'apply':
      return meaningOf(structure, expression.symbol)(...(expression.operands.map(resultOf) as never[]))
    case 'operator': {
      const { operator, operands } = expression
      const [first, second, third] = operands
      if (operator === 'and') return operands.every(resultOf)
      if (operator === 'or') return operands.some(resultOf)
      if (operator === 'not') return !resultOf(first)
      if (operator === '=>') return !resultOf(first) || resultOf(second)
      if (operator === 'ite') return resultOf(resultOf(first) ? second : third)
      if (operator === '=') return resultOf(first) === resultOf(second)
      return ARITHMETIC[operator]?.(operands.map(resultOf) as [number, number]) as Element
    }
  }
}

function holdsForAll(
  structure: Structure,
  quantifier: Quantifier,
  [variable, ...rest]: readonly Variable[],
  bindings: Bindings,
): boolean {
  if (variable === undefined) return evaluate(structure, quantifier.body, bindings) === true
  return domainOf(structure, variable.sort.name).every((it) =>
    holdsForAll(structure, quantifier, rest, bindings.set(variable.name, it)),
  )
}

function domainOf({ domains }: Structure, sort: string): readonly [Element, ...Element[]] {
  const domain = domains[sort]
  if (domain === undefined || domain.length === 0) throw new Error(`the sort ${sort} has no elements`)
  return domain as [Element, ...Element[]]
}

const meaningOf = (structure: Structure, { name, result }: FunctionSymbol): Meaning =>
  structure.meanings[name] ?? (() => domainOf(structure, result.name)[0])

/** Returns the state after simultaneous assignments. Values are computed when they are first read. */
export function assigned(structure: Structure, assignments: readonly Assignment[]): Structure {
  const meanings = { ...structure.meanings }
  for (const { symbol, valueAt } of assignments) {
    const variables = symbol.parameters.map((sort, i): Variable => ({ kind: 'variable', name: `argument${i}`, sort }))
    const expression = valueAt(variables)
    const known = new Map<string, Element>()
    meanings[symbol.name] = (...operands: Element[]): Element => {
      const key = operands.join()
      const value =
        known.get(key) ?? evaluate(structure, expression, new Map(operands.map((it, i) => [`argument${i}`, it])))
      known.set(key, value)
      return value
    }
  }
  return { ...structure, meanings }
}

type Arguments = Readonly<Record<string, Element>>

function withArguments(structure: Structure, action: Action, given: Arguments): Structure {
  const meanings = { ...structure.meanings }
  for (const [key, { name, result }] of Object.entries(action.parameters))
    meanings[name] = () => given[key] ?? domainOf(structure, result.name)[0]
  return { ...structure, meanings }
}

/** Returns the names of the guards, including spare ones, that forbid an action with these parameters. */
export function brokenGuards(structure: Structure, action: Action, parameters: Arguments): readonly string[] {
  const state = withArguments(structure, action, parameters)
  const spare = Object.entries(action.spare).map(([rule, { formula }]) => [rule, formula] as const)
  const broken = [...Object.entries(action.guards), ...spare].filter(([, guard]) => evaluate(state, guard) !== true)
  return broken.map(([rule]) => rule)
}

/** Returns the state after an action, whether or not its guards hold. */
export const step = (structure: Structure, action: Action, parameters: Arguments): Structure =>
  assigned(withArguments(structure, action, parameters), action.effects)
