import { toHex } from '../../base/bytes.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { EtalonError } from '../../base/errors.ts'
import type { Genesis, ReplicaInfo } from '../../protocol/types/index.ts'
import type { NodeConfig } from '../config/index.ts'
import type { ReplicaKeys } from '../keys/index.ts'

/** Identity of this replica, from the genesis, or from the config if the replica joined later. */
export function replicaInfo(
  genesis: Genesis,
  config: NodeConfig,
  keys: ReplicaKeys,
): Pick<ReplicaInfo, 'id' | 'organization'> {
  const { replica: id, organization } = config
  const info = genesis.replicas.find((replica) => replica.id === id)
  if (info === undefined && organization !== undefined) return { id, organization }
  if (info === undefined) {
    throw new EtalonError(
      'config/not-in-genesis',
      `the genesis names no replica ${id}, and the config names no organization for one that joins later`,
    )
  }
  // Compare with the genesis only if the file still starts with the original consensus key. That key may have been
  // erased, or the file may be a replacement that holds a recovery key.
  const isFirst = keys.erased === 0 && (keys.unused ?? []).length === 0
  if (isFirst && info.consensusKey !== toHex(ed25519PublicKey(keys.consensusSeeds[0] as Uint8Array))) {
    throw new EtalonError('config/wrong-key', `the key file does not belong to replica ${id}`)
  }
  return info
}
