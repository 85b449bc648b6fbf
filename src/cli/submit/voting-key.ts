import { toHex } from '../../base/bytes.js'
import { ed25519PublicKey } from '../../base/crypto/native-keys.js'
import { EtalonError } from '../../base/errors.js'
import type { ReplicaKeys } from '../../node/keys/keystore.js'
import type { View } from '../../protocol/types/index.js'
import type { NetworkOptions } from '../command.js'
import { queriesOf } from '../connect/queries.js'

/** Identifies which of a key file's keys is currently used for voting. `replica` and `key` are absent if none is. */
export interface VotingKey {
  readonly network: string
  readonly view: number
  readonly replica?: number
  readonly key?: string
}

/** Asks the network which key in a key file votes in the current view. Returns the error message if it cannot answer. */
export async function votingKey({ consensusSeeds }: ReplicaKeys, options: NetworkOptions): Promise<VotingKey | string> {
  try {
    const { network, ask } = await queriesOf(options)
    const { id: view, replicas } = (await ask({ contract: 'governance', query: 'view', args: {} })).value as View
    const held = new Set(consensusSeeds.map((seed) => toHex(ed25519PublicKey(seed))))
    const member = replicas.find(({ consensusKey }) => held.has(consensusKey))
    return { network, view, ...(member && { replica: member.id, key: member.consensusKey }) }
  } catch (error) {
    if (error instanceof EtalonError) return error.message
    throw error
  }
}

export function votingKeyText(found: VotingKey | string): string {
  if (typeof found === 'string') return `unknown: ${found}; use --url to specify a running replica`
  const { key, network, replica, view } = found
  const where = `in view ${view} of ${network}`
  return key === undefined ? `no key in this file votes ${where}` : `${key} votes as replica ${replica} ${where}`
}
