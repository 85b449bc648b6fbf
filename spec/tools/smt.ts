import type { Expression, FunctionSymbol } from './logic.ts'

export type SortSizes = (sort: string) => number

/**
 * Returns an SMT-LIB script that is unsatisfiable if and only if the premises imply the goal.
 * @param sizeOf fixes the number of elements of each abstract sort. Integers stay unbounded, so a model is still a real
 *   counterexample, but `unsat` then proves nothing.
 */
export function scriptOf(premises: readonly Expression[], goal: Expression, sizeOf?: SortSizes): string {
  const printer = new Printer()
  const assertions = [...premises.map((it) => printer.print(it)), `(not ${printer.print(goal)})`]
  const sorts = [...printer.sorts].filter((name) => name !== 'Int' && name !== 'Bool')
  const declarationOf = ({ name, parameters, result }: FunctionSymbol): string =>
    `(declare-fun ${name} (${parameters.map((it) => it.name).join(' ')}) ${result.name})`
  return [
    '(set-logic ALL)',
    ...sorts.map((name) => sortDeclaration(name, sizeOf?.(name))),
    ...[...printer.symbols].map(declarationOf),
    ...assertions.map((text) => `(assert ${text})`),
    '(check-sat)',
  ].join('\n')
}

function sortDeclaration(name: string, size: number | undefined): string {
  if (size === undefined) return `(declare-sort ${name} 0)`
  const elements = Array.from({ length: size }, (_, i) => `(${name}_${i})`)
  return `(declare-datatype ${name} (${elements.join(' ')}))`
}

class Printer {
  readonly sorts = new Set<string>()
  /** Two symbols with one name are declared twice, which the solver rejects. */
  readonly symbols = new Set<FunctionSymbol>()
  /** Variables are numbered per script, so that an edit elsewhere cannot change how the solver searches. */
  readonly #variables = new Map<string, string>()

  print(expression: Expression): string {
    if (typeof expression === 'boolean') return `${expression}`
    if (typeof expression === 'number') return expression < 0 ? `(- ${-expression})` : `${expression}`
    switch (expression.kind) {
      case 'variable':
        return this.#nameOf(expression.name)
      case 'operator':
        return this.#call(expression.operator, expression.operands)
      case 'apply': {
        const { symbol, operands } = expression
        this.symbols.add(symbol)
        for (const { name } of [...symbol.parameters, symbol.result]) this.sorts.add(name)
        return this.#call(symbol.name, operands)
      }
      case 'forall': {
        const { variables, body, trigger } = expression
        for (const { sort } of variables) this.sorts.add(sort.name)
        const bound = variables.map(({ name, sort }) => `(${this.#nameOf(name)} ${sort.name})`).join(' ')
        const pattern = trigger.map((it) => this.print(it)).join(' ')
        return `(forall (${bound}) ${pattern === '' ? this.print(body) : `(! ${this.print(body)} :pattern (${pattern}))`})`
      }
    }
  }

  #call(name: string, operands: readonly Expression[]): string {
    const texts = operands.map((it) => this.print(it))
    if (texts.length === 1 && (name === 'and' || name === 'or')) return texts.join('')
    return texts.length === 0 ? name : `(${name} ${texts.join(' ')})`
  }

  #nameOf(variable: string): string {
    const name = this.#variables.get(variable) ?? `x${this.#variables.size}`
    this.#variables.set(variable, name)
    return name
  }
}
