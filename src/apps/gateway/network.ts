import { nativeSuite } from '../../base/crypto/native.ts'
import type { CoreClient } from '../../client/index.ts'
import { NetworkClock } from '../../client/transport/network-clock.ts'
import { ViewDiscovery } from '../../client/views/view-discovery.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'

/** A gateway's connection to the network. */
export interface Network {
  readonly client: CoreClient
  /** The organization on whose behalf the client submits transactions. */
  readonly organization: string
  /** The client's distinct replica URLs, without trailing slashes. */
  readonly urls: readonly string[]
  /** Resolves if the client's signer fails permanently. */
  readonly signerFailed?: Promise<Error>
}

/** Returns f + 1, the smallest number of replicas that must include a correct one. */
const witnessesOf = ({ client }: Network): number => quorumOf(client.light.view.replicas.length).join

/** Returns how many replicas must respond to a request: f + 1, or all configured ones if there are fewer. */
export const answersNeeded = (network: Network): number => Math.min(witnessesOf(network), network.urls.length)

export function networkClockOf(network: Network): NetworkClock {
  const { client, urls } = network
  const views = new ViewDiscovery({ urls }, client.light, nativeSuite.sha256)
  return new NetworkClock(urls, {}, () => answersNeeded(network), views.refresh)
}
