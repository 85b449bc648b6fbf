import { expect, it } from 'vitest'
import { openCases } from '../../src/metrology/rules/pki/cases.ts'
import { conditionsOf } from '../../src/metrology/rules/pki/condition.ts'
import { isSuspended, statusAt } from '../../src/metrology/rules/pki/key-status.ts'
import { isVerificationOver } from '../../src/metrology/rules/pki/legal-life.ts'
import { legalStatusAt } from '../../src/metrology/rules/pki/legal-status.ts'
import { randomLife, TIMES } from './pki-random-life.ts'
import { PUMP } from './pki-register-chain.ts'

const SEEDS = Number(process.env.ETALON_SEEDS ?? 25)
const KEY_STATUS = { removed: 'retired', suspended: 'suspended', rejected: 'seal-broken', 'seal-broken': 'seal-broken' }

it.each([['2.3.0'], ['2.4.0'], ['2.3.0 2.4.0'], ['2.4.0 2.3.0 2.4.0'], ['2.5.0'], ['2.3.0 2.5.0 2.4.0 2.5.0']])(
  'the key status of every release agrees with the legal status after random calls under pki %s',
  (versions) => {
    const seen = new Set<string>()
    for (let seed = 1; seed <= SEEDS; seed++) {
      const chain = randomLife(seed, versions.split(' '))
      const [meter, pump] = [chain.stored('meter'), chain.stored(PUMP)]
      expect(chain.faults).toEqual([])
      for (const timeMs of TIMES) {
        const { status, condition } = legalStatusAt(meter, timeMs)
        seen.add(status)
        expect(statusAt(meter, 1, timeMs), `seed ${seed} at ${timeMs}`).toBe(KEY_STATUS[status] ?? 'active')
        if (!(condition in KEY_STATUS))
          expect(isVerificationOver(meter, timeMs), `seed ${seed} at ${timeMs}`).toBe(condition === 'expired')
      }
      for (const { history } of [meter, pump])
        expect(openCases(history, null).length > 0).toBe(isSuspended(history, null))
    }
    expect(seen.size).toBeGreaterThanOrEqual(versions === '2.3.0' ? 6 : 8)
  },
)

it('dated inspections and repairs give the same condition in any order of recording, unless passes tie', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const visits = randomLife(seed, ['2.4.0'], 20)
      .stored(PUMP)
      .history.filter((it) => ['passed', 'rejected', 'repaired'].includes(it.event) && it.sinceMs < it.timeMs)
    const distinct = [...new Map(visits.map((it) => [`${it.event} ${it.sinceMs} ${it.order}`, it])).values()]
    const [forward, backward] = [conditionsOf(distinct), conditionsOf(distinct.toReversed())]
    expect(TIMES.map(backward), `seed ${seed}`).toEqual(TIMES.map(forward))
  }
})
