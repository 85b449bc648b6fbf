import { describe, expect, it } from 'vitest'
import { History } from '../../../src/sim/history.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'

describe('T3: the loss of more than f disks', () => {
  it.each([{ lost: [2, 3] }, { lost: [0, 1, 3] }])(
    'is resolved by a recovery (lost disks: $lost)',
    async ({ lost }) => {
      const round = { lastsMs: 10_000, restMs: 1_000, faults: [] }
      const history = new History(5, { n: 4, link: GOOD_LINK, rounds: [{ ...round, lost }, round] })
      const { violations, counts } = await history.run(60_000)
      expect(violations).toEqual([])
      expect(counts.get('recoveries')).toBe(1)
      for (const { running } of history.world.machines) {
        expect(running?.replica.status()).toMatchObject({ view: 1, health: 'running' })
        expect(running?.replica.status().silent).toBeUndefined()
      }
    },
  )
})
