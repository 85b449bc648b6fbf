import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import { markVerified } from '../../src/protocol/types/verified.ts'
import { digestOf } from './cluster.ts'
import { all, finality, OneReplica } from './specification/one-replica.ts'

const { statusMs, tickMs } = DEFAULT_TIMINGS
const LEADER = 1

/** Downloads the blocks up to a height. */
function download(one: OneReplica, to: number) {
  const { finalized } = one.core.status()
  const blocks = Array.from({ length: to - finalized }, (_, i) => {
    const height = finalized + 1 + i
    return { height, digest: digestOf(`value ${height}`), header: digestOf(`header ${height}`), heads: [] }
  })
  const certificate = finality(to, 1, digestOf(`value ${to}`), digestOf(`header ${to}`))
  one.step({ kind: 'adopted', blocks, certificate: markVerified(certificate), kept: true })
}

/** Lets peers claim a final height, and returns whether the replica then reports that it is catching up. */
function reports(one: OneReplica, final: number, peers = [0, 3], waitMs = statusMs) {
  for (const peer of peers) one.hear(peer, { final })
  return all(one.wait(waitMs), 'send-status').at(-1).status.catchingUp === true
}

describe('L9: a replica reports that it is catching up', () => {
  it('from four windows behind until it is within one, and announces both at once', () => {
    const one = new OneReplica(2)
    const { window } = one.options
    expect(reports(one, 4 * window)).toBe(false)
    expect(reports(one, 4 * window + 1, [0, 3], tickMs)).toBe(true)
    download(one, 3 * window)
    expect(reports(one, 4 * window + 1)).toBe(true)
    download(one, 3 * window + 1)
    expect(reports(one, 4 * window + 1, [0, 3], tickMs)).toBe(false)
  })

  it('only if f + 1 members are ahead', () => {
    const one = new OneReplica(2)
    expect(reports(one, 200, [0, 9])).toBe(false)
    expect(reports(one, 200, [3])).toBe(true)
  })

  it('only if its last block did not come from votes', () => {
    const one = new OneReplica(2)
    one.decide(1)
    expect(reports(one, 200)).toBe(false)
  })

  it('no sooner than 10 s after its last report, and meanwhile downloads even a single missing block', () => {
    const one = new OneReplica(2)
    reports(one, 40)
    download(one, 40)
    expect(reports(one, 40, [0, 3], tickMs)).toBe(false)
    expect(all(one.hear(0, { final: 41 }), 'fetch')).toMatchObject([{ what: { blocks: { from: 41, to: 41 } } }])
    expect(reports(one, 200, [0, 3], 9_500)).toBe(false)
    expect(reports(one, 200, [0, 3], 1_000)).toBe(true)
  })
})

it('L9: a rejoining replica that has messages for its next height downloads only once it is stuck', () => {
  const one = new OneReplica(2)
  const downloads = (effects) => all(effects, 'fetch').some(({ what }) => what.blocks !== undefined)
  reports(one, 40)
  download(one, 40)
  one.step({ kind: 'written', certificate: finality(40, 1, digestOf('value 40'), digestOf('header 40')) })
  one.wait(tickMs)
  one.writes(41, one.value(41), 1, [0])
  expect(downloads([...one.hear(0, { final: 70 }), ...one.hear(3, { final: 70 }), ...one.wait(500)])).toBe(false)
  expect(downloads(one.wait(500))).toBe(true)
})

it('L9: only a rejoining replica defers votes, and only those that it cannot store yet', () => {
  const one = new OneReplica(2)
  const top = 40 + 2 * one.options.window
  const defers = (height) => one.core.defers({ kind: 'write', height, regency: 1, digest: digestOf('value') })
  reports(one, 40)
  expect(defers(top + 1)).toBe(false)
  download(one, 40)
  one.wait(tickMs)
  expect([defers(top), defers(top + 1)]).toEqual([false, true])
  one.wait(10_000)
  expect(defers(top + 1)).toBe(false)
})

it('L9: a replica keeps rejoining for as long as it trails by more than a window', () => {
  const one = new OneReplica(2)
  const vote = { kind: 'write', height: 90, regency: 1, digest: digestOf('value') } as const
  reports(one, 40)
  download(one, 40)
  one.wait(tickMs)
  reports(one, 41 + one.options.window, [0, 3], 15_000)
  expect(one.core.defers(vote)).toBe(true)
  download(one, 41)
  one.wait(10_000)
  expect(one.core.defers(vote)).toBe(false)
})

it('L9: only a rejoining replica wants the votes below a known certificate', () => {
  const one = new OneReplica(2)
  const message = { kind: 'write', height: 41, regency: 1, digest: digestOf('value') } as const
  const isWanted = () => one.core.wants({ sender: 0, view: one.options.view.id, message })
  reports(one, 40)
  download(one, 40)
  one.wait(tickMs)
  one.learn(finality(50, 1, digestOf('value 50'), digestOf('header 50')))
  expect(isWanted()).toBe(true)
  one.wait(10_000)
  expect(isWanted()).toBe(false)
})

describe('L9: a replica withholds from a member', () => {
  it('only while that member says that it is catching up, however low its height is', () => {
    const one = new OneReplica(2)
    download(one, 60)
    const withholdsAfter = (status) => {
      one.hear(0, status)
      return one.core.withholdsFrom(0)
    }
    expect([{ final: 0 }, { catchingUp: true }, {}].map(withholdsAfter)).toEqual([false, true, false])
  })

  it('for at most 5 s after its last status', () => {
    const one = new OneReplica(2)
    one.hear(0, { catchingUp: true })
    one.wait(4_900)
    expect(one.core.withholdsFrom(0)).toBe(true)
    one.wait(100)
    expect(one.core.withholdsFrom(0)).toBe(false)
  })

  it('unless that member is the leader', () => {
    const one = new OneReplica(2)
    one.hear(LEADER, { catchingUp: true })
    expect(one.core.withholdsFrom(LEADER)).toBe(false)
  })
})

it.each([
  [false, [0]],
  [true, []],
])('L5: fetches cost a lane its standing unless the member is catching up (%s)', (catchingUp, lanes) => {
  const leader = new OneReplica(LEADER)
  leader.hear(3, { catchingUp })
  for (let number = 1; number <= 6; number++) {
    leader.giveBatch(number)
    leader.wait(100)
    for (const from of [2, 3]) leader.step({ kind: 'fetched', from, batches: leader.value(number).batches })
  }
  expect(leader.core.status().withoutStanding).toEqual(lanes)
})
