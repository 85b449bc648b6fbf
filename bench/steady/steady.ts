import { spawn } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { VerifyProbe } from '../../src/apps/benchmark/verify-probe.ts'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { usesShaInstructions } from '../../src/base/crypto/native-sha256.ts'
import { lastCore } from '../process-family.ts'
import { BenchError } from '../report/bench-error.ts'
import { type Checkout, otherCheckout, ownCheckout } from '../report/checkout.ts'
import { type Spread, spreadOf } from '../report/figures.ts'
import { moduleOf } from './build.ts'
import { type Load, ROUNDS } from './loads.ts'
import type { Job } from './process.ts'
import type { Cost } from './replay.ts'

export interface SteadyOptions {
  /** Measured rounds. */
  readonly rounds: number
  /** Pairs of processes, one after the other. */
  readonly pairs: number
  /** Worker threads of each replica. By default, it has none. */
  readonly workers?: number
  /** Returns whether the ratios so far make further pairs unnecessary. */
  readonly isEnough?: (ratios: readonly number[]) => boolean
  /** Folder that keeps recorded streams for later runs. */
  readonly keep?: string
  /** Folder for the CPU profiles of the last pair. */
  readonly profile?: string
  /** The Node executable that runs the other version, if not this one. */
  readonly otherNode?: string
}

/** The medians of one build. */
interface BuildCost {
  readonly name: string
  /** CPU time of a transaction, in Ed25519 verifications. */
  readonly v: number
  /** The part of that on the main thread. */
  readonly mainV: number
  /** Bytes written for a transaction. */
  readonly writtenBytes: number
  readonly rssMiB: number
}

export interface SteadyResult {
  readonly load: string
  /** CPU time of the second build divided by that of the first, over the pairs. */
  readonly ratio: Spread
  /** The same for the main thread alone, and for the bytes written. */
  readonly mainRatio: Spread
  readonly writtenRatio: Spread
  readonly builds: readonly BuildCost[]
  readonly verifyMicros: number
  readonly node: string
  readonly shaInstructions: boolean
}

type Say = (text: string) => void

const PROCESS = fileURLToPath(compiledFile('bench/steady/process.js'))
const CALLED_CONTRACTS = ['fuel', 'logbook', 'pki']

/** Runs processes at once on one core, each with its own build's settings. Each continues when all are ready. Returns their output. */
async function runTogether(jobs: readonly Job[]): Promise<readonly string[]> {
  const commandOf = ({ node = process.execPath }: Job): string[] => ['--cpu-list', lastCore(), node, PROCESS]
  const env = { MALLOC_ARENA_MAX: '1', ...process.env }
  const flags = await Promise.all(jobs.map(async ({ root }) => (await moduleOf(root, 'cli/v8-flags')).V8_FLAGS ?? []))
  const children = jobs.map((job, index) =>
    spawn('taskset', [...commandOf(job), JSON.stringify(job), ...(flags[index] ?? [])], {
      env,
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    }),
  )
  let arrivals = 0
  const onReady = (): void => {
    arrivals += 1
    if (arrivals % children.length !== 0) return
    // Neither build is always the first to continue.
    const order = arrivals % (2 * children.length) === 0 ? children : children.toReversed()
    for (const child of order) child.send('continue')
  }
  const ends = children.map(async (child, index) => {
    child.on('message', onReady)
    const closed = new Promise((resolve, reject) => child.on('close', resolve).on('error', reject))
    const [status, output, errors] = await Promise.all([
      closed,
      ...[child.stdout, child.stderr].map((it) => it && text(it)),
    ])
    if (status !== 0) throw new BenchError(`the replica of ${jobs[index]?.root} failed:\n${errors}`)
    return output as string
  })
  try {
    return await Promise.all(ends)
  } finally {
    for (const child of children) child.kill()
    await Promise.allSettled(ends)
  }
}

/** Returns the folder of a stream in `keep`. Records it with this build, unless an earlier run has. */
async function streamOf({ root, node }: Checkout, load: Load, rounds: number, keep: string, say: Say): Promise<string> {
  const { foundingVersions } = await moduleOf(root, 'contracts/index')
  const versions = Object.entries(foundingVersions()).filter(([name]) => CALLED_CONTRACTS.includes(name))
  const record = { ...load, rounds, contracts: Object.fromEntries(versions) }
  const stream = join(keep, `${load.workload}-${hash('sha256', JSON.stringify(record)).slice(0, 8)}`)
  // The origin is written last.
  if (existsSync(join(stream, 'origin'))) return stream
  say(`${load.name}: recording the stream`)
  rmSync(stream, { recursive: true, force: true })
  await runTogether([{ root, node, stream, record }])
  return stream
}

/** Replays each build's stream, in a folder that is removed afterwards. */
async function runPair(
  builds: readonly (Checkout & { readonly stream: string })[],
  folder: string,
  { rounds, workers = 0, profile: profiles }: SteadyOptions,
) {
  const warmUpRounds = warmUpOf(rounds)
  const jobs = builds.map(({ root, node, stream }, index): Job => {
    const name = index === 0 ? 'before' : 'after'
    const profile = profiles && join(profiles, `${name}.cpuprofile`)
    const replay = { data: join(folder, name), workers, warmUpRounds, rounds: warmUpRounds + rounds, profile }
    return { root, node, stream, replay }
  })
  const probe = new VerifyProbe()
  const outputs = await runTogether(jobs).finally(() => probe.stop())
  rmSync(folder, { recursive: true })
  const [before, after] = outputs.map((output) => JSON.parse(output)) as [Cost, Cost]
  return { costs: [before, after] as const, verifyMicros: probe.microsPerVerify }
}

const warmUpOf = (rounds: number): number => Math.min(rounds, ROUNDS)
const median = (values: readonly number[]): number => spreadOf(values).median

/**
 * Compares the CPU time that two builds need for one load. Each runs its newest contracts. If those are the same, both
 * replay one stream.
 * @param builds the older one first. It records a shared stream, so that both can read its ledger.
 * @throws BenchError unless both finalize and write every block with the recorded header
 */
export async function measureSteady(
  builds: readonly [before: Checkout, after: Checkout],
  load: Load,
  options: SteadyOptions,
  say: Say,
): Promise<SteadyResult> {
  const { rounds, pairs, isEnough, keep, profile } = options
  const folder = mkdtempSync(join(tmpdir(), 'etalon-steady-'))
  try {
    const recorded: (Checkout & { readonly stream: string })[] = []
    for (const build of builds)
      recorded.push({ ...build, stream: await streamOf(build, load, warmUpOf(rounds) + rounds, keep ?? folder, say) })
    if (profile !== undefined) mkdirSync(profile, { recursive: true })
    const runs: Awaited<ReturnType<typeof runPair>>[] = []
    const ratiosOf = (figure: keyof Cost): number[] =>
      runs.map(({ costs: [before, after] }) => after[figure] / before[figure])
    while (runs.length < pairs && !isEnough?.(ratiosOf('cpuMicros'))) {
      runs.push(await runPair(recorded, join(folder, 'pair'), options))
      say(`${load.name}: pair ${runs.length} of ${pairs}: ${ratiosOf('cpuMicros').at(-1)?.toFixed(3)}`)
    }
    const transactions = rounds * load.roundBlocks * load.blockTransactions
    const costOf = ({ name }: Checkout, index: number): BuildCost => {
      const own = runs.map(({ costs, verifyMicros }) => ({ ...(costs[index] as Cost), verifyMicros }))
      return {
        name,
        v: median(own.map((it) => it.cpuMicros / transactions / it.verifyMicros)),
        mainV: median(own.map((it) => it.mainMicros / transactions / it.verifyMicros)),
        writtenBytes: median(own.map((it) => it.writtenBytes / transactions)),
        rssMiB: median(own.map((it) => it.rssMiB)),
      }
    }
    const ratios = {
      ratio: spreadOf(ratiosOf('cpuMicros')),
      mainRatio: spreadOf(ratiosOf('mainMicros')),
      writtenRatio: spreadOf(ratiosOf('writtenBytes')),
    }
    const verifyMicros = median(runs.map((run) => run.verifyMicros))
    const machine = { verifyMicros, node: process.versions.node, shaInstructions: usesShaInstructions() }
    return { load: load.name, ...ratios, builds: builds.map(costOf), ...machine }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Like `measureSteady`, for this checkout. @param from commit, or the folder of a checkout; by default this one */
export async function steadyAgainst(
  from: string | undefined,
  load: Load,
  options: SteadyOptions,
  say: Say,
): Promise<SteadyResult> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-steady-'))
  try {
    const other = from === undefined ? ownCheckout() : otherCheckout(from, folder, say)
    return await measureSteady([{ ...other, node: options.otherNode }, ownCheckout()], load, options, say)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

const ratioText = ({ median, min, max }: Spread, what: string): string =>
  `${median.toFixed(3)} times ${what} (${min.toFixed(3)} to ${max.toFixed(3)})`

export function steadyText({ load, ratio, mainRatio, writtenRatio, builds }: SteadyResult): string {
  const costs = builds.map(({ name, v, mainV, writtenBytes, rssMiB }) => {
    const time = `${v.toFixed(3)} v per transaction, ${mainV.toFixed(3)} of them on the main thread`
    return `  ${name}: ${time}, ${writtenBytes.toFixed(0)} bytes written, ${rssMiB.toFixed(0)} MiB`
  })
  return [
    `${load}: ${ratioText(ratio, 'the CPU time')}`,
    `  ${ratioText(mainRatio, 'that of the main thread')}, ${ratioText(writtenRatio, 'the bytes written')}`,
    ...costs,
  ].join('\n')
}
