import { afterAll, describe, expect, it } from 'vitest'
import { prune } from '../../../spec/actions/ledger.ts'
import { sendStop } from '../../../spec/actions/regency.ts'
import { loseDisk } from '../../../spec/actions/restarts.ts'
import { write } from '../../../spec/actions/voting.ts'
import { judgeGuard } from '../../../spec/guards.ts'
import { obligationsOf } from '../../../spec/obligations.ts'
import * as s from '../../../spec/state.ts'
import { Node } from '../../../spec/system.ts'
import { type Action, parameterOf } from '../../../spec/tools/action.ts'
import { type Assignment, after, and, assign, type Formula, not, or } from '../../../spec/tools/logic.ts'
import { scriptOf } from '../../../spec/tools/smt.ts'
import { type Answer, z3 } from '../../../spec/tools/solvers.ts'

const solver = await z3()
afterAll(() => solver.close())

const next = ({ effects }: Action, formula: Formula) => after(effects, formula) as Formula

/** Returns the obligations of durability that have a counterexample once some of an action's effects are replaced. */
async function refuted(action: Action, ...replaced: Assignment[]): Promise<string[]> {
  const kept = action.effects.filter(({ symbol }) => replaced.every((it) => it.symbol !== symbol))
  const names: string[] = []
  for (const { name, premises, goal } of obligationsOf({ ...action, effects: [...kept, ...replaced] })) {
    if (/Stored|excuses/.test(name) && (await solver.check(scriptOf(premises, goal, () => 2))) === 'sat')
      names.push(name)
  }
  return names
}

describe.each([loseDisk, prune])('the durability proof for the action $name', (action) => {
  const actor = parameterOf(action, 'n', Node)
  const isErased = (h) => and(s.holds(actor, h), not(next(action, s.holds(actor, h))))
  const eraseEverywhere = assign(s.holds, (n, h) => and(s.holds(n, h), not(isErased(h))))

  it('fails if the action is changed to erase the block on every node', async () => {
    expect(await refuted(action)).toEqual([])
    expect(await refuted(action, eraseEverywhere)).toEqual([`${action.name}: blocksStored`])
  })

  it('still fails if the action erases the block everywhere and also marks it as legitimately discarded', async () => {
    const excuseAll = assign(s.discarded, (n, h) => or(next(action, s.discarded(n, h)), isErased(h)))
    expect(await refuted(action, eraseEverywhere, excuseAll)).toEqual([`${action.name}: excuses no other node`])
  })
})

describe('the check for whether the proof needs a guard', () => {
  it.each<Answer>(['unknown', 'unsat'])(
    'stays undecided if the solver returns unknown for the general case and %s for small instances',
    async (small) => {
      const check = async (script: string) => (script.includes('declare-datatype') ? small : 'unknown')
      expect((await judgeGuard({ ...solver, check }, sendStop, 'T2: the request is synced')).kind).toBe('undecided')
    },
  )

  it('yields a small counterexample when Z3 cannot decide the general case', async () => {
    const finding = await judgeGuard(solver, write, 'N2: the height is in the window')
    expect(finding).toEqual({ kind: 'needed', obligation: 'write: writes', isSmall: true })
  })

  it('reports the guard as unneeded if the proof holds without it', async () => {
    const padded = { ...sendStop, guards: { ...sendStop.guards, extra: s.entered(parameterOf(sendStop, 'n', Node)) } }
    expect(await judgeGuard(solver, padded, 'extra')).toEqual({ kind: 'unneeded' })
  })
})
