import { expect, it } from 'vitest'
import { defaultBudgets, PeerBudgets } from '../../src/replica/peering/peer-budgets.ts'
import { silent } from '../support/in-process.ts'

it.each(['checks', 'bytes'] as const)(
  "P1: a peer's unused budget of %s accumulates only up to the burst limit",
  (unit) => {
    let nowMs = 0
    const options = defaultBudgets(4, 8)
    const clock = { monotonicMs: () => nowMs, after: () => () => undefined }
    const modules = { clock, logger: silent, counters: { add: () => undefined }, transport: { ban: () => undefined } }
    const budgets = new PeerBudgets(modules, options)
    const burst = { [unit]: options.perSecond.votes[unit] * options.burstSeconds }
    budgets.charge(1, 'votes', burst)
    nowMs += 3_600_000
    budgets.charge(1, 'votes', burst)
    expect(budgets.hold(1, 'votes')).toBeUndefined()
    budgets.charge(1, 'votes', { [unit]: 1 })
    expect(budgets.hold(1, 'votes')).toBeDefined()
    expect([budgets.hold(2, 'votes'), budgets.hold(1, 'status')]).toEqual([undefined, undefined])
  },
)
