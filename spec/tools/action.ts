import { type Assignment, declare, type Formula, type FunctionSymbol, type Sort, type Term } from './logic.ts'

/** A condition that the code enforces, although the proof does not need it. */
export interface SpareGuard {
  readonly formula: Formula
  /** What it is for instead. */
  readonly purpose: string
}

export interface Behaviour {
  /** Conditions for the action. Each name begins with the rule in docs/internals/consensus.md. */
  readonly guards: Readonly<Record<string, Formula>>
  readonly spare?: Readonly<Record<string, SpareGuard>>
  /** Simultaneous assignments. Everything else stays as it is. */
  readonly effects: readonly Assignment[]
}

/** A step of the system. It can happen at any time, with any parameters that satisfy its guards. */
export interface Action extends Required<Behaviour> {
  readonly name: string
  readonly parameters: Readonly<Record<string, FunctionSymbol>>
}

export function action<Parameters extends Record<string, Sort>>(
  name: string,
  sorts: Parameters,
  behaviour: (parameters: { [Name in keyof Parameters]: Term<Parameters[Name]> }) => Behaviour,
): Action {
  const constants = Object.entries(sorts).map(([key, sort]) => [key, declare(`the_${key}`, [], sort)] as const)
  const terms = Object.fromEntries(constants.map(([key, constant]) => [key, constant()]))
  const parameters = Object.fromEntries(constants.map(([key, { symbol }]) => [key, symbol]))
  return { name, parameters, spare: {}, ...behaviour(terms as never) }
}

export const spare = (purpose: string, formula: Formula): SpareGuard => ({ purpose, formula })

/** @throws Error if the action has no such parameter */
export function parameterOf<S extends Sort>({ name, parameters }: Action, key: string, sort: S): Term<S> {
  const symbol = parameters[key]
  if (symbol?.result !== sort) throw new Error(`the action "${name}" has no parameter ${key} of sort ${sort.name}`)
  return { kind: 'apply', symbol, operands: [] }
}
