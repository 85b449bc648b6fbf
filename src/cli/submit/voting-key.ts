import { toHex } from '../../base/bytes.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { EtalonError } from '../../base/errors.ts'
import type { ReplicaKeys } from '../../node/keys/index.ts'
import type { View } from '../../protocol/types/index.ts'
import type { NetworkOptions } from '../command.ts'
import { queriesOf } from '../connect/queries.ts'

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
