import { spawn, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import type { ClusterBenchResult } from '../cluster.js'
import { BenchError } from './bench-error.js'
import type { Checkout } from './checkout.js'
import { PAYLOAD_BYTES, type Scenario } from './scenarios.js'

export interface RunOptions {
  /** Measured time. */
  readonly seconds: number
  /** Longest warm-up. Versions without this option warm up for a fixed time. */
  readonly warmUpSeconds: number
  /** A module that every process of the run loads first. */
  readonly preload?: URL
}

const program = ({ root }: Checkout): string => join(root, 'dist/bench/main.js')

/** Returns whether this version of `bench cluster` can wait until V8 is warm. */
export function canWarmUp(checkout: Checkout): boolean {
  const { stdout } = spawnSync(process.execPath, [program(checkout), 'cluster', '--help'], { encoding: 'utf8' })
  return stdout.includes('--warm-up')
}

/**
 * Runs a scenario with the benchmark of a checkout.
 * @throws BenchError if it fails, or replicas diverge
 */
export async function runScenario(
  checkout: Checkout,
  { auth, clients, replicas, delayMs }: Scenario,
  { seconds, warmUpSeconds, preload }: RunOptions,
): Promise<ClusterBenchResult> {
  const options = { auth, clients, replicas, delay: delayMs, seconds, payload: PAYLOAD_BYTES }
  const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, `${value}`])
  if (canWarmUp(checkout)) args.push('--warm-up', `${warmUpSeconds}`)
  const { status, stdout, stderr } = await run([program(checkout), 'cluster', ...args, '--json'], preload)
  const last = stdout.trim().split('\n').at(-1) ?? ''
  if (status !== 0 || !last.startsWith('{')) {
    throw new BenchError(`the benchmark of ${checkout.name} failed:\n${stderr.slice(-2_000)}`)
  }
  return JSON.parse(last) as ClusterBenchResult
}

function run(
  args: readonly string[],
  preload?: URL,
): Promise<{ status: number | null; stdout: string; stderr: string }> {
  const { NODE_OPTIONS = '' } = process.env
  const env = { ...process.env, ...(preload && { NODE_OPTIONS: `${NODE_OPTIONS} --import=${preload}` }) }
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'pipe'] })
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
