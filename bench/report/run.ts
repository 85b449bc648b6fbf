import { spawn, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import type { ClusterBenchResult } from '../cluster.ts'
import { BenchError } from './bench-error.ts'
import { type Checkout, ownCheckout } from './checkout.ts'
import { PAYLOAD_BYTES, type Scenario } from './scenarios.ts'

export interface RunOptions {
  /** Measured time. */
  readonly seconds: number
  /** Longest warm-up. Versions without this option warm up for a fixed time. */
  readonly warmUpSeconds: number
  /** Runs the clients of the checkout too, to measure them. By default, every checkout gets the load of this one. */
  readonly withItsClients?: boolean
  /** A module that every process of the run loads first. */
  readonly preload?: URL
}

const program = ({ root }: Checkout): string => join(root, 'dist/bench/main.js')

function hasOption(checkout: Checkout, option: string): boolean {
  const { stdout } = spawnSync(process.execPath, [program(checkout), 'cluster', '--help'], { encoding: 'utf8' })
  return stdout.includes(option)
}

/** Returns whether this version of `bench cluster` can wait until V8 is warm. */
export const canWarmUp = (checkout: Checkout): boolean => hasOption(checkout, '--warm-up')

/** The format-2 release, which has no warm-up either, can neither anchor the records of a fleet nor load a contract. */
export const canRun = (checkout: Checkout, { workload }: Scenario): boolean =>
  workload === undefined || workload === 'refuel' || canWarmUp(checkout)

/** A fleet and the workload `order` are always those of this version. The format-2 release always needs its own clients. */
function commandOf(checkout: Checkout, scenario: Scenario, options: RunOptions): readonly string[] {
  const { seconds, warmUpSeconds, withItsClients = false } = options
  const { auth, clients, replicas, delayMs, workload } = scenario
  const flags = (more: object): readonly string[] =>
    Object.entries({ auth, clients, replicas, seconds, ...more }).flatMap(([name, value]) => [`--${name}`, `${value}`])
  const warmUp = { 'warm-up': warmUpSeconds }
  if (typeof workload === 'number')
    return [program(ownCheckout()), 'fleet', ...flags({ meters: workload, checkout: checkout.root, ...warmUp })]
  const usual = { delay: delayMs, payload: PAYLOAD_BYTES, ...(workload && { workload }) }
  if (!canWarmUp(checkout)) return [program(checkout), 'cluster', ...flags(usual)]
  if (withItsClients && workload !== 'order') {
    // Without this option, the clients of older versions repeat one letter.
    const random = ['--random-payload'].filter((option) => hasOption(checkout, option))
    return [program(checkout), 'cluster', ...flags({ ...usual, ...warmUp }), ...random]
  }
  return [program(ownCheckout()), 'cluster', ...flags({ ...usual, checkout: checkout.root, ...warmUp })]
}

/**
 * Runs a scenario with the replicas of a checkout.
 * @throws BenchError if it fails, or replicas diverge
 */
export async function runScenario(
  checkout: Checkout,
  scenario: Scenario,
  options: RunOptions,
): Promise<ClusterBenchResult> {
  const args = [...commandOf(checkout, scenario, options), '--json']
  return (await resultOf(checkout, args, options.preload)) as ClusterBenchResult
}

/**
 * Runs a scenario with two checkouts at the same time.
 * @throws BenchError if either run fails, or replicas diverge
 */
export async function runSideBySide(
  checkouts: readonly [Checkout, Checkout],
  scenario: Scenario,
  options: RunOptions,
): Promise<readonly [ClusterBenchResult, ClusterBenchResult]> {
  // Building a command blocks, so both are built first. A run that starts later would end with the machine to itself.
  const runs = checkouts.map((checkout) => ({ checkout, args: [...commandOf(checkout, scenario, options), '--json'] }))
  const results = await Promise.all(runs.map(({ checkout, args }) => resultOf(checkout, args, options.preload)))
  return results as [ClusterBenchResult, ClusterBenchResult]
}

/** Runs a command of this version's benchmarks that prints JSON. @throws BenchError if it fails */
export function runCommand(args: readonly string[]): Promise<object> {
  const own = ownCheckout()
  return resultOf(own, [program(own), ...args])
}

async function resultOf(
  { name, node = process.execPath }: Checkout,
  args: readonly string[],
  preload?: URL,
): Promise<object> {
  const { status, stdout, stderr } = await run(node, args, preload)
  const last = stdout.trim().split('\n').at(-1) ?? ''
  if (status !== 0 || !last.startsWith('{')) {
    throw new BenchError(`the benchmark of ${name} failed:\n${stderr.slice(-2_000)}`)
  }
  // Results repeat their options, and a path of this machine has no place in a report.
  return { ...JSON.parse(last), checkout: undefined, keep: undefined }
}

function run(
  node: string,
  args: readonly string[],
  preload?: URL,
): Promise<{ status: number | null; stdout: string; stderr: string }> {
  const { NODE_OPTIONS = '' } = process.env
  const env = { ...process.env, ...(preload && { NODE_OPTIONS: `${NODE_OPTIONS} --import=${preload}` }) }
  return new Promise((resolve, reject) => {
    const child = spawn(node, args, { env, stdio: ['ignore', 'pipe', 'pipe'] })
    let [stdout, stderr] = ['', '']
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += text
    })
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr += text
    })
    child.on('error', reject)
    child.on('close', (status) => resolve({ status, stdout, stderr }))
  })
}
