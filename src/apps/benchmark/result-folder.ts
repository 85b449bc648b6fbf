import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { usage } from '../../base/errors.ts'
import { newerText, refuseNewer } from '../../base/file-formats.ts'
import { RELEASE } from '../../base/release.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { attackChartOf } from './attack-chart.ts'
import { drawBars } from './bars.ts'
import { drawPlot } from './plot.ts'
import { type Run, rowOf, type Settings } from './results.ts'
import type { Placement } from './run.ts'
import { plotsOf } from './sweep-plots.ts'

const FORMAT = 'etalon-benchmark-1'
const READABLE = 0o644
const OTHER_FOLDER = 'Choose another folder with --out.'

/** The setup that all runs in a result folder must share. */
type Setup = { readonly etalon: string } & Pick<Placement, 'replicas' | 'load'>

/** The results of a sweep. They are written after each run, so that an interrupted sweep can continue. */
export class ResultFolder {
  readonly #path: string
  readonly #setup: Setup
  readonly #runs: Run[] = []

  /**
   * @throws EtalonError `cli/usage` if the folder holds results from a different setup, or `release/newer` if their
   * format requires a newer release
   */
  constructor(path: string, { replicas, load }: Placement) {
    this.#path = path
    this.#setup = { etalon: RELEASE, replicas, load }
    const file = join(path, 'results.json')
    if (existsSync(file)) this.#runs.push(...this.#read(file))
    else if (existsSync(join(path, 'results.csv'))) throw usage(`${path} already has a results.csv`, OTHER_FOLDER)
    mkdirSync(path, { recursive: true })
  }

  #read(file: string): readonly Run[] {
    const text = readFileSync(file, 'utf8')
    refuseNewer(newerText(text, file))
    const { format, setup, runs } = parse(text)
    if (format !== FORMAT || !Array.isArray(runs))
      throw usage(`${file} is not a result file from etalon bench run`, OTHER_FOLDER)
    if (!isDeepStrictEqual(setup, this.#setup)) {
      throw usage(`${file} has results from another version of etalon, or from other hosts or generators`, OTHER_FOLDER)
    }
    return runs
  }

  find(settings: Settings): Run | undefined {
    return this.#runs.find((run) => isDeepStrictEqual(run.settings, settings))
  }

  add(run: Run): void {
    this.#runs.push(run)
    this.write()
  }

  /** Saves the logs of the run that will be the next row in results.csv, replacing those of any failed attempt. */
  keepLogs(logs: Readonly<Record<number, string>>): void {
    const folder = join(this.#path, 'logs', `run-${this.#runs.length + 1}`)
    rmSync(folder, { recursive: true, force: true })
    mkdirSync(folder, { recursive: true })
    for (const [id, log] of Object.entries(logs)) replaceFile(join(folder, `replica-${Number(id)}.log`), log, READABLE)
  }

  /** Rewrites all result files from the runs so far. @returns their paths */
  write(): readonly string[] {
    const runs = this.#runs
    if (runs.length === 0) return []
    const files: readonly (readonly [string, string])[] = [
      ['results.json', `${JSON.stringify({ format: FORMAT, setup: this.#setup, runs })}\n`],
      ['results.csv', csvOf(runs)],
      ...plotsOf(runs).map(([name, plot]) => [name, drawPlot(plot)] as const),
      ...attackChartOf(runs).map((chart) => ['byzantine.svg', drawBars(chart)] as const),
    ]
    for (const [name, text] of files) replaceFile(join(this.#path, name), text, READABLE)
    return files.map(([name]) => join(this.#path, name))
  }
}

function parse(text: string): { readonly format?: unknown; readonly setup?: unknown; readonly runs?: unknown } {
  try {
    return JSON.parse(text) ?? {}
  } catch {
    return {}
  }
}

/** The columns of results.csv. New ones are appended, so that existing columns keep their positions. */
const COLUMNS =
  `replicas rate clients workload auth payloadBytes meters batch window delayMs dead killLeaderAtMs forMs warmUpMs
  repetition tps p50Ms p90Ms p99Ms maxMs done refused unanswered retries gapMs txPerBlock cpuMicrosPerTxReplica verifyMicros
  rssMiBMax generatorBusy generatorLagP99Ms generatorLimited divergent
  leaderChanges backlog costFalling inMemory warmedUpMs untilSteady delays slowLeaderAtMs pauseMs module cold
  observers observerLagP99Ms
  refusedByContract bytesPerTxLeader bytesPerTxFollower bandwidthMbit byzantine faultActions faultyCorePercent tpsAfter10s
  faults catchUpMs queriesPerSecond queryP50Ms queryP99Ms queriesFailed
  servedPercent oneSender`.split(/\s+/)

/** Serializes the runs as CSV. No cell contains a comma, a quote or a formula, so none needs quoting. */
function csvOf(runs: readonly Run[]): string {
  const rows = runs.map(rowOf)
  const lines = [COLUMNS, ...rows.map((row) => COLUMNS.map((name) => row[name]))]
  return `${lines.map((cells) => cells.join(',')).join('\n')}\n`
}
