import { multiaddr } from '@multiformats/multiaddr'
import type { Logger } from '../protocol/ports.js'
import { TransportCounters } from './counters.js'
import { generateTransportKey, peerIdOf, type TransportKey } from './keys.js'
import { createHost, type Security } from './libp2p-host.js'
import { DEFAULT_LIMITS } from './limits.js'
import { PendingGate } from './pending-gate.js'

/** Longest search, ms. Nothing answers if this replica alone uses its address, which usually shows at once. */
const SEARCH_MS_MAX = 2_000

export interface KeyOwnerOptions {
  readonly privateKey: TransportKey
  /** Addresses at which peers reach the owner of the key. */
  readonly addresses: readonly string[]
  readonly security: Security
  readonly logger: Logger
}

/**
 * Returns an address at which a process proves that it holds this transport key. Call it before this process listens.
 * The search uses a key of its own, so the other process only refuses a stranger.
 */
export async function findKeyOwner(options: KeyOwnerOptions): Promise<string | undefined> {
  const { addresses, logger, security } = options
  if (addresses.length === 0) return undefined
  const own = peerIdOf(options.privateKey)
  let proven = false
  const counters = new TransportCounters()
  const host = await createHost({
    privateKey: await generateTransportKey(),
    listen: [],
    security,
    logger,
    limits: DEFAULT_LIMITS,
    // Called after the handshake, with the key that the other side has proven.
    refusal(peerId) {
      proven ||= peerId === own
      return 'unknownPeer'
    },
    gate: new PendingGate(DEFAULT_LIMITS, counters, () => performance.now()),
    counters,
  })
  await host.start()
  try {
    const signal = AbortSignal.timeout(SEARCH_MS_MAX)
    for (const address of addresses) {
      await host.dial(multiaddr(address), { signal }).catch(() => undefined)
      if (proven) return address
    }
    return undefined
  } finally {
    await host.stop()
  }
}
