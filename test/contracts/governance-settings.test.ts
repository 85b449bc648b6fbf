import { describe, expect, it } from 'vitest'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { Chain, genesisOf, VIEW } from './support.ts'

const start = (governance = '2.5.0') =>
  new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW, contracts: { governance } }))

function propose(chain, values) {
  const changes = [{ kind: 'parameters', contract: 'governance', values: JSON.stringify(values) }]
  return chain.send('governance.propose', { from: 'ptb', args: { title: 't', changes, expiresMs: chain.timeMs + 1e6 } })
}

describe('the daily byte budget (dailyBytesMax)', () => {
  it.each([0, 65_536, 10 ** 12])('is set to %i by a vote', async (dailyBytesMax) => {
    const chain = start()
    const args = { proposal: propose(chain, { dailyBytesMax }).value.proposal, approve: true }
    for (const { organization: from } of VIEW) chain.send('governance.vote', { from, args })
    const { value } = await chain.ask('governance.parameters', { contract: 'governance' })
    expect(value.values).toEqual({ dailyBytesMax })
  })

  it.each([{}, { dailyBytesMax: 65_535 }, { dailyBytesMax: -1 }, { dailyBytesMax: '0' }, { dailyBytesMax: 0, a: 1 }])(
    'cannot be set with the invalid settings %j',
    (values) => expect(propose(start(), values).code).toBe('governance/bad-parameters'),
  )

  it('is not supported by governance 2.4.0', () => {
    expect(propose(start('2.4.0'), { dailyBytesMax: 0 }).receipt.detail).toContain('has no settings')
  })
})
