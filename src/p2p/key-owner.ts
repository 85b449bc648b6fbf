import { multiaddr } from '@multiformats/multiaddr'
import { inForeground } from '../net/names.js'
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
  // All at once, so that a silent address does not use up the time of the others.
  const found = await inForeground(Promise.all(options.addresses.map((address) => isOwnerAt(address, options))))
  return options.addresses.find((_, i) => found[i])
}

async function isOwnerAt(address: string, { privateKey, logger, security }: KeyOwnerOptions): Promise<boolean> {
  const own = peerIdOf(privateKey)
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
    await host.dial(multiaddr(address), { signal }).catch(() => undefined)
    return proven
  } finally {
    await host.stop()
  }
}
