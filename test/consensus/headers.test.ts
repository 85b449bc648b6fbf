import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import { digestOf, headerOf } from './cluster.ts'
import { all, finality, OneReplica, sent } from './specification/one-replica.ts'

/** N8: replicas compute different headers for one value. Replica 2 of four. Replica 1 leads regency 1. */

const OTHER = digestOf('another header')

const accept = (one: OneReplica, sender: number, header: string) =>
  one.give(sender, { kind: 'accept', height: 1, regency: 1, digest: one.value(1).digest, header })

describe('N8: when replicas compute different headers for a block, a replica', () => {
  it('reports a two-against-two split without requesting a leader change', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    accept(one, 2, one.header(1))
    accept(one, 0, one.header(1))
    accept(one, 1, OTHER)
    expect(one.core.status().headersDiffer).toBe(false)
    accept(one, 3, OTHER)
    expect(one.core.status()).toMatchObject({
      headersDiffer: true,
      headerConflict: {
        height: 1,
        own: one.header(1),
        accepted: expect.arrayContaining([
          { header: one.header(1), replicas: [0, 2] },
          { header: OTHER, replicas: [1, 3] },
        ]),
      },
    })
    // Whether the leader reports the batch or not, and however long its lane waits.
    expect(sent(one.wait(3 * DEFAULT_TIMINGS.finishMs), 'stop')).toEqual([])
    one.hear(1, { lanes: [{ lane: 0, incarnation: 1, number: 1 }] })
    expect(sent(one.wait(one.options.dedupWindowMs), 'stop')).toEqual([])
  })

  it('detects the divergence once f + 1 peers have voted for another header', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    accept(one, 0, OTHER)
    expect(one.core.status().headersDiffer).toBe(false)
    accept(one, 1, OTHER)
    expect(one.core.status().headersDiffer).toBe(true)
  })

  it('still requests a leader change if only one peer has voted for another header', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    accept(one, 0, OTHER)
    expect(one.core.status().headersDiffer).toBe(false)
    expect(one.waitFor('stop', 5_000)).toBeLessThan(5_000)
  })

  it('reports no divergence if the headers belong to different regencies or values', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    for (const sender of [0, 1]) {
      one.give(sender, { kind: 'accept', height: 1, regency: 3, digest: one.value(1).digest, header: OTHER })
    }
    for (const sender of [0, 1]) {
      const digest = one.value(1, 3).digest
      one.give(sender, { kind: 'accept', height: 1, regency: 1, digest, header: OTHER })
    }
    expect(one.core.status().headersDiffer).toBe(false)
  })

  it('fetches the certified block instead of finalizing its own', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.hear(0, { final: 1 })
    const effects = one.learn(finality(1, 1, one.value(1).digest, OTHER))
    expect(all(effects, 'final')).toEqual([])
    expect(all(effects, 'fetch')).toMatchObject([{ what: { blocks: { from: 1, to: 1 } }, from: [0] }])
    expect(one.core.status().finalized).toBe(0)
  })

  it('re-executes and finalizes a block whose predecessor was replaced by a certified value', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.prepare(2)
    const other = one.value(1, 3)
    one.giveBatch(1, 3)
    const first = headerOf('', other.digest)
    const second = headerOf(first, one.value(2).digest)
    one.learn(finality(2, 3, one.value(2).digest, second))
    one.learn(finality(1, 3, other.digest, first))
    const effects = one.step({ kind: 'value', value: other })
    expect(all(effects, 'final').at(-1)).toMatchObject({ certificate: { cid: 2, header: second } })
  })
})
