import { toHex } from '../../base/bytes.js'
import { ed25519PublicKey } from '../../base/crypto/native-keys.js'
import { EtalonError } from '../../base/errors.js'
import { type Ask, askFirst, askReplica, queryWith } from '../../client/transport/ask.js'
import type { NodeStatus, QueryResult } from '../../node/api/responses.js'
import type { ReplicaKeys } from '../../node/keys/keystore.js'
import type { View } from '../../protocol/types/index.js'
import type { NetworkOptions } from '../command.js'
import { askingAs } from '../connect/read-access.js'
import { urlsOf } from '../network.js'

/** Identifies which of a key file's keys is currently used for voting. `replica` and `key` are absent if none is. */
export interface VotingKey {
  readonly network: string
  readonly view: number
  readonly replica?: number
  readonly key?: string
}

/** Asks a replica which key in a key file votes in the current view. Returns the error message if none can answer. */
export async function votingKey(keys: ReplicaKeys, options: NetworkOptions): Promise<VotingKey | string> {
  try {
    const urls = urlsOf(options)
    return (await askFirst(urls, (url) => votingKeyAt(askingAs(options), url, keys))).answer
  } catch (error) {
    if (error instanceof EtalonError) return error.message
    throw error
  }
}

async function votingKeyAt(ask: Ask, url: string, { consensusSeeds }: ReplicaKeys): Promise<VotingKey> {
  const { network, view } = (await askReplica(url, '/v1/status')) as NodeStatus
  const { value } = (await ask(url, '/v1/query/governance/view', queryWith({ id: view }))) as QueryResult<View>
  const held = new Set(consensusSeeds.map((seed) => toHex(ed25519PublicKey(seed))))
  const member = value.replicas.find(({ consensusKey }) => held.has(consensusKey))
  return { network, view, ...(member && { replica: member.id, key: member.consensusKey }) }
}

export function votingKeyText(found: VotingKey | string): string {
  if (typeof found === 'string') return `unknown: ${found}; use --url to specify a running replica`
  const { key, network, replica, view } = found
  const where = `in view ${view} of ${network}`
  return key === undefined ? `no key in this file votes ${where}` : `${key} votes as replica ${replica} ${where}`
}
