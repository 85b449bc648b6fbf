import type { CryptoSuite } from '../base/crypto/index.ts'
import type { EtalonError } from '../base/errors.ts'
import type { Digest, Genesis } from '../protocol/types/index.ts'
import type { Identity } from './calls/transaction.ts'
import type { WebSocketLike } from './transport/dial.ts'
import type { Environment } from './transport/environment.ts'

/** Options for `EtalonClient`. */
export interface ClientOptions extends Environment {
  readonly genesis: Genesis
  /**
   * API URLs of one or more replicas (`http://host:port` or `https://host:port`), in order of preference. List each
   * replica only once, because the client counts URLs when f + 1 replicas must agree.
   */
  readonly urls: readonly string[]
  /**
   * The default caller for transactions. Required to submit, unless the call has its own `key`. Its key also signs read
   * requests to replicas that restrict reads to members.
   */
  readonly identity?: Identity | undefined
  /** Bearer token, if the organization's replica vouches for this client. */
  readonly token?: string
  /**
   * URLs of the replica that knows the token. The token is sent only to these, and their answers to queries are
   * believed. Required with a token if `urls` has several addresses.
   */
  readonly tokenUrls?: readonly string[]
  /** The default for the `CallOptions` member of this name, which also applies to `encode`. */
  readonly publishPersonalData?: boolean | undefined
  /** The cryptographic primitives. Default: `defaultSuite`. */
  readonly suite?: CryptoSuite
  /** How long to wait for a replica before trying the next one, in ms. */
  readonly timeoutMs?: number
  /**
   * Makes queries, state reads and `receipt` reflect this client's earlier submissions. The client tracks the height of
   * its newest receipt and never requests older state, whichever replica answers. This does not cover submissions made
   * through a channel, or those that a network recovery abandoned.
   */
  readonly readYourWrites?: boolean
  /**
   * Hash of the header at height 0, or a function that computes it on demand. Required to read state from a network
   * that has no blocks yet.
   */
  readonly genesisHash?: Digest | (() => Digest)
  /**
   * Whether state reads, queries and `height` throw `read/behind` if only replicas that are behind or cut off answer.
   * Pass `false` to read their old state, as in an audit. Default: `true`.
   */
  readonly rejectStale?: boolean | undefined
  /**
   * Called whenever a read is served by a replica that is behind or cut off. The result is valid, but the network may
   * have newer state. Unless `rejectStale` is `false`, that happens only for receipts and blocks.
   */
  readonly onStale?: ((warning: EtalonError) => void) | undefined
  /** Called whenever a query returns an answer that f + 1 voters did not confirm, because `urls` has too few of them. */
  readonly onUnconfirmed?: ((warning: EtalonError) => void) | undefined
  /** Creates a channel's WebSocket. By default, Node uses the `ws` package, and browsers use their own `WebSocket`. */
  readonly webSocket?: (url: string, headers: Readonly<Record<string, string>>) => WebSocketLike
}
