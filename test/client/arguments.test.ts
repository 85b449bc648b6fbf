import { expect, it } from 'vitest'
import { EtalonClient, type Genesis, LightClient, type LogChain, listLog } from '../../src/entries/client.ts'

/** Arguments that JavaScript programs get wrong, because no compiler checks them. */

const BAD = 'client/bad-arguments'

it.each([
  [{ subject: 'meter-18' }],
  [{ by: 'instrument', name: 'meter-18' }],
  [{ by: 'subject' }],
  ['meter-18'],
  [undefined],
])('listLog refuses the invalid chain selector %j', async (chain) => {
  const entries = listLog({} as EtalonClient, chain as unknown as LogChain)
  const remedy = expect.stringContaining("{ by: 'subject', name: 'scale-1' }")
  await expect(entries.next()).rejects.toMatchObject({ code: BAD, remedy })
})

it.each(['{"format":"etalon-genesis-1"}', undefined, null, {}])('the client refuses %j as a genesis', (text) => {
  const genesis = text as unknown as Genesis
  const error = expect.objectContaining({ code: BAD, remedy: 'Pass the result of parseGenesis(text).' })
  expect(() => new LightClient(genesis)).toThrow(error)
  expect(() => new EtalonClient({ genesis, urls: [] })).toThrow(error)
})
