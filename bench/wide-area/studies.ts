import {
  HALF_LOAD_OF_SEVEN,
  type Scenario,
  type ScenarioName,
  WIDE_AREA_SCENARIOS,
} from '../../src/sim/wide-area/scenarios.ts'
import { type Settings, settingsOf } from '../../src/sim/wide-area/settings.ts'
import { drawAttacks, drawLatency, drawOneSender, drawScenarios, drawThroughput } from './plots.ts'
import type { Run } from './results.ts'

export interface Job extends Pick<Run, 'name' | 'settings'> {
  readonly scenario?: Scenario
}

/** The experiments of one invocation, and their plots. */
export interface Study {
  readonly jobs: readonly Job[]
  /** The file that gets a row for each run. */
  readonly table: string
  /** Returns SVG images by file name. */
  draw(runs: readonly Run[]): Readonly<Record<string, string>>
}

const TABLE = 'results.csv'

const jobOf = (name: string, given: Partial<Settings>): Job => ({ name, settings: settingsOf(given) })

export function sweepStudy(sweep: readonly Partial<Settings>[]): Study {
  return {
    jobs: sweep.map((given) => jobOf('', given)),
    table: TABLE,
    draw: (runs) => ({
      'throughput.svg': drawThroughput(runs),
      'latency.svg': drawLatency(runs),
      ...(sweep.some(({ attack }) => attack !== undefined) && { 'attacks.svg': drawAttacks(runs) }),
    }),
  }
}

/** The sweep overrides settings of the scenarios, whose targets still apply. */
export function scenarioStudy(names: readonly ScenarioName[], sweep: readonly Partial<Settings>[]): Study {
  const jobs = names.flatMap((name) => {
    const scenario = WIDE_AREA_SCENARIOS[name]
    return sweep.map((given) => ({ ...jobOf(name, { ...scenario.settings, ...given }), scenario }))
  })
  const swept = Object.keys(sweep[0] ?? {}) as (keyof Settings)[]
  return { jobs, table: TABLE, draw: (runs) => ({ 'scenarios.svg': drawScenarios(runs, swept) }) }
}

/** A run's CPU time grows with the square of its size, and with the bytes that its links carry. */
const SIZES = [4, 7, 13, 28]
const ATTACKS = [
  'none',
  'silent',
  'equivocate',
  'paced-leader',
  'censor-lane',
  'withhold',
  'lane-to-leader-alone',
] as const
/** About two seconds' worth of the limit, so that the uplinks are always saturated. */
const CLIENTS_PER_MBIT = 70

/** A seed places the sites, so latency under a light load depends on it. */
const SEEDS = [1, 2, 3]
/** 200 samples per run, twice the minimum for a 99th percentile. */
const LIGHT_LOAD = { rate: 10, warmUpSeconds: 1, seconds: 20 } as const

/** Floods are left out, because they attack the CPU. */
function evenLoadStudy(): Study {
  const throughput = [10, 5].flatMap((uplinkMbit) =>
    SIZES.map((replicas) =>
      jobOf('throughput', {
        replicas,
        uplinkMbit,
        clients: CLIENTS_PER_MBIT * uplinkMbit,
        payloadBytes: 4_000,
        warmUpSeconds: 6,
        seconds: 10,
      }),
    ),
  )
  const latency = (['world', 'europe', 'lan'] as const).flatMap((sites) =>
    SIZES.flatMap((replicas) => SEEDS.map((seed) => jobOf('latency', { ...LIGHT_LOAD, replicas, sites, seed }))),
  )
  const attacks = ATTACKS.map((attack) => jobOf('attacks', { ...HALF_LOAD_OF_SEVEN, attack }))
  return {
    jobs: [...throughput, ...latency, ...attacks],
    table: TABLE,
    draw(runs) {
      const named = (name: string): readonly Run[] => runs.filter((run) => run.name === name)
      return {
        'throughput.svg': drawThroughput(named('throughput'), ['clients']),
        'latency.svg': drawLatency(named('latency')),
        'attacks.svg': drawAttacks(named('attacks')),
      }
    },
  }
}

/** Enough clients to fill one uplink, and few enough that the replica accepts their calls. */
const SENDER_LOADS = [
  { content: 'random', payloadBytes: 4_000, clients: 200 },
  { content: 'readings', clients: 1_500 },
] as const

function oneSenderStudy(): Study {
  const usual = { at: [0], uplinkMbit: 10, warmUpSeconds: 5, seconds: 5 }
  return {
    jobs: SENDER_LOADS.flatMap((load) => SIZES.map((replicas) => jobOf('one-sender', { ...usual, ...load, replicas }))),
    table: 'one-sender.csv',
    draw: (runs) => ({ 'one-sender.svg': drawOneSender(runs) }),
  }
}

/** The figures of docs/performance.md. Each study has its own files, so it can run alone. */
export const PUBLISHED_STUDIES = { 'even-load': evenLoadStudy(), 'one-sender': oneSenderStudy() }
