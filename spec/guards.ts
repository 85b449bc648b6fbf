import { type Obligation, obligationsOf } from './obligations.ts'
import { Value } from './system.ts'
import type { Action } from './tools/action.ts'
import { type SortSizes, scriptOf } from './tools/smt.ts'
import type { Solver } from './tools/solvers.ts'

/** Finds out whether the proof needs a guard. Only a counterexample shows that: a solver may give up on a true claim. */

/** Numbers of nodes, quorums, values and so on among which to search for a counterexample. */
const SMALL_SIZES: readonly SortSizes[] = [() => 1, (sort) => (sort === Value.name ? 2 : 1), () => 2]

export type Finding =
  | { readonly kind: 'needed'; readonly obligation: string; readonly isSmall: boolean }
  | { readonly kind: 'undecided'; readonly obligations: readonly string[] }
  | { readonly kind: 'unneeded' }

export async function judgeGuard(solver: Solver, action: Action, rule: string): Promise<Finding> {
  const { [rule]: _, ...guards } = action.guards
  const undecided: string[] = []
  for (const obligation of obligationsOf({ ...action, guards })) {
    const answer = await solver.check(scriptOf(obligation.premises, obligation.goal))
    if (answer === 'unsat') continue
    if (answer === 'sat') return { kind: 'needed', obligation: obligation.name, isSmall: false }
    if (await hasSmallCounterexample(solver, obligation))
      return { kind: 'needed', obligation: obligation.name, isSmall: true }
    undecided.push(obligation.name)
  }
  return undecided.length > 0 ? { kind: 'undecided', obligations: undecided } : { kind: 'unneeded' }
}

async function hasSmallCounterexample(solver: Solver, { premises, goal }: Obligation): Promise<boolean> {
  for (const sizeOf of SMALL_SIZES) {
    if ((await solver.check(scriptOf(premises, goal, sizeOf))) === 'sat') return true
  }
  return false
}

export function describeFinding(finding: Finding): string {
  switch (finding.kind) {
    case 'needed':
      return `breaks ${finding.obligation}${finding.isSmall ? ' (in a small system)' : ''}`
    case 'undecided':
      return `undecided: no proof and no counterexample for ${finding.obligations.join(', ')}`
    case 'unneeded':
      return 'the proof survives'
  }
}
