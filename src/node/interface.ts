import type { CryptoSuite } from '../base/crypto/suite.js'
import type { Contract } from '../contracts/engine/contract.js'
import type { Runtime } from '../contracts/engine/interface.js'
import type { Ledger, Logger, Transport } from '../protocol/ports.js'
import type { Digest, Genesis, ReplicaId } from '../protocol/types/index.js'
import type { ReplicaInterface } from '../replica/interface.js'

/** A replica that runs inside this program. */
export interface Node {
  readonly replica: ReplicaInterface
  /** Address of its API, `http://host:port`. */
  readonly url: string
  /** Stops in order. Without it, the replica counts as crashed and abstains for a while after the next start. */
  stop(): Promise<void>
  /** @deprecated Use `genesisDocument` of the config, and `replica.status()`. @internal */
  readonly context: {
    readonly genesis: Genesis
    readonly networkId: Uint8Array
    readonly organization: string
    readonly self: ReplicaId
    readonly sha256: CryptoSuite['sha256']
    readonly suite: CryptoSuite
  }
  /** @deprecated Read with `EtalonClient`. @internal */
  readonly ledger: Pick<Ledger, 'get' | 'header' | 'list' | 'locate' | 'oldest' | 'prove' | 'receipts' | 'tip'>
  /** @deprecated Use `EtalonClient.query`. @internal */
  readonly runtime: Runtime
  /** @deprecated Use `replica.status().connected`. @internal */
  readonly transport: Pick<Transport, 'addresses' | 'connected' | 'counters'>
  /** @deprecated Use the metrics. @internal */
  readonly counters: {
    add(name: string, amount?: number): void
    get(name: string): number
    entries(): Iterable<readonly [string, number]>
  }
}

/** Options of {@link createNode} that are not in the config file. */
export interface NodeOptions {
  /** Default: warnings and errors go to standard error. */
  readonly logger?: Logger
  /**
   * Contracts that the replica executes. Default: the built-in ones, and those of the modules that the config names.
   * `identity` and `governance` are always needed. All replicas of a network need the same contracts: one that differs
   * halts with `replica/other-contracts`.
   */
  readonly contracts?: readonly Contract[]
  /** Called once if the replica halts by itself. */
  readonly onHalt?: (error: unknown) => void
  /** Hash of a header that this replica accepted and that its operator abandons (rule D3). */
  readonly abandonedHeader?: Digest
  /** @deprecated For tests of the protocol. `forwardMs` and `stopMs` have no effect. @internal */
  readonly timings?: {
    readonly [Name in
      | 'fetchAfterMs'
      | 'forwardMs'
      | 'proposeAfterMs'
      | 'resendMs'
      | 'statusMs'
      | 'stopMs'
      | 'tickMs'
      | 'timeoutMsMax']?: number
  }
  /** @deprecated For tests of the protocol. @internal */
  readonly lane?: { readonly gatherMs?: number; readonly batchesInFlightMax?: number; readonly gatheredMax?: number }
  /** @deprecated For tests of the protocol. The maximum has no effect: the organizations vote on it. @internal */
  readonly proposals?: { readonly proposalTransactions?: 512; readonly proposalTransactionsMax?: number }
}
