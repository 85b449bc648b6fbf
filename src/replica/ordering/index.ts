import type { Input } from '../../consensus/index.ts'
import type { RecoveryLink } from '../../protocol/chain/index.ts'
import type { Batch, ReplicaId, Verified } from '../../protocol/types/index.ts'
import type { ReplicaOptions } from '../options.ts'
import { BatchIntake } from './batch-intake.ts'
import { feedBatch, feedMeasurements } from './core-inputs.ts'
import { CurrentCore } from './current-core.ts'
import type { Dependencies } from './dependencies.ts'
import { EffectRunner } from './effect-runner.ts'
import { EvidenceLog } from './evidence-log.ts'
import { Assembly } from './flow/spreading/assembly.ts'
import { Uplink } from './flow/uplink.ts'
import { Observing } from './observing.ts'
import { OwnVotes } from './own-votes.ts'
import { PeerEnvelopes } from './peer-envelopes.ts'
import { PeerRoles } from './peer-roles.ts'
import { Recoveries } from './recoveries.ts'
import { replaceView } from './replace-view.ts'
import type { RestoredLog } from './restored-log.ts'
import { startCore, stepDown } from './start-and-stop.ts'
import { enterNextView, pause, startOver } from './view-change.ts'

export { concernsPeers } from './admitted-peers.ts'
export type { Restored } from './flow/spreading/assembly.ts'
export type { NewestVotes } from './newest-votes.ts'
export type { Staleness } from './observing.ts'
export type { PeerRoles } from './peer-roles.ts'
export { recoveryChecks } from './recoveries.ts'
export { type RestoredLog, readLog } from './restored-log.ts'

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
