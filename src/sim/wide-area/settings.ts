import type { Content } from '../../base/payloads.ts'
import { quorumOf } from '../../consensus/index.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'
import type { LineSpeed } from '../adapters/bandwidth.ts'
import type { Strategy } from '../adversary/strategies.ts'
import type { Region } from './sites.ts'

/** One wide-area experiment. Replicas are numbered from 0, and replica 1 leads first. */
export interface Settings {
  readonly replicas: number
  readonly sites: Region
  readonly uplinkMbit: number
  /** Downlink speed of each replica, in Mbit/s. Unlimited if `undefined`. */
  readonly downlinkMbit: number | undefined
  /** Replicas that have a slow link. */
  readonly slow: readonly ReplicaId[]
  readonly slowUplinkMbit: number
  /** Downlink speed of the `slow` replicas, in Mbit/s. Defaults to `downlinkMbit`. */
  readonly slowDownlinkMbit: number | undefined
  /** Links that silently drop everything, in both directions. */
  readonly cut: readonly (readonly [ReplicaId, ReplicaId])[]
  /** Open-loop load, in transactions per second. */
  readonly rate: number
  /** Closed-loop load: the number of clients, each with one transaction in flight at a time. */
  readonly clients: number
  /**
   * The replicas that receive the load from `rate` or `clients`. If empty, all correct replicas that run from the start
   * receive it.
   */
  readonly at: readonly ReplicaId[]
  /** `random` is `payloadBytes` of base64. `readings` are OCMF records of many meters, which have their own size. */
  readonly content: Content
  readonly payloadBytes: number
  /**
   * Number of closed-loop clients at each replica in `bulkAt`. They send random base64, start with the measurement,
   * and are reported separately.
   */
  readonly bulk: number
  readonly bulkAt: readonly ReplicaId[]
  /** Strategy of replicas 1 to f. With `none`, they get an attacker's load but behave correctly. */
  readonly attack: Strategy | 'none' | undefined
  /** Replicas 1 to `dead` are killed when the measurement begins. */
  readonly dead: number
  /** Replicas that start only when the measurement begins. */
  readonly late: readonly ReplicaId[]
  readonly warmUpSeconds: number
  readonly seconds: number
  readonly seed: number
}

export const DEFAULT_SETTINGS: Settings = {
  replicas: 4,
  sites: 'europe',
  uplinkMbit: 100,
  downlinkMbit: undefined,
  slow: [],
  slowUplinkMbit: 5,
  slowDownlinkMbit: undefined,
  cut: [],
  rate: 0,
  clients: 0,
  at: [],
  content: 'random',
  payloadBytes: 1_000,
  bulk: 0,
  bulkAt: [0],
  attack: undefined,
  dead: 0,
  late: [],
  warmUpSeconds: 6,
  seconds: 20,
  seed: 1,
}

/** Fills in the defaults. An attack has no warm-up by default, because that would hide its first seconds. */
export function settingsOf(given: Partial<Settings>): Settings {
  return { ...DEFAULT_SETTINGS, ...(given.attack !== undefined && { warmUpSeconds: 0 }), ...given }
}

export const replicasOf = ({ replicas }: Settings): readonly ReplicaId[] =>
  Array.from({ length: replicas }, (_, id) => id)

/** Returns the replicas that attack or die. They are the first leaders. */
export function faultyOf(settings: Settings): readonly ReplicaId[] {
  const count = settings.attack === undefined ? settings.dead : quorumOf(settings.replicas).f
  return replicasOf(settings).slice(1, 1 + count)
}

/** Returns the replicas that take the measured load. */
export function loadedOf(settings: Settings): readonly ReplicaId[] {
  if (settings.at.length > 0) return settings.at
  const excluded = [...faultyOf(settings), ...settings.late]
  return replicasOf(settings).filter((id) => !excluded.includes(id))
}

export function lineOf(settings: Settings, id: ReplicaId): LineSpeed & { readonly upMbit: number } {
  const { slow, uplinkMbit, downlinkMbit, slowUplinkMbit, slowDownlinkMbit = downlinkMbit } = settings
  return slow.includes(id)
    ? { upMbit: slowUplinkMbit, downMbit: slowDownlinkMbit }
    : { upMbit: uplinkMbit, downMbit: downlinkMbit }
}

/** Returns why the settings contradict each other, or `undefined` if they can run. */
export function settingsProblem(settings: Settings): string | undefined {
  const { replicas, rate, clients, attack, dead, slow, cut, at, bulkAt, late } = settings
  const { f } = quorumOf(replicas)
  const unknown = [...slow, ...cut.flat(), ...at, ...bulkAt, ...late].find((id) => id >= replicas)
  if (unknown !== undefined) return `there is no replica ${unknown}: they are numbered 0 to ${replicas - 1}`
  if (rate > 0 === clients > 0) return 'the load needs either a rate or a number of clients'
  if (attack !== undefined && f === 0) return 'an attack needs at least 4 replicas'
  if (attack !== undefined && dead > 0) return 'an attack already uses f replicas, so none may be dead'
  if (dead > f) return `${replicas} replicas tolerate at most ${f} dead`
  if (late.some((id) => faultyOf(settings).includes(id))) return 'a late replica cannot also attack or die'
  if (loadedOf(settings).length === 0) return 'no replica is left to take the load'
  return undefined
}
