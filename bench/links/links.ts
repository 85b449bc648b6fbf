import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { describeMachine, type Machine } from '../../src/apps/benchmark/agent.ts'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { BenchError } from '../report/bench-error.ts'
import { otherCheckout, ownCheckout } from '../report/checkout.ts'
import { failuresOf, type LinkFigures, type LinkOrder, type LinkSettings } from './figures.ts'
import { UNSHARE, whyUnsupported } from './namespaces.ts'

export interface LinksOptions extends LinkSettings {
  readonly repeat: number
  /** A commit or the folder of a checkout, and the replicas that run it: all by default. */
  readonly other?: string
  readonly otherReplicas?: readonly number[]
  readonly out: string
  readonly logs?: string
}

export interface LinksResult {
  readonly settings: LinkSettings
  /** The version of each replica. */
  readonly versions: readonly string[]
  readonly machine: Machine
  readonly runs: readonly LinkFigures[]
  readonly failures: readonly string[]
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Runs a module as the first process of new namespaces, and returns the message that it sends. */
export async function runInNamespaces<Figures>(module: URL, order: object, folder: string): Promise<Figures> {
  const child = fork(module, [JSON.stringify(order)], {
    execPath: 'unshare',
    execArgv: [...UNSHARE, process.execPath],
    stdio: ['ignore', 2, 2, 'ipc'],
    env: { MALLOC_ARENA_MAX: '1', ...process.env, TMPDIR: folder },
    detached: true,
  })
  let figures: Figures | undefined
  child.once('message', (message) => {
    figures = message as Figures
  })
  const stop = (): void => void child.kill('SIGKILL')
  for (const signal of SIGNALS) process.on(signal, stop)
  await once(child, 'close')
  for (const signal of SIGNALS) process.off(signal, stop)
  if (child.killed) throw new BenchError('the run was interrupted')
  if (figures === undefined) throw new BenchError('the run failed')
  return figures
}

const summaryOf = (it: LinkFigures): readonly string[] => [
  `  ${it.limitPercent} % of the limit (${it.tps} of ${it.limitTps} per second), longest stall ${it.gapMs} ms`,
  `  leader changes ${it.leaderChanges}, busy ${it.busy}, expired ${it.expired}, median latency ${it.p50Ms ?? '-'} ms`,
  `  ${it.sentPerNeeded} bytes sent per needed byte, uplinks ${it.wirePercent} % full, greedy flows ${it.greedyPercent} %`,
]

/**
 * Saturates real replicas behind shaped uplinks, and saves the result after each run.
 * @throws BenchError if the options are invalid, or a run does not finish
 */
export async function benchLinks(
  { repeat, other: version, otherReplicas, out, logs, ...settings }: LinksOptions,
  say: (text: string) => void,
): Promise<LinksResult | { readonly skipped: string }> {
  const ids = Array.from({ length: settings.replicas }, (_, id) => id)
  if (otherReplicas !== undefined && version === undefined) throw new BenchError('--other-replicas needs --other')
  if (otherReplicas?.some((id) => !ids.includes(id)))
    throw new BenchError(`--other-replicas takes numbers from 0 to ${ids.length - 1}`)
  const skipped = whyUnsupported(settings)
  if (skipped !== undefined) {
    say(`skipped: shaped links need Linux with user namespaces, iproute2, tbf and ${settings.congestion} (${skipped})`)
    return { skipped }
  }
  mkdirSync(dirname(out), { recursive: true })
  const folder = mkdtempSync(join(tmpdir(), 'etalon-links-'))
  try {
    const other =
      version === undefined ? undefined : { ...otherCheckout(version, folder, say), replicas: otherReplicas ?? ids }
    const own = ownCheckout()
    const versions = ids.map((id) => (other?.replicas.includes(id) ? other : own).name)
    let result: LinksResult = { settings, versions, machine: describeMachine(), runs: [], failures: [] }
    for (let run = 1; run <= repeat; run++) {
      say(`run ${run} of ${repeat}`)
      const order: LinkOrder = { ...settings, other, logs: logs && resolve(logs, `run-${run}`) }
      const figures = await runInNamespaces<LinkFigures>(compiledFile('bench/links/run.js'), order, folder)
      for (const line of summaryOf(figures)) say(line)
      const runs = [...result.runs, figures]
      result = { ...result, runs, failures: [...new Set(runs.flatMap(failuresOf))] }
      writeFileSync(out, `${JSON.stringify(result)}\n`)
    }
    say(`saved in ${out}`)
    for (const failure of result.failures) say(`FAILED: ${failure}`)
    return result
  } finally {
    // After an interruption, the kernel may still be ending the replicas.
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  }
}
