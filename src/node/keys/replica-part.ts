import { toHex } from '../../base/bytes.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { decodeTransportKey, peerIdOf } from '../../p2p/keys.ts'
import type { ReplicaKeys } from './keystore.ts'

/** Returns a replica's public keys as they appear in a genesis, using its newest consensus key. */
export async function publicPartOfReplica(
  keys: ReplicaKeys,
): Promise<{ readonly consensusKey: string; readonly peerId: string }> {
  return {
    consensusKey: toHex(ed25519PublicKey(keys.consensusSeeds.at(-1) as Uint8Array)),
    peerId: peerIdOf(await decodeTransportKey(keys.transportSeed)),
  }
}
