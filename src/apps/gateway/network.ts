import { nativeSuite } from '../../base/crypto/native.js'
import type { EtalonClient } from '../../client/index.js'
import { NetworkClock } from '../../client/transport/network-clock.js'
import { ViewDiscovery } from '../../client/views/view-discovery.js'
import { quorumOf } from '../../protocol/types/quorum.js'

/** The network as a gateway reaches it. */
export interface Network {
  readonly client: EtalonClient
  /** Organization for which the client submits. */
  readonly organization: string
  /** The distinct addresses that the client has, without a slash at the end. */
  readonly urls: readonly string[]
  /** Resolves when the client's signer has failed for good. */
  readonly signerFailed?: Promise<Error>
}

/** Returns f + 1: so many replicas include a correct one. */
export const witnessesOf = ({ client }: Network): number => quorumOf(client.light.view.replicas.length).join

/** Returns how many replicas must answer a question: f + 1, or all that the gateway knows if these are fewer. */
export const answersNeeded = (network: Network): number => Math.min(witnessesOf(network), network.urls.length)

export function networkClockOf(network: Network): NetworkClock {
  const { client, urls } = network
  const views = new ViewDiscovery({ urls }, client.light, nativeSuite.sha256)
  return new NetworkClock(urls, {}, () => answersNeeded(network), views.refresh)
}
