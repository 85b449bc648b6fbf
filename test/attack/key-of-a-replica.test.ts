import { writeFileSync } from 'node:fs'
import { afterEach, describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, governanceKeys } from '../../src/contracts/index.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { createApi } from '../../src/node/api/index.ts'
import { readConfig } from '../../src/node/config/config.ts'
import { announcementArguments, Chain, genesisOf, VIEW } from '../contracts/support.ts'
import { InProcessNetwork, silent } from '../support/in-process.ts'
import { soleNode } from '../support/real-network.ts'

/**
 * A client that could announce the next key of a replica could vote in its place or silence it. No client may do so,
 * not even one of the same organization.
 */

let close: () => Promise<void> = async () => undefined
afterEach(() => close())

const args = announcementArguments(1, 31)

describe("a replica's next consensus key", () => {
  it.each([
    ['a client vouched for by its replica', { client: 'meter-reader' }],
    ['an admin with a signed transaction', {}],
  ])('cannot be announced by %s', (_, by) => {
    const chain = new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW }))
    expect(chain.send('governance.announceKey', { from: 'ptb', args, ...by }).code).toBe('governance/not-a-replica')
    expect(chain.send('governance.announceKey', { from: 'ptb', args, client: 'replica' }).code).toBe('')
  })

  it('cannot be announced by an API client that authenticates as "replica"', async () => {
    const network = await InProcessNetwork.start(1)
    const { replica, ledger, runtime, counters } = network.get(0)
    const modules = { replica, context: replica.context, ledger, runtime, logger: silent }
    const api = await createApi(
      { host: '127.0.0.1', port: 0 },
      { ...modules, counters: () => counters.entries(), authenticate: () => ({ client: 'replica' }) },
    )
    close = async () => {
      await api.close()
      await network.close()
    }
    const identity = { organization: 'org0', client: 'replica' }
    const options = { genesis: network.genesis, urls: [api.url], suite: nativeSuite, identity, token: 'any' }
    const submitted = new EtalonClient(options).submit('governance', 'announceKey', args)
    await expect(submitted).rejects.toMatchObject({ code: 'api/unauthorized' })
    expect(ledger.get(governanceKeys.nextKey(0))).toBeUndefined()
  })

  it('cannot be announced by a client named "replica", because a config with that client name is refused', async () => {
    const node = await soleNode()
    close = () => node.network.close()
    const clients = [{ name: 'replica', tokenHash: '00'.repeat(32) }]
    writeFileSync(node.path('config.json'), JSON.stringify({ ...node.config(), clients }))
    expect(() => readConfig(node.path('config.json'))).toThrow(/the client name replica is reserved/)
  })
})
