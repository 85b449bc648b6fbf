import { expect, it } from 'vitest'
import { markVerified } from '../../src/protocol/types/verified.ts'
import { digestOf } from './cluster.ts'
import { all, finality, OneReplica } from './specification/one-replica.ts'

/** When a replica requests blocks. test/replica/block-download.test.ts covers how many, and from whom. */

const PEER = 0

const blocksAsked = (effects: ReturnType<OneReplica['wait']>) =>
  all(effects, 'fetch').flatMap(({ what }) => what.blocks ?? [])

function install(one: OneReplica, from: number, to: number) {
  const blocks = Array.from({ length: to - from + 1 }, (_, i) => {
    const height = from + i
    return { height, digest: digestOf(`value ${height}`), header: digestOf(`header ${height}`), heads: [] }
  })
  const certificate = finality(to, 1, digestOf(`value ${to}`), digestOf(`header ${to}`))
  return one.step({ kind: 'adopted', blocks, certificate: markVerified(certificate), kept: true })
}

it('a lagging replica requests blocks again as soon as a peer finishes responding or fetched blocks are added to its ledger', () => {
  const one = new OneReplica(2)
  expect(blocksAsked(one.hear(PEER, { final: 200 }))).toEqual([{ from: 1, to: 200 }])
  expect(blocksAsked(one.step({ kind: 'sent-blocks' }))).toEqual([{ from: 1, to: 200 }])
  expect(blocksAsked(install(one, 1, 8))).toEqual([{ from: 9, to: 200 }])
})

it('a replica that is keeping up downloads blocks only once f + 1 peers report having them', () => {
  const one = new OneReplica(2)
  one.decide(1)
  expect(blocksAsked(one.hear(PEER, { final: 200 }))).toEqual([])
  expect(blocksAsked(one.hear(3, { final: 200 }))).toEqual([{ from: 2, to: 200 }])
})

it("a replica briefly waits for a proposal's missing batches before downloading the whole block", () => {
  const one = new OneReplica(2)
  one.decide(1)
  one.propose(2)
  const effects = [...[0, 1, 3].flatMap((peer) => one.hear(peer, { final: 12 })), ...one.wait(1_500)]
  expect(blocksAsked(effects)).toEqual([])
  expect(blocksAsked(one.wait(1_000))).toContainEqual({ from: 2, to: 12 })
})

it('a replica does not download blocks from non-members if f + 1 members of the view offer those blocks', () => {
  const one = new OneReplica(2)
  for (const peer of [0, 1, 10, 11, 12]) one.hear(peer, { final: 200 })
  const asked = all(one.wait(10_000), 'fetch').flatMap(({ from }) => from)
  expect(new Set(asked)).toEqual(new Set([0, 1]))
})

const observer = () => new OneReplica(9, { votes: false, observes: true })

it('O2: an observer requests blocks at once, even if it is only one block behind', () => {
  expect(blocksAsked(observer().hear(PEER, { final: 1 }))).toEqual([{ from: 1, to: 1 }])
  expect(blocksAsked(new OneReplica(2).hear(PEER, { final: 1 }))).toEqual([])
})
