import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, codeHashOf, foundingVersions } from '../../src/contracts/index.ts'
import { Chain, genesisOf, VIEW } from './support.ts'

/** Votes that move or cancel an approved switch. The window of the test network is 8. */

const start = (governance = '2.4.0') =>
  new Chain(
    BUILT_IN_CONTRACTS,
    genesisOf({ replicas: VIEW, contracts: { ...foundingVersions(), governance, pki: '2.0.0' } }),
  )

function to(version, from) {
  const contract = BUILT_IN_CONTRACTS.find((it) => it.name === 'pki' && it.version === version)
  const code = contract === undefined ? 'ab'.repeat(32) : codeHashOf(contract, nativeSuite)
  return { kind: 'contract', contract: 'pki', version, code, from }
}
const CANCEL = { kind: 'cancel-switch', contract: 'pki' }

const propose = (chain, ...changes) =>
  chain.send('governance.propose', { from: 'maker', args: { title: 't', changes, expiresMs: chain.timeMs + 1e6 } })
const approve = (chain, { proposal }) =>
  ['inmetro', 'ptb'].map((from) => chain.send('governance.vote', { from, args: { proposal, approve: true } }))[1].value
    .status
const decide = (chain, ...changes) => approve(chain, propose(chain, ...changes).value)
const planned = async (chain) =>
  (await chain.ask('governance.versions', { contract: 'pki' })).value.map(({ version, from }) => `${version} ${from}`)
const running = (chain) =>
  chain.runtime.inForce(chain.height + 1, chain.state).versions.find(({ name }) => name === 'pki').version
function reach(chain, height) {
  while (chain.height < height) chain.block()
}

describe('a vote on contract version switches', () => {
  it.each([
    ['bring a pending switch forward', to('2.2.0', 0), ['2.2.0 15']],
    ['postpone a pending switch', to('2.2.0', 900), ['2.2.0 900']],
    ['replace a pending switch with another at the same height', to('2.1.0', 500), ['2.1.0 500']],
    ['schedule a second switch after a pending one', to('2.1.0', 501), ['2.2.0 500', '2.1.0 501']],
    ['cancel a pending switch', CANCEL, []],
  ])('can %s', async (_, change, expected) => {
    const chain = start()
    decide(chain, to('2.2.0', 500))
    expect(decide(chain, change)).toBe('approved')
    expect(await planned(chain)).toEqual(expected)
  })

  it('can cancel a pending switch, so that a version that is never released does not halt the network', () => {
    const chain = start()
    decide(chain, to('2.1.0', 0), to('9.0.0', 30))
    reach(chain, 12)
    decide(chain, CANCEL)
    reach(chain, 40)
    expect(running(chain)).toBe('2.1.0')
  })

  it.each([
    [11, 'approved', []],
    [12, 'void', ['2.2.0 20']],
  ])(
    'can cancel a switch only if the switch is more than a window away (due in block 20, decided in block %i: %s)',
    async (height, status, expected) => {
      const chain = start()
      decide(chain, to('2.2.0', 20))
      const { value } = propose(chain, CANCEL)
      reach(chain, height - 2)
      expect(approve(chain, value)).toBe(status)
      expect(chain.height).toBe(height)
      expect(await planned(chain)).toEqual(expected)
    },
  )

  it('cannot postpone a switch that is due within one window', async () => {
    const chain = start()
    decide(chain, to('2.2.0', 0))
    decide(chain, to('2.2.0', 900))
    expect(await planned(chain)).toEqual(['2.2.0 12', '2.2.0 900'])
  })

  it('is refused if it schedules versions out of order, or cancels a switch that does not exist', () => {
    const chain = start()
    expect(propose(chain, to('2.2.0', 500), to('2.1.0', 400)).code).toBe('governance/bad-version')
    expect(propose(chain, CANCEL).receipt.detail).toBe('no switch of pki is more than a window ahead')
  })

  it.each(['2.2.0', '2.3.0'])(
    'can add a switch under governance %s, but cannot replace or cancel one',
    async (governance) => {
      const chain = start(governance)
      decide(chain, to('2.2.0', 500))
      expect(propose(chain, to('2.2.0', 0)).receipt.detail).toBe('another version of pki already starts at height 500')
      expect(propose(chain, CANCEL).code).toBe('runtime/invalid-arguments')
      decide(chain, to('2.2.0', 900))
      expect(await planned(chain)).toEqual(['2.2.0 500', '2.2.0 900'])
    },
  )
})
