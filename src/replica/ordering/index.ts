import type { Input } from '../../consensus/index.js'
import type { RecoveryLink } from '../../protocol/chain/index.js'
import type { Batch, ReplicaId, Verified } from '../../protocol/types/index.js'
import type { ReplicaOptions } from '../options.js'
import { BatchIntake } from './batch-intake.js'
import { feedBatch, feedMeasurements } from './core-inputs.js'
import { CurrentCore } from './current-core.js'
import type { Dependencies } from './dependencies.js'
import { EffectRunner } from './effect-runner.js'
import { EvidenceLog } from './evidence-log.js'
import { Assembly } from './flow/spreading/assembly.js'
import { Uplink } from './flow/uplink.js'
import { Observing } from './observing.js'
import { OwnVotes } from './own-votes.js'
import { PeerEnvelopes } from './peer-envelopes.js'
import { PeerRoles } from './peer-roles.js'
import { Recoveries } from './recoveries.js'
import { replaceView } from './replace-view.js'
import type { RestoredLog } from './restored-log.js'
import { startCore, stepDown } from './start-and-stop.js'
import { enterNextView, pause, startOver } from './view-change.js'

export { concernsPeers } from './admitted-peers.js'
export type { Restored } from './flow/spreading/assembly.js'
export type { NewestVotes } from './newest-votes.js'
export type { Staleness } from './observing.js'
export type { PeerRoles } from './peer-roles.js'
export { recoveryChecks } from './recoveries.js'
export { type RestoredLog, readLog } from './restored-log.js'

/** Runs the consensus core: verifies its inputs, performs its effects, and replaces it when the view changes. */
export interface Ordering {
  readonly cores: CurrentCore
  /** The roles that the ledger gives to the peers, and to this replica. */
  readonly roles: PeerRoles
  readonly observing: Observing
  /** Flow control of the batches that this replica sends. */
  readonly uplink: Uplink
  readonly evidence: Pick<EvidenceLog, 'add' | 'all'>
  /** The receivers of the peers' consensus frames. */
  readonly envelopes: PeerEnvelopes
  readonly batchIntake: Pick<BatchIntake, 'release' | 'take'>
  readonly assembly: Pick<Assembly, 'onFinal' | 'take'>
  readonly ownVotes: OwnVotes
  readonly recoveries: Recoveries
  start(log: RestoredLog): Promise<void>
  step(input: Input): void
  onBatch(batch: Verified<Batch>, from?: ReplicaId): void
  enterNextView(): Promise<void>
  /** Pauses the core and execution while `change` replaces the ledger's state, and restarts both from the result. */
  replaceState(change: () => Promise<void>): Promise<void>
  tick(): void
  /** Hands over the leadership, before a graceful shutdown. */
  stepDown(): Promise<void>
  stop(): Promise<void>
}

export function createOrdering(dependencies: Dependencies, options: ReplicaOptions, restored: RestoredLog): Ordering {
  const cores = new CurrentCore(dependencies, options, restored)
  const roles = new PeerRoles(dependencies, options.peerId)
  const evidence = new EvidenceLog(dependencies)
  const ownVotes = new OwnVotes(dependencies)
  const uplink = new Uplink({ ...dependencies, cores })
  const modules = { ...dependencies, cores, roles, evidence, ownVotes, uplink }
  const batchIntake = new BatchIntake(modules)
  const assembly = new Assembly(modules)
  const envelopes = new PeerEnvelopes(modules)
  const runner = new EffectRunner({ ...modules, batchIntake })
  const parts = { ...modules, envelopes, runner }
  return {
    cores,
    roles,
    observing: new Observing(modules, options),
    uplink,
    evidence,
    envelopes,
    batchIntake,
    assembly,
    ownVotes,
    recoveries: new Recoveries({ ...modules, replaceView: (link: RecoveryLink) => replaceView(parts, link) }),
    start: (log) => startCore(parts, log),
    step(input) {
      if (dependencies.host.health.isRunning) runner.run(cores.step(input))
    },
    onBatch: (batch, from) => feedBatch(parts, batch, from),
    enterNextView: () => enterNextView(parts),
    async replaceState(change) {
      await pause(parts, 'snapshot')
      await change()
      await startOver(parts)
    },
    tick() {
      roles.check()
      uplink.check()
      assembly.check()
      feedMeasurements(parts)
    },
    stepDown: () => stepDown(parts),
    stop() {
      uplink.stop()
      return runner.stop()
    },
  }
}
