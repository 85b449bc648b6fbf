import { toHex, utf8 } from '../base/bytes.ts'
import { nativeSuite } from '../base/crypto/native.ts'
import type { TrafficClass } from '../protocol/ports.ts'
import { perClass } from './limits.ts'

/** Incremented when frames or their framing change in a way that older replicas cannot read. */
const PROTOCOL_VERSION = 1

/** Number of hex digits of the network's hash in a protocol id. This is enough to prevent accidental collisions. */
const NETWORK_PREFIX_LENGTH = 16

/** The libp2p protocol of each traffic class, of pings, and of requests for view links. */
export type ProtocolIds = Readonly<Record<TrafficClass | 'ping' | 'views', string>>

/**
 * Protocol ids have the form `/etalon/<version>/<network>/<purpose>`. The network is a prefix of the hash of its id, so
 * that ids of any form work and similar ids differ. A replica of another network cannot open a stream.
 */
export function protocolIds(networkId: string): ProtocolIds {
  const network = toHex(nativeSuite.sha256(utf8(networkId))).slice(0, NETWORK_PREFIX_LENGTH)
  const prefix = `/etalon/${PROTOCOL_VERSION}/${network}`
  return { ...perClass((traffic) => `${prefix}/${traffic}`), ping: `${prefix}/ping`, views: `${prefix}/views` }
}
