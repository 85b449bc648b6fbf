import { multiaddr } from '@multiformats/multiaddr'
import { inForeground } from '../net/names.ts'
import type { Logger } from '../protocol/ports.ts'
import type { ReplicaId, ReplicaInfo } from '../protocol/types/index.ts'
import { TransportCounters } from './counters.ts'
import type { TransportKey } from './keys.ts'
import { createHost, resolvable, type Security } from './libp2p-host.ts'
import { DEFAULT_LIMITS } from './limits.ts'
import { PendingGate } from './pending-gate.ts'
import { protocolIds } from './protocol-ids.ts'

/** Timeout for the search, in ms. A running peer responds within a few round trips. */
const SEARCH_MS_MAX = 3_000

export interface StrangerOptions {
  /** This replica's transport key. It is needed because peers refuse connections with an unknown key. */
  readonly privateKey: TransportKey
  readonly networkId: string
  readonly peers: readonly ReplicaInfo[]
  readonly security: Security
  readonly logger: Logger
}

/**
 * Returns the peers that are reachable, but run a different network or protocol version. Call it while the replica is
 * stopped. It opens only a ping stream, so it does not disturb another process that uses this key.
 */
export async function findStrangers(options: StrangerOptions): Promise<readonly ReplicaId[]> {
  const { logger, networkId, peers, privateKey, security } = options
  const counters = new TransportCounters()
  const gate = new PendingGate(DEFAULT_LIMITS, counters, () => performance.now())
  const refusal = () => undefined
  const host = await createHost({
    privateKey,
    listen: [],
    security,
    logger,
    limits: DEFAULT_LIMITS,
    refusal,
    gate,
    counters,
  })
  const { ping } = protocolIds(networkId)
  const signal = AbortSignal.timeout(SEARCH_MS_MAX)
  const isStranger = async ({ addresses, peerId }: ReplicaInfo): Promise<boolean> => {
    try {
      const targets = await resolvable(addresses.map((address) => multiaddr(address)))
      const connection = await host.dial(
        targets.map((address) => address.encapsulate(`/p2p/${peerId}`)),
        { signal },
      )
      await connection.newStream(ping, { signal })
      return false
    } catch (error) {
      return error instanceof Error && error.name === 'UnsupportedProtocolError'
    }
  }
  await host.start()
  try {
    const found = await inForeground(Promise.all(peers.map(isStranger)))
    return peers.filter((_, i) => found[i]).map(({ id }) => id)
  } finally {
    await host.stop()
  }
}
