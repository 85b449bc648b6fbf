/** Typed first-order terms. The specification is written in them once, and is then printed for a solver or evaluated. */

export interface Sort<Name extends string = string> {
  readonly name: Name
}

export const sort = <const Name extends string>(name: Name): Sort<Name> => ({ name })
export const Bool = sort('Bool')
export const Int = sort('Int')

/** An uninterpreted function: a constant of the system, a state variable, or a parameter of an action. */
export interface FunctionSymbol {
  readonly name: string
  readonly parameters: readonly Sort[]
  readonly result: Sort
}

export interface Variable {
  readonly kind: 'variable'
  readonly name: string
  readonly sort: Sort
}

export type Operator = 'and' | 'or' | 'not' | '=>' | 'ite' | '=' | '<' | '<=' | '+' | '-' | 'div'

export interface Quantifier {
  readonly kind: 'forall'
  readonly variables: readonly Variable[]
  readonly body: Expression
  /** The solver instantiates the quantifier wherever it finds all of these terms. They do not affect its meaning. */
  readonly trigger: readonly Expression[]
}

export type Expression =
  | number
  | boolean
  | Variable
  | Quantifier
  | { readonly kind: 'apply'; readonly symbol: FunctionSymbol; readonly operands: readonly Expression[] }
  | { readonly kind: 'operator'; readonly operator: Operator; readonly operands: readonly Expression[] }

/** An expression of a sort. The sort exists only for the type checker. */
export type Term<S extends Sort> =
  | (Exclude<Expression, number | boolean> & { readonly '~sort'?: S })
  | (S extends typeof Int ? number : S extends typeof Bool ? boolean : never)
export type Formula = Term<typeof Bool>
export type Integer = Term<typeof Int>
export type Terms<Sorts extends readonly Sort[]> = { -readonly [I in keyof Sorts]: Term<Sorts[I]> }

export type Declared<P extends readonly Sort[], R extends Sort> = ((...operands: Terms<P>) => Term<R>) & {
  readonly symbol: FunctionSymbol
}

export function declare<const P extends readonly Sort[], R extends Sort>(
  name: string,
  parameters: P,
  result: R,
): Declared<P, R> {
  const symbol = { name, parameters, result }
  return Object.assign((...operands: Terms<P>): Term<R> => ({ kind: 'apply', symbol, operands }), { symbol })
}

const apply = <S extends Sort>(operator: Operator, ...operands: Expression[]): Term<S> => ({
  kind: 'operator',
  operator,
  operands,
})

export const and = (...all: Formula[]): Formula => apply('and', true, ...all)
export const or = (...any: Formula[]): Formula => apply('or', false, ...any)
export const not = (formula: Formula): Formula => apply('not', formula)
export const implies = (premise: Formula, conclusion: Formula): Formula => apply('=>', premise, conclusion)
export const ite = <S extends Sort>(condition: Formula, then: Term<S>, otherwise: Term<S>): Term<S> =>
  apply('ite', condition, then, otherwise)
export const eq = <S extends Sort>(left: Term<S>, right: Term<S>): Formula => apply('=', left, right)
/** Each operand is less than the next. */
export const lt = (...ascending: Integer[]): Formula => apply('<', ...ascending)
/** Each operand is at most the next. */
export const le = (...ascending: Integer[]): Formula => apply('<=', ...ascending)
export const plus = (...summands: Integer[]): Integer => apply('+', ...summands)
export const minus = (left: Integer, right: Integer): Integer => apply('-', left, right)
/** Rounds down. */
export const divide = (term: Integer, divisor: number): Integer => apply('div', term, divisor)
export const max = (left: Integer, right: Integer): Integer => ite<typeof Int>(lt(left, right), right, left)
/** Whether `low < x <= high`. */
export const within = (low: Integer, x: Integer, high: Integer): Formula => and(lt(low, x), le(x, high))

let variableCount = 0

/** @param trigger see {@link Quantifier.trigger}. Without one, the solver chooses. */
export function forall<const Sorts extends readonly Sort[]>(
  sorts: Sorts,
  body: (...variables: Terms<Sorts>) => Formula,
  trigger?: (...variables: Terms<Sorts>) => readonly Expression[],
): Formula {
  const variables = sorts.map((sort): Variable => ({ kind: 'variable', name: `x${variableCount++}`, sort }))
  const terms = variables as unknown as Terms<Sorts>
  return { kind: 'forall', variables, body: body(...terms), trigger: trigger?.(...terms) ?? [] }
}

/** The new value of a state variable, in terms of the old state. */
export interface Assignment {
  readonly symbol: FunctionSymbol
  readonly valueAt: (operands: readonly Expression[]) => Expression
}

/** Assigns a variable at every argument. */
export function assign<P extends readonly Sort[], R extends Sort>(
  { symbol }: Declared<P, R>,
  value: (...operands: Terms<P>) => Term<NoInfer<R>>,
): Assignment {
  return { symbol, valueAt: (operands) => value(...(operands as Terms<P>)) }
}

/** Assigns a variable at one argument: `variable[at] := value`. */
export function set<P extends readonly Sort[], R extends Sort>(
  variable: Declared<P, R>,
  at: Terms<NoInfer<P>>,
  value: Term<NoInfer<R>>,
): Assignment {
  const isAt = (operands: readonly Expression[]): Formula =>
    and(...operands.map((it, i) => apply<typeof Bool>('=', it, at[i] as Expression)))
  return assign(variable, (...operands) => ite(isAt(operands), value, variable(...operands)))
}

/** Assigns a variable wherever its first argument is `first`: `variable[first, ...] := value(...)`. */
export function setRow<F extends Sort, P extends readonly Sort[], R extends Sort>(
  variable: Declared<readonly [F, ...P], R>,
  first: Term<NoInfer<F>>,
  value: (...rest: Terms<P>) => Term<NoInfer<R>>,
): Assignment {
  const { symbol } = variable
  const valueAt = (operands: readonly Expression[]): Expression => {
    const [head, ...rest] = operands
    const old: Expression = { kind: 'apply', symbol, operands }
    return apply('ite', apply('=', head as Expression, first), value(...(rest as Terms<P>)), old)
  }
  return { symbol, valueAt }
}

/** Returns what an expression says about the state after the assignments. It is the same object if they do not affect it. */
export function after(assignments: readonly Assignment[], expression: Expression): Expression {
  if (typeof expression !== 'object' || expression.kind === 'variable') return expression
  if (expression.kind === 'forall') {
    const body = after(assignments, expression.body)
    const isTriggerKept = expression.trigger.every((term) => after(assignments, term) === term)
    return body === expression.body
      ? expression
      : { ...expression, body, trigger: isTriggerKept ? expression.trigger : [] }
  }
  const operands = expression.operands.map((operand) => after(assignments, operand))
  const assignment = expression.kind === 'apply' && assignments.find(({ symbol }) => symbol === expression.symbol)
  if (assignment) return assignment.valueAt(operands)
  return operands.every((operand, i) => operand === expression.operands[i]) ? expression : { ...expression, operands }
}
