import { spawnSync } from 'node:child_process'
import { Command, InvalidArgumentError } from 'commander'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { printJson, say, sayError } from '../../src/cli/output.ts'
import { columns } from '../../src/cli/table.ts'
import { usableCores } from '../../src/node/machine/cgroup.ts'
import { WorkerPool } from '../../src/sim/search/worker-pool.ts'
import { runBalances } from './balances.ts'
import { runClubs } from './clubs.ts'
import { runPumps } from './pumps.ts'
import { reportOf, type WorldReport } from './report.ts'
import type { Outcome } from './run-world.ts'
import { runOwnSurveys } from './survey-run.ts'
import {
  SURVEY_WORLDS,
  type SurveyOutcome,
  type SurveyReport,
  type SurveyWorld,
  surveyReport,
  surveyTable,
} from './survey-worlds.ts'
import { runTowns } from './towns.ts'
import type { Job } from './worker.ts'
import { DELAYS, WORLD_BY_NAME, WORLDS } from './worlds.ts'
import { runYears } from './years.ts'

const WORKERS_MAX = 2

function integer(min: number, max: number) {
  return (text: string): number => {
    const value = Number(text)
    if (!Number.isInteger(value) || value < min || value > max) {
      throw new InvalidArgumentError(`an integer from ${min} to ${max}`)
    }
    return value
  }
}

function worldsNamed(name: string): string[] {
  if (name === 'all') return Object.keys(WORLDS)
  if (name === 'delays') return Object.keys(DELAYS)
  if (WORLD_BY_NAME[name] === undefined) {
    throw new InvalidArgumentError(`all, delays, or one of ${Object.keys(WORLD_BY_NAME).join(', ')}`)
  }
  return [name]
}

interface Flags {
  readonly world: readonly string[]
  readonly seeds: number
  readonly firstSeed: number
  readonly workers: number
  readonly json?: boolean
}

async function run({ world: names, seeds, firstSeed, workers, json }: Flags): Promise<void> {
  const worlds: Record<string, WorldReport> = {}
  const pool = new WorkerPool<Job, Outcome>(compiledFile('bench/worlds/worker.js'), workers)
  try {
    for (const world of names) {
      const jobs = Array.from({ length: seeds }, (_, i) => ({ world, seed: firstSeed + i }))
      const began = performance.now()
      const report = reportOf(world, await pool.run(jobs))
      worlds[world] = report
      say(`${world}: ${seeds} seeds in ${((performance.now() - began) / 1_000).toFixed(0)} s`)
      for (const missed of report.missed) say(`  missed: ${missed}`)
      for (const undecided of report.undecided) say(`  undecided: ${undecided}`)
    }
  } finally {
    await pool.close()
  }
  if (json === true) printJson({ worlds, seeds, firstSeed, commit: commit(), node: process.versions.node })
  else process.stdout.write(textOf(worlds))
  if (Object.values(worlds).some(({ missed }) => missed.length > 0)) process.exitCode = 1
}

function surveyWorldsNamed(name: string): string[] {
  const names = Object.keys(SURVEY_WORLDS)
  if (name !== 'all' && !names.includes(name)) throw new InvalidArgumentError(`all, or one of ${names.join(', ')}`)
  return name === 'all' ? names : [name]
}

async function runSurveys(flags: Flags & { readonly monthly?: boolean }): Promise<void> {
  const { world: names, seeds, firstSeed, workers, json, monthly = false } = flags
  const worlds: Record<string, SurveyReport> = {}
  const pool = new WorkerPool<Job, SurveyOutcome>(compiledFile('bench/worlds/worker.js'), workers)
  try {
    for (const world of names) {
      const jobs = Array.from({ length: seeds }, (_, i) => ({ world, seed: firstSeed + i, surveys: { monthly } }))
      const report = surveyReport(SURVEY_WORLDS[world] as SurveyWorld, await pool.run(jobs))
      worlds[world] = report
      say(`${world}: ${seeds} seeds${report.missed.map((it) => `; missed: ${it}`).join('')}`)
    }
  } finally {
    await pool.close()
  }
  if (json === true) printJson({ worlds, seeds, firstSeed, monthly, commit: commit(), node: process.versions.node })
  else process.stdout.write(`${columns(surveyTable(worlds))}\n`)
  if (Object.values(worlds).some(({ missed }) => missed.length > 0)) process.exitCode = 1
}

async function runWeekends(firstSeed: number, seeds: number) {
  const sums = { short: 0, shortLeads: 0, honest: 0, honestLeads: 0 }
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const counts = await runOwnSurveys(SURVEY_WORLDS.weekends as SurveyWorld, seed)
    for (const name of Object.keys(sums) as (keyof typeof sums)[]) sums[name] += counts[name]
  }
  return { ...sums, isMet: sums.shortLeads >= sums.short / 2 && sums.honestLeads <= 0.02 * sums.honest }
}

/** Returns the action of a command that runs in one thread, and has one target. */
const printing =
  (run: (firstSeed: number, seeds: number) => Promise<{ readonly isMet: boolean }>) =>
  async ({ firstSeed, seeds, json }: Flags): Promise<void> => {
    const result = { ...(await run(firstSeed, seeds)), seeds, firstSeed, commit: commit(), node: process.versions.node }
    process.stdout.write(`${JSON.stringify(result, undefined, json === true ? 0 : 2)}\n`)
    if (!result.isMet) process.exitCode = 1
  }

/** Returns the current git commit, or `null` outside a checkout. */
function commit(): string | null {
  const { status, stdout } = spawnSync('git', ['rev-parse', '--short', 'HEAD'], { encoding: 'utf8' })
  return status === 0 ? stdout.trim() : null
}

function textOf(worlds: Readonly<Record<string, WorldReport>>): string {
  const rows = [
    ['world', 'sensitivity', 'specificity', 'false discoveries', 'refuels to detection', 'targets'],
    ...Object.entries(worlds).map(([name, report]) => [
      name,
      withInterval(report, 'sensitivity'),
      withInterval(report, 'specificity'),
      withInterval(report, 'falseDiscoveryRate'),
      report.meanRefuelsToDetection?.toFixed(1) ?? '-',
      report.missed.length === 0 ? 'met' : 'missed',
    ]),
  ]
  return `${columns(rows)}\n`
}

function withInterval(report: WorldReport, name: keyof WorldReport['intervals']): string {
  const [low, high] = report.intervals[name]
  return `${report[name].toFixed(4)} (${low.toFixed(4)} to ${high.toFixed(4)})`
}

const program = new Command('npm run worlds --').exitOverride().showHelpAfterError()

const worldsCommand = (name: string, seeds: number): Command =>
  program
    .command(name)
    .option('--seeds <n>', 'worlds of each', integer(1, 100_000), seeds)
    .option('--first-seed <s>', 'seed of the first', integer(0, 0xffff_ffff), 1)
    .option('--workers <n>', 'threads', integer(1, 64), Math.min(WORKERS_MAX, usableCores()))
    .option('--json', 'the result as one line of JSON')

worldsCommand('fuel', 20)
  .description('statistical acceptance of the fuel contract, through its own methods, in seeded worlds')
  .option('--world <name>', 'name of a world, all, or delays', worldsNamed, Object.keys(WORLDS))
  .action(run)

worldsCommand('surveys', 5)
  .description("statistical acceptance of surveys, from fleets' statements through the contract")
  .option('--world <name>', 'name of a world, or all', surveyWorldsNamed, Object.keys(SURVEY_WORLDS))
  .option('--monthly', 'fleets report after each month, and a station counts if it was ever marked')
  .action(runSurveys)

worldsCommand('towns', 100)
  .description('towns with random sensor curves and stations with their own clienteles')
  .option('--methods <names...>', 'level, counter or odometer', ['level', 'counter', 'odometer'])
  .action((flags: Flags & { readonly methods: readonly string[] }) =>
    printing((firstSeed, seeds) => runTowns(firstSeed, seeds, flags.methods))(flags),
  )

worldsCommand('balances', 40)
  .description('towns where refuelling habits mimic a shortage')
  .action(printing(runBalances))

worldsCommand('years', 3)
  .description('three years of monthly reports with inspections and sales, under fuel 1.1.0 and 1.2.0')
  .action(printing(runYears))

worldsCommand('weekends', 2).description("fraud at weekends in the fleets' own surveys").action(printing(runWeekends))

worldsCommand('clubs', 20)
  .description("an automobile club's survey, from its members' files")
  .action(printing(runClubs))

worldsCommand('pumps', 40)
  .description('short stations and short pumps among private cars whose gauges saturate')
  .action(printing(runPumps))

try {
  await program.parseAsync()
} catch (error) {
  const { exitCode } = error as { exitCode?: number }
  if (exitCode === undefined) sayError(error)
  process.exitCode = exitCode === undefined ? 1 : exitCode === 0 ? 0 : 2
}
