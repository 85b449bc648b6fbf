import { quorumOf } from '../../consensus/index.ts'
import type { HostedEnvironment } from '../host/index.ts'
import type { ReplicaOptions } from '../options.ts'
import { ClockWatch } from './clock-watch.ts'
import { Ingress } from './ingress.ts'
import { Measures } from './measures.ts'
import { defaultBudgets, PeerBudgets } from './peer-budgets.ts'
import { PeerStatuses } from './peer-statuses.ts'
import { PeerTime } from './peer-time.ts'
import { TwinWatch } from './twin-watch.ts'

export { HighWaterMark, ServedParts } from './first-times.ts'
export { Ingress } from './ingress.ts'
export type { Measures } from './measures.ts'
export type { HeardStatus } from './peer-statuses.ts'
export { hashingMs, type PeerTime, signaturesMs, transportMs } from './peer-time.ts'
export { SHADOWED } from './twin-watch.ts'

/** What this replica knows about its peers, and what each peer may cost it. */
export interface Peering {
  readonly peers: PeerStatuses
  readonly measures: Measures
  readonly clocks: ClockWatch
  readonly twins: TwinWatch
  readonly budgets: PeerBudgets
  readonly time: PeerTime
  readonly ingress: Ingress
  tick(): void
  stop(): void
}

export function createPeering(dependencies: HostedEnvironment, options: ReplicaOptions): Peering {
  const { context, transport } = dependencies
  const { self, genesis, views } = context
  const peers = new PeerStatuses()
  const modules = { ...dependencies, peers }
  const measures = new Measures(dependencies.clock)
  const faultyMax = (): number => quorumOf(views.newest.replicas.length).f
  const clocks = new ClockWatch(modules, genesis.parameters.clockDriftMsMax, faultyMax)
  const twins = new TwinWatch({ self, instance: options.instance }, modules)
  const defaults = defaultBudgets(views.current.view.replicas.length, genesis.parameters.window)
  const budgets = new PeerBudgets(modules, { ...defaults, ...options.budgets })
  const time = new PeerTime(modules, (peer) => views.current.members.has(self) && !views.isVoter(peer))
  return {
    peers,
    measures,
    clocks,
    twins,
    budgets,
    time,
    ingress: new Ingress(context, modules),
    tick() {
      clocks.check()
      const nowMs = modules.clock.monotonicMs()
      const isConnected = views.othersThan(self).some((id) => transport.connected().includes(id))
      const isHeard = views.othersThan(self).some((id) => peers.isHeard(id, nowMs))
      twins.checkShadow(isConnected, isHeard, nowMs)
    },
    stop() {
      budgets.stop()
      time.stop()
    },
  }
}
