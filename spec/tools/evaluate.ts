import type { Action } from './action.ts'
import type { Assignment, Expression, FunctionSymbol, Operator, Quantifier, Variable } from './logic.ts'

/** Runs the specification on concrete values. Quantifiers range over finite lists. */

export type Element = number | boolean | string
export type Meaning = (...operands: never[]) => Element
type Arguments = Readonly<Record<string, Element>>

export interface Structure {
  /** The elements of each sort, by its name. */
  readonly domains: Readonly<Record<string, readonly Element[]>>
  /** The meaning of each function, by its name. One without a meaning returns the first element of its sort, if that has a domain. */
  readonly meanings: Readonly<Record<string, Meaning>>
  /** Meanings that take precedence. The simulator gives them for each step, without copying the others. */
  readonly overrides?: Readonly<Record<string, Meaning>>
}

/** The values of variables, and of the parameters of an action, by their names. */
type Bindings = Map<string, Element>
/** An expression as a closure. The simulator evaluates each guard millions of times. */
type Compiled = (structure: Structure, bindings: Bindings) => Element

const isAscending = (numbers: readonly number[], step: number): boolean =>
  numbers.every((it, i) => i === 0 || (numbers[i - 1] as number) + step <= it)

function compileOperator(operator: Operator, operands: readonly Compiled[]): Compiled {
  const [first, second, third] = operands as [Compiled, Compiled, Compiled]
  const numbers = (s: Structure, b: Bindings): number[] => operands.map((it) => it(s, b) as number)
  const byOperator: Readonly<Record<Operator, Compiled>> = {
    and: (s, b) => operands.every((it) => it(s, b)),
    or: (s, b) => operands.some((it) => it(s, b)),
    not: (s, b) => !first(s, b),
    '=>': (s, b) => !first(s, b) || second(s, b),
    ite: (s, b) => (first(s, b) ? second(s, b) : third(s, b)),
    '=': (s, b) => first(s, b) === second(s, b),
    '<': (s, b) => isAscending(numbers(s, b), 1),
    '<=': (s, b) => isAscending(numbers(s, b), 0),
    '+': (s, b) => numbers(s, b).reduce((sum, it) => sum + it),
    '-': (s, b) => (first(s, b) as number) - (second(s, b) as number),
    div: (s, b) => Math.floor((first(s, b) as number) / (second(s, b) as number)),
  }
  return byOperator[operator]
}

function compileApplication({ name, result }: FunctionSymbol, operands: readonly Compiled[]): Compiled {
  return (s, b) => {
    const parameter = operands.length === 0 ? b.get(name) : undefined
    if (parameter !== undefined) return parameter
    const meaning = s.overrides?.[name] ?? s.meanings[name]
    return meaning === undefined ? domainOf(s, result.name)[0] : meaning(...(operands.map((it) => it(s, b)) as never[]))
  }
}

function compileQuantifier({ variables, body }: Quantifier): Compiled {
  const forAll =
    (inner: Compiled, { name, sort }: Variable): Compiled =>
    (s, b) =>
      domainOf(s, sort.name).every((it) => inner(s, b.set(name, it)) === true)
  return variables.reduceRight(forAll, compile(body))
}

const compiled = new WeakMap<object, Compiled>()

function compile(expression: Expression): Compiled {
  if (typeof expression !== 'object') return () => expression
  if (expression.kind === 'variable') return (_, b) => b.get(expression.name) as Element
  let closure = compiled.get(expression)
  if (closure !== undefined) return closure
  if (expression.kind === 'forall') closure = compileQuantifier(expression)
  else if (expression.kind === 'apply')
    closure = compileApplication(expression.symbol, expression.operands.map(compile))
  else closure = compileOperator(expression.operator, expression.operands.map(compile))
  compiled.set(expression, closure)
  return closure
}

export const evaluate = (structure: Structure, expression: Expression, bindings: Bindings = new Map()): Element =>
  compile(expression)(structure, bindings)

function domainOf({ domains }: Structure, sort: string): readonly [Element, ...Element[]] {
  const domain = domains[sort]
  if (domain === undefined || domain.length === 0) throw new Error(`the sort ${sort} has no elements`)
  return domain as [Element, ...Element[]]
}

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

function withArguments(structure: Structure, action: Action, given: Arguments): Structure {
  const meanings = { ...structure.meanings }
  for (const [key, { name, result }] of Object.entries(action.parameters))
    meanings[name] = () => given[key] ?? domainOf(structure, result.name)[0]
  return { ...structure, meanings }
}

/** Returns the names of the guards, including spare ones, that forbid an action with these parameters. */
export function brokenGuards(structure: Structure, action: Action, parameters: Arguments): readonly string[] {
  const bindings: Bindings = new Map()
  for (const key in parameters) {
    const symbol = action.parameters[key]
    if (symbol !== undefined) bindings.set(symbol.name, parameters[key] as Element)
  }
  const broken: string[] = []
  for (const [rule, guard] of guardsOf(action)) if (guard(structure, bindings) !== true) broken.push(rule)
  return broken
}

const guards = new WeakMap<Action, readonly (readonly [string, Compiled])[]>()

function guardsOf(action: Action): readonly (readonly [rule: string, guard: Compiled])[] {
  const known = guards.get(action)
  if (known !== undefined) return known
  const spare = Object.entries(action.spare).map(([rule, { formula }]) => [rule, formula] as const)
  const all = [...Object.entries(action.guards), ...spare].map(([rule, guard]) => [rule, compile(guard)] as const)
  guards.set(action, all)
  return all
}

/** Returns the state after an action, whether or not its guards hold. */
export const step = (structure: Structure, action: Action, parameters: Arguments): Structure =>
  assigned(withArguments(structure, action, parameters), action.effects)
