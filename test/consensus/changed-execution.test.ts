import { describe, expect, it } from 'vitest'
import type { CoreOptions, Effect } from '../../src/consensus/index.ts'
import { digestOf, headerOf } from './cluster.ts'
import { all, lock, OneReplica, sent } from './specification/one-replica.ts'

/**
 * D3: a replica accepted one header for a value and computes another one after its next start. Replica 2 of four.
 * Replica r mod 4 leads regency r. `OLD` is the header of the wrong release.
 */

const OLD = digestOf('header of the other release')
const NEW = headerOf('', new OneReplica(2).value(1).digest)

/**
 * The replica accepted `OLD` for height 1 and restarts with the right release. It is in regency 3, where height 1 is
 * prepared with the same value.
 */
function changed({ how = 'restart', ...options }: { how?: 'restart' | 'stopAndRestart' } & Partial<CoreOptions> = {}) {
  const one = acceptedOld()
  if (how === 'stopAndRestart') one.stopAndRestart()
  else one.restart(0, options)
  one.giveBatches()
  enter(one, 3)
  return one
}

function acceptedOld(): OneReplica {
  const one = new OneReplica(2)
  one.executes = false
  one.prepare(1)
  const effects = one.execute(one.executions.pop() ?? expect.fail(), OLD)
  expect(sent(effects, 'accept')).toMatchObject([{ height: 1, header: OLD }])
  one.executes = true
  return one
}

/** Others install a regency whose SYNC binds the value of height 1. */
function enter(one: OneReplica, regency: number): Effect[] {
  const { digest } = one.value(1)
  const locks = [lock(1, 1, digest)]
  return [
    ...one.changeTo(regency, [
      [0, { locks }],
      [1, {}],
      [3, {}],
    ]),
    ...one.writes(1, one.value(1), regency),
  ]
}

const support = (one: OneReplica, sender: number, header = NEW, regency = 3) =>
  one.give(sender, { kind: 'accept', height: 1, regency, digest: one.value(1).digest, header })

describe('D3: a replica that computes a different block header after a restart', () => {
  it.each(['restart', 'stopAndRestart'] as const)(
    'sends WRITE after %s(), but sends ACCEPT only once two peers have sent ACCEPT for the new header',
    (how) => {
      const one = changed({ how })
      expect(one.core.status().silent).toBeUndefined()
      expect(one.core.status().changedExecution).toEqual({
        ...{ height: 1, accepted: OLD, executed: NEW, supporters: 0, needed: 2 },
      })
      expect(sent(one.wait(1_000), 'write')).not.toEqual([])
      expect(sent(support(one, 0), 'accept')).toEqual([])
      expect(sent(support(one, 1), 'accept')).toMatchObject([{ height: 1, regency: 3, header: NEW }])
      expect(one.core.status().changedExecution).toBeUndefined()
    },
  )

  it('reports the changed header only once', () => {
    const one = acceptedOld()
    one.restart()
    const effects = [...one.giveBatches(), ...enter(one, 3), ...one.wait(1_000)]
    expect(all(effects, 'execution-changed')).toMatchObject([{ change: { height: 1, accepted: OLD, executed: NEW } }])
  })

  it('does not count ACCEPTs from an older regency, or for another header, as support for the new header', () => {
    const one = changed()
    for (const sender of [0, 1]) support(one, sender, NEW, 1)
    support(one, 0, OLD)
    support(one, 1)
    expect(one.core.status().changedExecution).toMatchObject({ supporters: 1 })
    expect(sent(one.wait(1_000), 'accept')).toEqual([])
  })

  it('sends no ACCEPT above the affected height, and does not request a leader change', () => {
    const one = changed()
    one.giveBatch(2)
    const effects = [...one.propose(2, one.value(2), 3), ...one.writes(2, one.value(2), 3), ...one.wait(10_000)]
    expect(sent(effects, 'accept')).toEqual([])
    expect(sent(effects, 'stop')).toEqual([])
  })

  it('remembers the header that it accepted earlier, even after log compaction and another restart', () => {
    const one = changed()
    one.log = [...one.core.durableRecords()]
    one.restart()
    one.giveBatches()
    enter(one, 4)
    expect(one.core.status().changedExecution).toMatchObject({ accepted: OLD, executed: NEW })
  })

  it('accepts the new header at once if the operator has abandoned the old one', () => {
    const one = changed({ abandonedHeader: OLD })
    expect(one.core.status().changedExecution).toBeUndefined()
    expect(one.core.durableRecords().findLast(({ kind }) => kind === 'accept')).toMatchObject({ header: NEW })
  })

  it('sends ACCEPT as usual if a header differs only because the previous block was replaced', () => {
    const one = new OneReplica(2)
    for (const height of [1, 2]) one.prepare(height)
    one.restart()
    one.giveBatches()
    const other = one.value(1, 3)
    one.giveBatch(1, 3)
    one.changeTo(3, [
      [0, { locks: [lock(1, 2, other.digest), lock(2, 1, one.value(2).digest)] }],
      [1, {}],
      [3, {}],
    ])
    one.step({ kind: 'value', value: other })
    const effects = [...one.writes(1, other, 3), ...one.writes(2, one.value(2), 3)]
    expect(sent(effects, 'accept').map(({ height }) => height)).toEqual([1, 2])
  })
})

describe("D3: if a block's header changes across a graceful restart, a replica", () => {
  function restarted(): OneReplica {
    const one = acceptedOld()
    one.stopAndRestart()
    one.giveBatches()
    one.propose(1)
    one.writes(1)
    return one
  }

  it('is barred from voting in its current regency, and requests the next one', () => {
    const one = restarted()
    expect(one.core.status()).toMatchObject({ silent: 'barred', silentUntil: 0, changedExecution: { height: 1 } })
    expect(sent(one.wait(100), 'stop')).toMatchObject([{ regency: 2, reason: 'barred' }])
  })

  it('is no longer barred once its peers finalize the affected height', () => {
    const one = restarted()
    for (const sender of one.others) support(one, sender, NEW, 1)
    expect(one.core.status()).toMatchObject({ finalized: 1, regency: 1 })
    expect(one.core.status().silent).toBeUndefined()
    one.write()
    expect(sent(one.prepare(2), 'accept')).toMatchObject([{ height: 2, regency: 1 }])
  })

  it("that has not restarted joins a barred peer's leader change request at once while the replicas disagree on a header", () => {
    const one = new OneReplica(2)
    one.prepare(1)
    support(one, 2, NEW, 1)
    for (const sender of [0, 1]) support(one, sender, OLD, 1)
    expect(one.core.status().headersDiffer).toBe(true)
    expect(sent(one.stop(0, 2, 'barred'), 'stop')).toMatchObject([{ regency: 2 }])
  })
})
