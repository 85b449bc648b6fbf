import { CoreClient } from '../../client/client.ts'
import { blockTimeOf } from '../../client/reads/state-file.ts'
import { instrumentStateKey } from './pki.ts'

/** The age of a block from which a replica makes another on request, in ms. */
const RECENT_MS = 60_000

/**
 * Returns the proof file of an instrument. A proof answers only up to the time of its block, and an idle network makes
 * no blocks, so this asks for a new one if the last is old. If none comes, the file is still true for its own time.
 * @throws EtalonError in the same cases as `client.stateFile`
 */
export async function recentProof(client: CoreClient, instrument: string): Promise<string> {
  const key = instrumentStateKey(instrument)
  const { requests, suite } = CoreClient.partsOf(client)
  const file = await client.stateFile(key)
  if (Date.now() - blockTimeOf(suite.sha256, file) <= RECENT_MS) return file
  await requests.askAll(`/v1/state/${encodeURIComponent(key)}?recent=true`, {}, () => true)
  return await client.stateFile(key)
}
