import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import { all, OneReplica } from './specification/one-replica.ts'

const { statusMs } = DEFAULT_TIMINGS

/** Number of statuses that a replica sends within a time. */
const statuses = (one: OneReplica, ms: number): number => all(one.wait(ms), 'send-status').length

describe('L6: an idle replica', () => {
  it('sends its status less often after 5 s without work', () => {
    const one = new OneReplica(2)
    expect(statuses(one, 5_000)).toBeGreaterThanOrEqual(5_000 / statusMs - 1)
    one.wait(2_000)
    expect(statuses(one, 20_000)).toBe(10)
  })

  it('returns to the normal status rate once a batch is pending', () => {
    const one = new OneReplica(2)
    one.wait(10_000)
    one.giveBatch(1)
    expect(statuses(one, 900)).toBe(2)
  })
})
