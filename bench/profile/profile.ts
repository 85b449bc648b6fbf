import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { BenchError } from '../report/bench-error.ts'
import { otherCheckout, ownCheckout } from '../report/checkout.ts'
import { type RunOptions, runScenario } from '../report/run.ts'
import type { Scenario } from '../report/scenarios.ts'
import { summarize } from './summary.ts'

const FUNCTIONS_SHOWN = 25
/** The load continues for this time after the profiles end, because the processes do not start together. */
const MARGIN_SECONDS = 5

/**
 * Profiles the leader, a follower and the clients under load, and returns the profiles as text.
 * @param version commit, or the folder of a checkout; this version by default
 * @throws BenchError if the version cannot be built, or the run fails
 */
export async function benchProfile(
  version: string | undefined,
  scenario: Scenario,
  { seconds, warmUpSeconds }: RunOptions,
  say: (text: string) => void,
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-profile-'))
  try {
    const checkout = version === undefined ? ownCheckout() : otherCheckout(version, folder, say)
    const after = warmUpSeconds + MARGIN_SECONDS
    const preload = compiledFile('bench/profile/recorder.js')
    preload.search = `${new URLSearchParams({ folder, after: `${after}`, seconds: `${seconds}` })}`
    say(`profiling ${checkout.name} for ${seconds} s, after ${after} s of load`)
    // The warm-up may end early, so the measured time alone must cover the profiles.
    const run = { seconds: after + seconds + MARGIN_SECONDS, warmUpSeconds, preload, withItsClients: true }
    const { tps, cpuMicrosPerTxReplica, cpuMicrosPerTxClient, verifyMicros } = await runScenario(
      checkout,
      scenario,
      run,
    )
    const inV = (micros: number): string => `${(micros / verifyMicros).toFixed(2)} v`
    return [
      `${checkout.name}, ${scenario.name}, Node ${process.versions.node}: ${tps} transactions per second, v = ${verifyMicros} µs`,
      `CPU time per transaction, all threads and the profiler: replica ${inV(cpuMicrosPerTxReplica)}, client ${inV(cpuMicrosPerTxClient)}`,
      ...['leader', 'follower', 'client'].flatMap((role) => linesOf(folder, role)),
    ].join('\n')
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

interface Recorded {
  readonly profile: Parameters<typeof summarize>[0]
  readonly threads: readonly (readonly [name: string, ticks: number])[]
}

function linesOf(folder: string, role: string): readonly string[] {
  const path = join(folder, role)
  if (!existsSync(path)) throw new BenchError(`the ${role} wrote no profile`)
  const { profile, threads } = JSON.parse(readFileSync(path, 'utf8')) as Recorded
  const allTicks = threads.reduce((sum, [, ticks]) => sum + ticks, 0)
  const functions = summarize(profile)
  const rest = functions.slice(FUNCTIONS_SHOWN)
  const percent = (share: number): string => (100 * share).toFixed(1).padStart(7)
  return [
    `\n  CPU %          threads of the ${role}`,
    ...threads.map(([name, ticks]) => `${percent(ticks / allTicks)}          ${name}`),
    `\n  own % total %  main thread of the ${role}`,
    ...functions.slice(0, FUNCTIONS_SHOWN).map(({ name, own, total }) => `${percent(own)} ${percent(total)}  ${name}`),
    `${percent(rest.reduce((sum, { own }) => sum + own, 0))}          ${rest.length} other functions`,
  ]
}
