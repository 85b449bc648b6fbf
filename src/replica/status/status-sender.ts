import type { Runtime } from '../../contracts/index.js'
import type { Status } from '../../protocol/codec/frame.js'
import type { Release } from '../../protocol/codec/release.js'
import type { Counters, Ledger, Transport } from '../../protocol/ports.js'
import type { PeerStatus } from '../../protocol/types/index.js'
import type { Chain } from '../execution/staged-chain.js'
import type { Readiness } from '../maintenance/readiness.js'
import type { Measures } from '../ordering/measures.js'
import type { TwinWatch } from '../ordering/twin-watch.js'
import { sendFrame } from '../send-frame.js'
import type { SnapshotServer } from '../transfer/snapshot-server.js'
import type { PeerStatuses } from './peer-statuses.js'
import { ownRelease } from './releases.js'

export interface StatusSenderModules {
  readonly chain: Chain
  readonly counters: Counters
  readonly ledger: Ledger
  readonly measures: Measures
  readonly peers: PeerStatuses
  readonly readiness: Readiness
  readonly runtime: Runtime
  readonly sandboxProblem: string | undefined
  readonly snapshots: SnapshotServer
  readonly transport: Transport
  readonly twins: TwinWatch
}

/** Sends the status of this replica to every connected peer, members or not: followers need it to catch up. */
export class StatusSender {
  readonly #modules: StatusSenderModules
  readonly #instance: number
  readonly #release: Release

  constructor(modules: StatusSenderModules, instance: number) {
    this.#modules = modules
    this.#instance = instance
    this.#release = ownRelease(modules)
  }

  /** @param core the status that the core reports */
  send(core: PeerStatus): void {
    const { chain, peers, transport } = this.#modules
    const status = this.#complete(core)
    const abstaining = peers.abstaining()
    const connected = transport.connected()
    const others = connected.filter((peer) => !abstaining.has(peer))
    sendFrame(this.#modules, others, 'transfer', { kind: 'status', status })
    if (abstaining.size === 0) return
    const finality = chain.certificate()
    const proven = finality?.cid === core.final ? { ...status, finality } : status
    sendFrame(this.#modules, [...abstaining], 'transfer', { kind: 'status', status: proven })
  }

  #complete(core: PeerStatus): Status {
    const { ledger, measures, readiness, snapshots, twins } = this.#modules
    const ready = readiness.statement()
    const ping = measures.ping()
    return {
      oldest: ledger.oldest(),
      snapshot: snapshots.newest(),
      instance: this.#instance,
      release: this.#release,
      twins: twins.twins(measures.nowMs()),
      roundTrips: measures.roundTrips(),
      ...core,
      ...(ready === undefined ? {} : { ready }),
      ...(ping === undefined ? {} : { ping }),
    }
  }
}
