import { CODE_P2P, multiaddr } from '@multiformats/multiaddr'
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

const isOwnerAt = async (address: string, options: KeyOwnerOptions): Promise<boolean> =>
  (await provenKeyAt(address, options, SEARCH_MS_MAX).catch(() => undefined)) === peerIdOf(options.privateKey)

/** Returns the peer id that the other end proves to a stranger. Rejects with the error of the dial if it proves none. */
export async function provenKeyAt(
  address: string,
  { logger, security }: Pick<KeyOwnerOptions, 'logger' | 'security'>,
  waitMs = 2 * DEFAULT_LIMITS.dialMsMax,
): Promise<string | undefined> {
  let proven: string | undefined
  const counters = new TransportCounters()
  const host = await createHost({
    privateKey: await generateTransportKey(),
    listen: [],
    security,
    logger,
    limits: DEFAULT_LIMITS,
    // Called after the handshake, with the key that the other side has proven.
    refusal(peerId) {
      proven = peerId
      return 'unknownPeer'
    },
    gate: new PendingGate(DEFAULT_LIMITS, counters, () => performance.now()),
    counters,
  })
  await host.start()
  try {
    const signal = AbortSignal.timeout(waitMs)
    await host
      .dial(multiaddr(address).decapsulateCode(CODE_P2P), { signal })
      .catch((error: unknown) => proven ?? Promise.reject(error))
    return proven
  } finally {
    await host.stop()
  }
}
