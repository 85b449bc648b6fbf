import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ClusterBenchResult } from '../cluster.js'
import { BenchError } from './bench-error.js'
import { lastRelease, otherCheckout, ownCheckout, reportedCommit } from './checkout.js'
import { runScenario } from './run.js'
import { type Scenario, scenario } from './scenarios.js'

type Cost = 'cpuMicrosPerTxReplica' | 'cpuMicrosPerTxClient' | 'cpuMicrosPerBlockReplica'
type Costs = Pick<ClusterBenchResult, Cost>

const CHECKS: readonly (readonly [Scenario, readonly Cost[]])[] = [
  [scenario('readings of 2,000 meters', { workload: 2_000, replicas: 1 }), ['cpuMicrosPerTxReplica']],
  [scenario('refuels', { workload: 'refuel' }), ['cpuMicrosPerTxReplica']],
  [scenario('one client', { clients: 1 }), ['cpuMicrosPerBlockReplica']],
  [scenario('200 clients'), ['cpuMicrosPerTxReplica']],
  [scenario('200 clients, signed', { auth: 'signed' }), ['cpuMicrosPerTxReplica', 'cpuMicrosPerTxClient']],
]

const RATIO_MAX = 1.1
/** Noise can exceed the ratio in one pair of runs, but hardly in so many in a row. */
const PAIRS_MAX = 6
const SHORT_RUN = { seconds: 8, warmUpSeconds: 3 }

/**
 * Compares the CPU time of this version with that of others. Two versions run at the same time, so a slow or busy machine
 * slows them alike.
 * @param from commit, or the folder of a checkout; by default, the commit of the newest report and the last release
 * @throws BenchError if a cost is more than 10 % higher in every pair of runs, or if a build or a run fails
 */
export async function checkAgainst(from: string | undefined, say: (text: string) => void): Promise<void> {
  const newReport = 'commit a new report'
  if (from !== undefined) return await check(from, CHECKS, newReport, say)
  const reported = reportedCommit()
  if (reported === undefined) say('not checked: this checkout lacks the commit of the newest report')
  else await check(reported, CHECKS, newReport, say)
  const changelog = readFileSync(join(ownCheckout().root, 'CHANGELOG.md'), 'utf8')
  const unannounced = CHECKS.filter(([{ name }]) => !isAnnounced(name, changelog))
  const newLine = `add a line to the changelog that begins with "${SLOWER}" and has this scenario in quotes`
  await check(await lastRelease(), unannounced, newLine, say)
}

const SLOWER = '- **Slower.**'

/** Returns whether the newest section of the changelog says that a scenario has become slower. */
export function isAnnounced(scenario: string, changelog: string): boolean {
  const [, newest = ''] = changelog.split(/^## /m)
  return newest.split('\n').some((line) => line.startsWith(SLOWER) && line.includes(`"${scenario}"`))
}

async function check(
  version: string,
  checks: typeof CHECKS,
  remedy: string,
  say: (text: string) => void,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-check-'))
  try {
    const [other, own] = [otherCheckout(version, folder, say), ownCheckout()]
    for (const [load, costs] of checks) {
      const runPair = () => Promise.all([runScenario(other, load, SHORT_RUN), runScenario(own, load, SHORT_RUN)])
      const worse = await regressions(costs, runPair, (text) => say(`${load.name}: ${text} of ${other.name}`))
      if (worse.length === 0) continue
      const rise = `${load.name}: ${worse.join(' and ')} rose by more than 10 % since ${other.name}`
      throw new BenchError(`${rise}. If this is intended, ${remedy}.`)
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Returns the costs that are too high in every pair of runs. Stops as soon as each was within the limit once. */
export async function regressions(
  costs: readonly Cost[],
  runPair: () => Promise<readonly [before: Costs, after: Costs]>,
  say: (text: string) => void,
): Promise<readonly Cost[]> {
  const suspects = new Set(costs)
  for (let pair = 0; pair < PAIRS_MAX && suspects.size > 0; pair++) {
    const [before, after] = await runPair()
    for (const cost of suspects) {
      const ratio = after[cost] / before[cost]
      say(`${cost} is ${ratio.toFixed(2)} times that`)
      if (ratio > 0 && ratio <= RATIO_MAX) suspects.delete(cost)
    }
  }
  return [...suspects]
}
