import { describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { networkIdOf } from '../../src/protocol/codec/genesis.ts'
import { decodeTransaction, isRefused } from '../../src/protocol/codec/transaction.ts'
import { testGenesis, testSigner } from '../support/in-process.ts'

/** Validity of a call without an explicit one, ms. */
async function validForMs(dedupWindowMs: number): Promise<number> {
  const genesis = testGenesis(4, { dedupWindowMs })
  const identity = { organization: 'org0', signer: testSigner('client 0') }
  const client = new EtalonClient({ genesis, urls: [], identity, suite: nativeSuite })
  const now = vi.spyOn(Date, 'now').mockReturnValue(Date.now())
  const { bytes } = await client.encode('logbook', 'append', { category: 'test', subject: 's', payload: 'p' })
  const context = { networkId: networkIdOf(nativeSuite.sha256, genesis), sha256: nativeSuite.sha256 }
  const decoded = decodeTransaction(context, bytes)
  if (isRefused(decoded)) expect.fail()
  const forMs = decoded.validUntilMs - Date.now()
  now.mockRestore()
  return forMs
}

it('the client refuses call arguments that contain NaN or Infinity, which JSON would replace with null', async () => {
  const identity = { organization: 'org0', signer: testSigner('client 0') }
  const client = new EtalonClient({ genesis: testGenesis(4), urls: [], identity, suite: nativeSuite })
  const call = (args: unknown) => async () => client.encode('fuel' as string, 'refuel' as string, args as object)
  for (const value of [Number.NaN, Number.POSITIVE_INFINITY]) {
    await expect(call({ litres: [1, null, value] })()).rejects.toMatchObject({ code: 'client/bad-arguments' })
  }
  await expect(call({ litres: null, other: undefined })()).resolves.toHaveProperty('id')
})

describe('a call without an explicit validity period', () => {
  it('is valid for 45 s in a network with a 60 s validity window', async () => {
    expect(await validForMs(60_000)).toBe(45_000)
  })

  it("fits within the network's validity window, with a margin for clock skew", async () => {
    const window = 4_000
    const ms = await validForMs(window)
    expect(ms).toBeLessThan(window)
    expect(ms).toBeGreaterThan(window / 2)
  })
})
