import { CODE_P2P, multiaddr } from '@multiformats/multiaddr'
import { inForeground } from '../net/names.ts'
import type { Logger } from '../protocol/ports.ts'
import { TransportCounters } from './counters.ts'
import { generateTransportKey, peerIdOf, type TransportKey } from './keys.ts'
import { createHost, type Security } from './libp2p-host.ts'
import { DEFAULT_LIMITS } from './limits.ts'
import { PendingGate } from './pending-gate.ts'

/** Timeout for the search, in ms. Normally nothing is listening at the address, and the dial fails immediately. */
const SEARCH_MS_MAX = 2_000

export interface KeyOwnerOptions {
  readonly privateKey: TransportKey
  /** Addresses at which peers reach the owner of the key. */
  readonly addresses: readonly string[]
  readonly security: Security
  readonly logger: Logger
}

/**
 * Returns an address at which another process already authenticates with this transport key, if any. Call it before
 * this process starts listening. The search dials with a throwaway key, so the other process merely refuses an unknown
 * peer.
 */
export async function findKeyOwner(options: KeyOwnerOptions): Promise<string | undefined> {
  // Dial in parallel, so that an unresponsive address does not delay the others.
  const found = await inForeground(Promise.all(options.addresses.map((address) => isOwnerAt(address, options))))
  return options.addresses.find((_, i) => found[i])
}

const isOwnerAt = async (address: string, options: KeyOwnerOptions): Promise<boolean> =>
  (await provenKeyAt(address, options, SEARCH_MS_MAX).catch(() => undefined)) === peerIdOf(options.privateKey)

/**
 * Dials an address with a throwaway key, and returns the peer id that the other end authenticates as. Rejects with the
 * dial error if the handshake does not get that far.
 */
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
