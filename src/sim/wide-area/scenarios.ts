import type { ReplicaId } from '../../protocol/types/index.ts'
import type { Strategy } from '../adversary/strategies.ts'
import type { Figures } from './figures.ts'
import type { Settings } from './settings.ts'

type Figure = Exclude<keyof Figures, 'violation'>
type Bounds = { readonly [Name in Figure]?: number }

/** An experiment, and the targets that the protocol must meet in it. */
export interface Scenario {
  readonly settings: Partial<Settings>
  readonly atLeast?: Bounds
  readonly atMost: Bounds
}

const STEADY: Bounds = { leaderChanges: 0, gapMs: 1_000 }

const saturated = (shareOfLimit: number, settings: Partial<Settings>): Scenario => ({
  settings,
  atLeast: { shareOfLimit },
  atMost: STEADY,
})

const uploading = (settings: Partial<Settings>): Scenario => ({
  settings: { uplinkMbit: 20, rate: 20, bulk: 1_000, warmUpSeconds: 2, ...settings },
  atLeast: { uploadShareOfUplink: 0.85 },
  atMost: { ...STEADY, p99Ms: 300 },
})

/** One member's load fills its uplink of 10 Mbit/s. */
const alone = (tps: number, settings: Partial<Settings>): Scenario => ({
  settings: { uplinkMbit: 10, at: [0], clients: 200, payloadBytes: 4_000, warmUpSeconds: 5, seconds: 4, ...settings },
  atLeast: { tps },
  atMost: STEADY,
})

/**
 * Replica 0 uploads, and one other member has a few small calls. With compression alone, they would take about 100 ms.
 * The upload must get about as much as whole batches would carry.
 */
const beside = (at: ReplicaId, settings: Partial<Settings>, uploadShareOfUplink = 1.2): Scenario => ({
  settings: {
    uplinkMbit: 4,
    bulk: 40,
    rate: 4,
    payloadBytes: 300,
    at: [at],
    warmUpSeconds: 0,
    seconds: 20,
    ...settings,
  },
  atLeast: { uploadShareOfUplink },
  atMost: { leaderChanges: 0, p50Ms: 250 },
})

const NARROW = { slowUplinkMbit: 1, slowDownlinkMbit: 3 } as const

/** Settings for seven replicas, with half of the load that the uplinks of the five correct ones can carry. */
export const HALF_LOAD_OF_SEVEN = { replicas: 7, uplinkMbit: 10, rate: 120, payloadBytes: 4_000 } as const

const attacked = (attack: Strategy): Scenario => ({
  settings: { ...HALF_LOAD_OF_SEVEN, attack },
  atLeast: { faultActions: 1, tps: 114 },
  atMost: { p50Ms: 400 },
})

export const WIDE_AREA_SCENARIOS = {
  'full-4': saturated(0.85, { replicas: 4, uplinkMbit: 10, clients: 2_000, payloadBytes: 4_000 }),
  'full-7': saturated(0.8, { replicas: 7, uplinkMbit: 5, clients: 3_000 }),
  'full-28': saturated(0.75, {
    replicas: 28,
    uplinkMbit: 10,
    clients: 2_800,
    payloadBytes: 4_000,
    warmUpSeconds: 4,
    seconds: 8,
  }),
  'two-upload': uploading({ replicas: 4, bulkAt: [0, 2], at: [1, 3] }),
  'leader-uploads': uploading({ replicas: 7, bulkAt: [1], at: [2, 3, 4, 5] }),
  'one-sender': alone(220, { replicas: 4 }),
  'leader-sends': alone(150, { replicas: 13, at: [1] }),
  'mute-forwarders': alone(170, { replicas: 13, attack: 'mute-forwarder' }),
  'false-pieces': alone(170, { replicas: 13, attack: 'false-pieces' }),
  // In these two, spreading fails. Each target is a little below what compression alone gives.
  'slow-forwarder': alone(52, {
    replicas: 7,
    attack: 'mute-forwarder',
    slow: [5],
    slowUplinkMbit: 1,
    warmUpSeconds: 7,
  }),
  'slower-peers': alone(650, { uplinkMbit: 50, slow: [1, 2, 3], slowUplinkMbit: 10, clients: 600, warmUpSeconds: 6 }),
  'all-readings': alone(7_500, { at: [], content: 'readings', clients: 4_000, warmUpSeconds: 3, seconds: 2 }),
  'upload-13': {
    settings: { replicas: 13, uplinkMbit: 10, rate: 20, at: [2, 3, 4, 5], bulk: 200, warmUpSeconds: 1, seconds: 8 },
    atLeast: { uploadShareOfUplink: 4 },
    atMost: { ...STEADY, p50Ms: 250 },
  },
  'slow-uplink': beside(3, { slow: [3], slowUplinkMbit: 0.6 }, 2),
  'slow-downlink': beside(3, { slow: [3], ...NARROW }),
  'slow-leader': beside(2, { slow: [1], ...NARROW }),
  'slow-beside-liar': beside(2, { uplinkMbit: 2, attack: 'false-pieces', slow: [3], slowUplinkMbit: 0.5 }, 0.9),
  'far-apart': {
    settings: {
      sites: 'world',
      uplinkMbit: 50,
      clients: 1_000,
      at: [0],
      payloadBytes: 4_000,
      warmUpSeconds: 0,
      seconds: 10,
    },
    atLeast: { shareOfLimit: 0.8 },
    atMost: { leaderChanges: 0 },
  },
  'catch-up': {
    settings: {
      uplinkMbit: 10,
      downlinkMbit: 10,
      rate: 150,
      payloadBytes: 4_000,
      late: [0],
      warmUpSeconds: 20,
      seconds: 40,
    },
    atMost: { ...STEADY, p99Ms: 500, blocksBehind: 16 },
  },
  'broken-link': { settings: { replicas: 7, rate: 20, cut: [[0, 1]], at: [0] }, atMost: { p50Ms: 250 } },
  'broken-link-one-dead': {
    settings: { rate: 20, cut: [[0, 2]], dead: 1, seconds: 30 },
    atMost: { gapMs: 5_000, p50Ms: 400 },
  },
  'nine-dead': { settings: { replicas: 28, rate: 2, warmUpSeconds: 1, dead: 9 }, atMost: { gapMs: 4_000 } },
  'light-28': { settings: { replicas: 28, rate: 50, warmUpSeconds: 2, seconds: 4 }, atMost: { ...STEADY, p50Ms: 110 } },
  silent: attacked('silent'),
  censor: attacked('censor-lane'),
  withhold: attacked('withhold'),
  'leader-alone': attacked('lane-to-leader-alone'),
} satisfies Record<string, Scenario>

export type ScenarioName = keyof typeof WIDE_AREA_SCENARIOS

export const SCENARIO_NAMES = Object.keys(WIDE_AREA_SCENARIOS) as readonly ScenarioName[]

/** Describes each missed target. A violation is always a miss, and so is a figure that could not be measured. */
export function missesOf(figures: Figures, scenario?: Scenario): readonly string[] {
  const check = (relation: string, holds: (value: number, bound: number) => boolean, bounds: Bounds = {}): string[] =>
    Object.entries(bounds).flatMap(([name, bound]) => {
      const value = figures[name as Figure]
      if (value === undefined) return `${name} could not be measured`
      return holds(value, bound) ? [] : `${name} is ${Number(value.toFixed(4))}, but must be ${relation} ${bound}`
    })
  return [
    ...(figures.violation === undefined ? [] : [figures.violation]),
    ...check('at least', (value, bound) => value >= bound, scenario?.atLeast),
    ...check('at most', (value, bound) => value <= bound, scenario?.atMost),
  ]
}
