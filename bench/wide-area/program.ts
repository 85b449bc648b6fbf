import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { runExperiment } from '../../src/sim/wide-area/experiment.ts'
import { missesOf, SCENARIO_NAMES } from '../../src/sim/wide-area/scenarios.ts'
import { DEFAULT_SETTINGS, settingsProblem } from '../../src/sim/wide-area/settings.ts'
import { memoryProblem } from './memory.ts'
import {
  OPTIONS,
  oneOf,
  parseList,
  SETTING_NAMES,
  settingText,
  sweepOf,
  unusedFlagProblem,
  WrongUsage,
} from './options.ts'
import { csvOf, LABEL, labelOf, type Run, rowOf, summaryOf, varyingIn } from './results.ts'
import { PUBLISHED_STUDIES, type Study, scenarioStudy, sweepStudy } from './studies.ts'

export interface Terminal {
  log(line: string): void
  error(line: string): void
}

interface Invocation {
  readonly studies: readonly Study[]
  readonly folder: string | undefined
  readonly json: boolean
}

const PUBLISHED_FOLDER = fileURLToPath(compiledFile('../bench/results/wide-area'))

const STUDY_NAMES = Object.keys(PUBLISHED_STUDIES) as readonly (keyof typeof PUBLISHED_STUDIES)[]

const SETTINGS_HELP = SETTING_NAMES.map((name) => {
  const { flag, placeholder, help } = OPTIONS[name]
  const usual = settingText(DEFAULT_SETTINGS[name] || undefined)
  return `  ${`--${flag} ${placeholder}`.padEnd(22)}${help}${usual === '' ? '' : ` (default ${usual})`}`
})

const USAGE = `usage: npm run sim -- --wide-area (--rate N | --clients N) [SETTING...] [--out FOLDER] [--json]
       npm run sim -- --wide-area --scenario NAMES [SETTING...] [--out FOLDER] [--json]
       npm run sim -- --wide-area --publish [--only NAME] [--out FOLDER] [--json]

Measures production replicas on limited links. All figures are ${LABEL}.

  --scenario NAMES      run these scenarios, or all, and exit with 1 if one misses a target
  --publish             regenerate bench/results/wide-area
  --only NAME           only one of its studies: ${STUDY_NAMES.join(' or ')}
  --out FOLDER          write results.csv and SVG plots
  --json                print one JSON object, and send progress to standard error

Each setting takes a comma-separated list, and every combination runs. Replica 1 leads first.

${SETTINGS_HELP.join('\n')}

Scenarios: ${SCENARIO_NAMES.join(', ')}`

const FLAGS = {
  ...Object.fromEntries(Object.values(OPTIONS).map(({ flag }) => [flag, { type: 'string' } as const])),
  'wide-area': { type: 'boolean' },
  scenario: { type: 'string' },
  publish: { type: 'boolean' },
  only: { type: 'string' },
  out: { type: 'string' },
  json: { type: 'boolean' },
} as const

function studiesOf(flags: {
  readonly scenario?: string
  readonly publish?: boolean
  readonly only?: string
}): readonly Study[] {
  const { scenario, publish, only } = flags
  const sweep = sweepOf(flags)
  if (publish === true) {
    const hasSettings = sweep.some((given) => Object.keys(given).length > 0)
    if (scenario !== undefined || hasSettings) throw new WrongUsage('--publish takes no scenario and no settings')
    const names = only === undefined ? STUDY_NAMES : parseList('only', only, oneOf(STUDY_NAMES))
    return names.map((name) => PUBLISHED_STUDIES[name])
  }
  if (only !== undefined) throw new WrongUsage('--only needs --publish')
  if (scenario === undefined) return [sweepStudy(sweep)]
  const names = scenario === 'all' ? SCENARIO_NAMES : parseList('scenario', scenario, oneOf(SCENARIO_NAMES))
  return [scenarioStudy(names, sweep)]
}

/** Validates the whole command line and creates the folder, so that a mistake cannot waste a long sweep. */
function prepare(args: readonly string[]): Invocation {
  const { values } = parseArgs({ args: [...args], options: FLAGS })
  const { out, publish = false, json = false } = values
  const studies = studiesOf(values)
  for (const { settings } of studies.flatMap(({ jobs }) => jobs)) {
    const problem = settingsProblem(settings) ?? unusedFlagProblem(values, settings) ?? memoryProblem(settings)
    if (problem !== undefined) throw new WrongUsage(problem)
  }
  const taken = studies.find(({ table }) => out !== undefined && existsSync(join(out, table)))
  if (taken !== undefined) throw new WrongUsage(`${out} already has a ${taken.table}; choose another folder`)
  const folder = out ?? (publish ? PUBLISHED_FOLDER : undefined)
  try {
    if (folder !== undefined) mkdirSync(folder, { recursive: true })
  } catch (error) {
    throw new WrongUsage(`cannot create the folder "${folder}": ${(error as Error).message}`)
  }
  return { studies, folder, json }
}

async function runStudy(study: Study, folder: string | undefined, print: (line: string) => void): Promise<Run[]> {
  const runs: Run[] = []
  for (const { name, settings, scenario } of study.jobs) {
    const figures = await runExperiment(settings)
    const done = { name, settings, figures, misses: missesOf(figures, scenario) }
    runs.push(done)
    const label = labelOf(settings, varyingIn(study.jobs.filter((job) => job.name === name)))
    print([name, label, summaryOf(done)].filter((part) => part !== '').join(': '))
    for (const miss of done.misses) print(`  MISSED: ${miss}`)
    // An interrupted sweep keeps its rows.
    if (folder !== undefined) writeFileSync(join(folder, study.table), csvOf(runs))
  }
  if (folder !== undefined) {
    const plots = study.draw(runs)
    for (const [file, svg] of Object.entries(plots)) writeFileSync(join(folder, file), svg)
    print(`Wrote ${study.table}, ${Object.keys(plots).join(', ')} to ${folder}`)
  }
  return runs
}

async function execute({ studies, folder, json }: Invocation, terminal: Terminal): Promise<number> {
  const print = (line: string): void => (json ? terminal.error(line) : terminal.log(line))
  const runs: Run[] = []
  print(`All figures are ${LABEL}.`)
  for (const study of studies) runs.push(...(await runStudy(study, folder, print)))
  const missed = runs.filter(({ misses }) => misses.length > 0).length
  if (studies.some(({ jobs }) => jobs.some((job) => job.scenario !== undefined)))
    print(`${runs.length - missed} of ${runs.length} met`)
  if (json) terminal.log(JSON.stringify({ method: LABEL, missed, runs: runs.map(rowOf) }))
  return missed === 0 ? 0 : 1
}

/** Runs a command line. Returns the exit status: 1 after a missed target or a violation, 2 for wrong usage. */
export async function run(args: readonly string[], terminal: Terminal): Promise<number> {
  if (args.includes('--help')) {
    terminal.log(USAGE)
    return 0
  }
  try {
    return await execute(prepare(args), terminal)
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (!(error instanceof WrongUsage) && code?.startsWith('ERR_PARSE_ARGS') !== true) throw error
    terminal.error(`${message}\nSee npm run sim -- --wide-area --help`)
    return 2
  }
}
