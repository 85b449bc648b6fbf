import { CoreClient } from '../../src/client/client.ts'
import { parseGenesis } from '../../src/protocol/codec/genesis.ts'
import { get } from './replica.ts'
import { BASE, READER } from './session.ts'

/** Returns the text of the genesis document of this replica. */
export const genesisText = async (): Promise<string> => `${JSON.stringify(await get('genesis'), null, 2)}\n`

let client: Promise<CoreClient> | undefined

/**
 * Returns a client that verifies every answer in the browser. It trusts the genesis document of this replica, so the
 * pages show the id of the network for comparison. It accepts a stale replica's state, which every page marks as such.
 */
export function verifyingClient(): Promise<CoreClient> {
  client ??= genesisText().then(
    (genesis) => new CoreClient({ genesis: parseGenesis(genesis), urls: [BASE], rejectStale: false, ...READER }),
  )
  client.catch(() => {
    client = undefined
  })
  return client
}
