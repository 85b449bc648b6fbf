import { expect, it } from 'vitest'
import { benchDelays } from '../../bench/delays.ts'

it('a transaction becomes final after three one-way delays at the leader, and after four at other replicas', async () => {
  const { leader, follower } = await benchDelays({ replicas: 4, delayMs: 100, transactions: 16 })
  // Checks of clients' signatures take 2 ms.
  expect(leader).toEqual({ min: 3.02, median: 3.02, max: 3.02 })
  expect(follower).toEqual({ min: 4.02, median: 4.02, max: 4.02 })
})
