import { describe, expect, it } from 'vitest'
import { observerProposal } from '../../src/contracts/governance/observers/records.ts'
import { OBSERVERS_MAX } from '../../src/contracts/governance/observers/votes.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { observerId } from '../../src/protocol/types/observer.ts'
import { Chain, genesisOf, VIEW } from './support.ts'

const start = (governance = '2.5.0') =>
  new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW, contracts: { governance } }))

const [VOTER] = VIEW.slice(-1)
const add = (peerId, organization = 'ptb') => observerProposal({ addObserver: { organization, peerId } })
const remove = (peerId) => observerProposal({ removeObserver: { peerId } })
const settings = (values) => ({ kind: 'parameters', contract: 'governance', values: JSON.stringify(values) })

const propose = (chain, ...changes) =>
  chain.send('governance.propose', { from: 'ptb', args: { title: 't', changes, expiresMs: chain.timeMs + 1e6 } })

function approve(chain, proposed) {
  const args = { proposal: proposed.value.proposal, approve: true }
  const votes = VIEW.map(({ organization: from }) => chain.send('governance.vote', { from, args }))
  return votes.findLast(({ value }) => value?.status !== undefined).value.status
}

const decide = (chain, ...changes) => expect(approve(chain, propose(chain, ...changes))).toBe('approved')
const listed = async (chain) => (await chain.ask('governance.observers', {})).value.map(({ peerId }) => peerId)
const refusal = (chain, ...changes) => propose(chain, ...changes).receipt.detail

describe('proposals to add or remove observers', () => {
  it('do not overwrite one another or the daily budget setting', async () => {
    const chain = start()
    decide(chain, settings({ dailyBytesMax: 100_000 }))
    const open = [propose(chain, add('a')), propose(chain, add('b')), propose(chain, add('a'))]
    expect(await listed(chain)).toEqual([])
    expect(open.map((proposed) => approve(chain, proposed))).toEqual(['approved', 'approved', 'void'])
    decide(chain, remove('a'), add('c'))
    const { value } = await chain.ask('governance.parameters', { contract: 'governance' })
    expect(value.values).toEqual({ dailyBytesMax: 100_000 })
    decide(chain, settings({ dailyBytesMax: 0 }))
    expect(await listed(chain)).toEqual(['b', 'c'])
  })

  it('cannot exceed the observer limit, but can reuse the slot of a removed observer', async () => {
    const chain = start()
    for (let i = 0; i < OBSERVERS_MAX; i += 8) decide(chain, ...Array.from({ length: 8 }, (_, j) => add(`k${i + j}`)))
    expect(refusal(chain, add('more'))).toContain('at most 64 observers')
    decide(chain, add('more'), remove('k0'))
    expect(await listed(chain)).toHaveLength(OBSERVERS_MAX)
  })

  it('cannot target a current voter, but can disconnect a former voter or make it an observer', async () => {
    const chain = start()
    expect(refusal(chain, add(VOTER.peerId))).toContain(`votes as replica ${VOTER.id}`)
    expect(refusal(chain, remove(VOTER.peerId))).toContain(`votes as replica ${VOTER.id}`)
    decide(chain, { kind: 'remove', replica: VOTER.id })
    decide(chain, remove(VOTER.peerId))
    expect(refusal(chain, remove(VOTER.peerId))).toContain('neither an observer nor a former voter')
    decide(chain, add(VOTER.peerId, VOTER.organization))
    expect(await listed(chain)).toEqual([VOTER.peerId])
  })

  it('cannot add an observer for an expelled organization, whose existing observers are no longer listed', async () => {
    const chain = start()
    const { id, organization } = VOTER
    decide(chain, add('a', organization), add('b'))
    decide(chain, { kind: 'remove', replica: id }, { kind: 'expel', organization })
    expect(await listed(chain)).toEqual(['b'])
    expect(propose(chain, add('c', organization)).code).toBe('governance/unknown-organization')
  })

  it('cannot add two observers whose peer ids hash to the same observer id', () => {
    const seen = new Map()
    let peerId = ''
    for (let i = 0; !seen.has(observerId(peerId)); peerId = `k${(++i * 2_654_435_761).toString(36)}`)
      seen.set(observerId(peerId), peerId)
    expect(refusal(start(), add(peerId), add(seen.get(observerId(peerId))))).toContain('the same number')
  })

  it.each([
    [[add('a'), remove('a')]],
    [[remove('unknown')]],
    [[add('not a key')]],
    [[settings({ addObserver: null })]],
    [[settings({ removeObserver: 'a' })]],
    [[settings({ addObserver: { organization: 'ptb', peerId: 'a' }, dailyBytesMax: 0 })]],
    [[settings({ addObserver: { organization: 'ptb', peerId: 'a' }, removeObserver: { peerId: 'b' } })]],
  ])('are refused for the invalid changes %j', (changes) =>
    expect(propose(start(), ...changes).code).toBe('governance/bad-parameters'),
  )

  it('are not supported by governance 2.4.0', () =>
    expect(refusal(start('2.4.0'), add('a'))).toContain('has no settings'))
})

it('observer ids are derived by a fixed hash, because configuration files store them', () => {
  // The 32-bit FNV-1a hash of "foobar" is 0xbf9cf968.
  expect(observerId('foobar')).toBe(1_000_000_000 + (0xbf9cf968 % 1_000_000_000))
})
