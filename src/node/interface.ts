import type { CryptoSuite } from '../base/crypto/suite.js'
import type { ContractCalls, ContractHandle } from '../client/contract-handle.js'
import type { Contract } from '../contracts/engine/contract.js'
import type { Runtime } from '../contracts/engine/interface.js'
import type { Ledger, Logger, Transport } from '../protocol/ports.js'
import type { Digest, Genesis, ReplicaId } from '../protocol/types/index.js'
import type { ReplicaInterface } from '../replica/interface.js'
import type { NodeStatus } from './api/responses.js'
import type { CallOptions, FinalCallOf, NodeBlock, NodeBlocksOptions, QueryOptions } from './embedded/types.js'

/** The replica of a node. */
export interface NodeReplica extends ReplicaInterface {
  /** Returns what `GET /v1/status` returns. `health` describes only this replica, so check `quorum` and `stale` too. */
  status(): NodeStatus
}

/** A replica that runs inside this program. */
export interface Node {
  readonly replica: NodeReplica
  /** Address of its API, `http://host:port`. */
  readonly url: string
  /**
   * Returns the methods and queries of a contract as functions with the types of its definition. They need no HTTP.
   *
   * On a voter, one caller's calls execute in the order in which they were made. A call waits for its turn while the replica
   * is busy, and throws what `EtalonClient.submit` throws. A query sees all calls that are final here, or with `fresh`,
   * anywhere.
   * @param defaults the options of every call and query that does not set its own. By default, the replica vouches for the caller
   * @example
   * const receipt = await node.contract(counter).add({ by: 1 }, { timeoutMs: 5_000 })
   * const total = await node.contract(counter).total({}, { fresh: true })
   * const signed = await node.contract(weights).calibrate(args, { key: readMemberKey(text) })
   */
  contract<C extends ContractCalls>(
    definition: C,
    defaults?: CallOptions & QueryOptions,
  ): ContractHandle<C, CallOptions, QueryOptions>
  /**
   * Yields each final block once and in order, with the arguments and receipts of its calls. It reads old blocks from the
   * ledger, and then waits for new ones. A slow reader does not hold up the replica. A block is yielded once it is on the
   * disk, at most about 200 ms after its receipts. When the node stops, it ends for a reader that has all blocks.
   * @throws EtalonError if it cannot give a height: `block/pruned`, `replica/halted`, `replica/stopping`, `ledger/corrupt`
   * @example
   * for await (const { height, calls } of node.blocks({ from: 1 })) apply(height, calls)
   */
  blocks(options?: NodeBlocksOptions & { readonly contract?: undefined }): AsyncGenerator<NodeBlock, void>
  /** Yields every block with only the calls of one contract, which have the types of its definition. */
  blocks<C extends ContractCalls>(
    options: NodeBlocksOptions & { readonly contract: C },
  ): AsyncGenerator<NodeBlock<FinalCallOf<C>>, void>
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
