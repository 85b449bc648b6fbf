import type { EtalonClient } from '../client/index.js'

/** The network as a gateway reaches it. */
export interface Network {
  readonly client: EtalonClient
  /** Organization for which the client submits. */
  readonly organization: string
  /** Number of the addresses that the client has. */
  readonly addresses: number
}
