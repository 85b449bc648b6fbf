import { expect, it } from 'vitest'
import { LIMITS } from '../../src/protocol/types/index.js'
import { markVerified } from '../../src/protocol/types/verified.js'
import { digestOf } from './cluster.js'
import { all, finality, OneReplica } from './specification/one-replica.js'

/** A replica that is behind by more than the window requests blocks, one answer after another. */

const PEER = 0

const blocksAsked = (effects: ReturnType<OneReplica['wait']>) => all(effects, 'fetch').map(({ what }) => what.blocks)

function install(one: OneReplica, from: number, to: number) {
  const blocks = Array.from({ length: to - from + 1 }, (_, i) => {
    const height = from + i
    return { height, digest: digestOf(`value ${height}`), header: digestOf(`header ${height}`), heads: [] }
  })
  const certificate = finality(to, 1, digestOf(`value ${to}`), digestOf(`header ${to}`))
  return one.step({ kind: 'adopted', blocks, certificate: markVerified(certificate), kept: true })
}

it('requests the next blocks at once if a peer sent fewer than requested', () => {
  const one = new OneReplica(2)
  expect(blocksAsked(one.hear(PEER, { final: 200 }))).toEqual([{ from: 1, to: LIMITS.fetchBlocksMax }])
  one.step({ kind: 'sent-blocks', from: PEER, to: 8 })
  expect(blocksAsked(install(one, 1, 4))).toEqual([])
  expect(blocksAsked(install(one, 5, 8))).toEqual([{ from: 9, to: 8 + LIMITS.fetchBlocksMax }])
})

it('ignores the answers of peers that it did not ask', () => {
  const one = new OneReplica(2)
  one.hear(PEER, { final: 200 })
  one.step({ kind: 'sent-blocks', from: 3, to: 8 })
  expect(blocksAsked(install(one, 1, 8))).toEqual([])
})

it('asks no peer outside the view while f + 1 members offer the blocks', () => {
  const one = new OneReplica(2)
  for (const peer of [0, 1, 10, 11, 12]) one.hear(peer, { final: 200 })
  const asked = all(one.wait(10_000), 'fetch').flatMap(({ from }) => from)
  expect(new Set(asked)).toEqual(new Set([0, 1]))
})

const observer = () => new OneReplica(9, { votes: false, observes: true })
const peersAsked = (effects: ReturnType<OneReplica['wait']>) => all(effects, 'fetch').flatMap(({ from }) => from)

it('O2: an observer requests a single new block at once', () => {
  expect(blocksAsked(observer().hear(PEER, { final: 1 }))).toEqual([{ from: 1, to: 1 }])
  expect(blocksAsked(new OneReplica(2).hear(PEER, { final: 1 }))).toEqual([])
})

it('O2: an observer waits only once for a voter that withholds the blocks it advertises', () => {
  const one = observer()
  expect(peersAsked(one.hear(PEER, { final: 1_000 }))).toEqual([PEER])
  expect(peersAsked(one.hear(1, { final: 1 }))).toEqual([])
  expect(peersAsked(one.wait(900))).toEqual([1])
  for (let height = 1; height < 5; height++) {
    one.step({ kind: 'sent-blocks', from: 1, to: height })
    expect(peersAsked(install(one, height, height))).toEqual([PEER])
    expect(peersAsked(one.hear(1, { final: height + 1 }))).toEqual([1])
  }
})
