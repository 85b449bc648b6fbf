import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, codeHashOf, defineLog } from '../../src/contracts/index.ts'
import { attestedIn, stableIn } from '../../src/node/services/checkpoints/log-state.ts'
import { testReplica } from '../support/in-process.ts'
import { Chain, genesisOf } from './support.ts'

const orders = defineLog({ name: 'orders', roles: ['utility'], checkpointEvery: 10 })
const VOTERS = ['inmetro', 'ptb', 'body', 'maker']
const checkpoint = (height: number, changes = {}) => ({
  height,
  hash: 'aa'.repeat(32),
  root: 'bb'.repeat(32),
  size: 5,
  ...changes,
})

function open() {
  const replicas = VOTERS.map((organization, id) => ({ ...testReplica(id), id, organization }))
  const chain = new Chain([...BUILT_IN_CONTRACTS, orders], genesisOf({ replicas }))
  chain.height = 100
  const attest = (from: string, args: object) => chain.send('orders.attest', { from, client: 'replica', args })
  return { chain, attest, stable: () => stableIn(chain.state, 'orders') }
}

describe("a log's checkpoint", () => {
  it('is stable once a quorum has attested it, and not with f + 1', () => {
    const { attest, stable } = open()
    for (const from of ['inmetro', 'ptb', 'ptb']) expect(attest(from, checkpoint(10)).code).toBe('')
    expect(stable()).toEqual([])
    expect(attest('body', checkpoint(10)).events).toEqual([{ name: 'orders/checkpoint-stable', data: checkpoint(10) }])
    expect(stable()).toEqual([checkpoint(10)])
    expect(attest('maker', checkpoint(10)).events).toEqual([])
  })

  it.each([{ hash: 'cc'.repeat(32) }, { root: 'cc'.repeat(32) }, { size: 6 }])('needs agreement on %o', (other) => {
    const { attest, stable } = open()
    for (const [i, from] of VOTERS.entries()) attest(from, checkpoint(10, i % 2 === 0 ? other : {}))
    expect(stable()).toEqual([])
  })

  it('never changes once it is stable, and the newest two are kept', () => {
    const { attest, stable } = open()
    for (const height of [10, 30, 40]) for (const from of VOTERS) attest(from, checkpoint(height))
    for (const height of [20, 30, 40]) for (const from of VOTERS) attest(from, checkpoint(height, { size: 6 }))
    expect(stable()).toEqual([checkpoint(30), checkpoint(40)])
  })

  it('is attested only by the replicas of voters', () => {
    const { chain, attest } = open()
    const args = checkpoint(10)
    expect(attest('grid', args).code).toBe('orders/not-a-voter')
    expect(chain.send('orders.attest', { from: 'ptb', client: 'other', args }).code).toBe('orders/not-a-voter')
    expect(chain.send('orders.attest', { from: 'ptb', args }).code).toBe('orders/not-a-voter')
  })

  it.each([0, 15, 110])('cannot be at height %i', (height) => {
    expect(open().attest('ptb', checkpoint(height)).code).toBe('orders/not-a-checkpoint')
  })

  it('costs a voter that attests endlessly only its newest four rows', () => {
    const { chain, attest } = open()
    for (const height of [90, 10, 20, 30, 80, 40, 50]) attest('ptb', checkpoint(height))
    expect(attestedIn(chain.state, 'orders', 'ptb').map(({ height }) => height)).toEqual([40, 50, 80, 90])
  })
})

it('the code hash of a log covers its version and its interval, and never changes', () => {
  const outlines = [{}, { version: '1.1.0' }, { checkpointEvery: 10 }, { checkpointEvery: 20 }]
  const hashes = outlines.map((it) => codeHashOf(defineLog({ name: 'orders', ...it }), nativeSuite))
  expect(new Set(hashes).size).toBe(outlines.length)
  expect(hashes[2]).toBe('3168212dc3f2e48d3bf92e915ab6c23926a2552c4983c2ff1fb67cb9cf549984')
})

it.each([0, -1, 1.5, '10'])('a log rejects the interval %o', (checkpointEvery) => {
  expect(() => defineLog({ name: 'orders', checkpointEvery } as never)).toThrow('positive number of blocks')
})
