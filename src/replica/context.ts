import type { CryptoSuite } from '../base/crypto/index.ts'
import type { Runtime } from '../contracts/index.ts'
import { networkIdOf } from '../protocol/codec/genesis.ts'
import type { CodecContext } from '../protocol/codec/transaction.ts'
import type {
  Clock,
  Counters,
  Disk,
  KeyRing,
  Ledger,
  Logger,
  SignatureVerifier,
  TaskWorkers,
  Transport,
  WriteAheadLog,
} from '../protocol/ports.ts'
import type { Genesis, ReplicaId, ReplicaInfo } from '../protocol/types/index.ts'
import { ViewSchedule } from './common/view-schedule.ts'
import type { Forwarder } from './interface.ts'
import type { CheckpointSource } from './sync/checkpoints/ports.ts'
import type { LogHolds } from './sync/history/log-holds.ts'

/** Adapters that a replica needs. The composition root creates them. */
export interface ReplicaModules {
  readonly clock: Clock
  readonly keys: KeyRing
  readonly verifier: SignatureVerifier
  readonly transport: Transport
  /** Worker threads for running contract tasks ahead of execution. If absent, the main thread runs them. */
  readonly workers?: TaskWorkers | undefined
  /** Forwards an observer's transactions to the voters. If absent, the observer only serves reads. */
  readonly forwarder?: Forwarder | undefined
  /** Status of the search for the current voters. `problem` explains why none of them is reachable. */
  readonly search?: { readonly problem: string | undefined }
  /** The checkpoints of replicated services. If absent, peers are told that this replica has none. */
  readonly checkpoints?: CheckpointSource | undefined
  /** The blocks that replicated services need. If absent, they need none. */
  readonly logs?: LogHolds | undefined
  readonly disk: Disk
  readonly wal: WriteAheadLog
  readonly ledger: Ledger
  readonly runtime: Runtime
  readonly suite: CryptoSuite
  readonly logger: Logger
  readonly counters: Counters
}

/** Identity of the replica and of its network, which all parts share. */
export interface ReplicaContext extends CodecContext {
  readonly genesis: Genesis
  readonly self: ReplicaId
  readonly organization: string
  readonly suite: CryptoSuite
  /** Maps heights to the views that order them. Advances with the blocks. */
  readonly views: ViewSchedule
}

/** Builds the context of a replica from the genesis. */
export function contextOf(
  genesis: Genesis,
  { id, organization }: Pick<ReplicaInfo, 'id' | 'organization'>,
  suite: CryptoSuite,
): ReplicaContext {
  return {
    genesis,
    networkId: networkIdOf(suite.sha256, genesis),
    sha256: suite.sha256,
    suite,
    self: id,
    organization,
    views: new ViewSchedule(suite.sha256, genesis),
  }
}
