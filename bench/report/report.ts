import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { cpus, tmpdir, totalmem } from 'node:os'
import { join } from 'node:path'
import { drawPlot, type Plot } from '../../src/apps/benchmark/plot.ts'
import { usesShaInstructions } from '../../src/base/crypto/native-sha256.ts'
import { measurePeers, type PeerFigures } from '../peers/measure.ts'
import { type Checkout, otherCheckout, ownCheckout } from './checkout.ts'
import { demandPrograms, type JobResult, runJobs } from './jobs.ts'
import { plotsOf } from './plots.ts'
import { SCENARIOS } from './scenarios.ts'
import { runSeries, type Series, type SeriesOptions } from './series.ts'
import { numberText, overview } from './table.ts'

export interface ReportOptions extends SeriesOptions {
  /** Folder for the report. */
  readonly out: string
  /** Another commit, or the folder of a checkout, to measure in turn with this one. */
  readonly against?: string
  /** Only scenarios whose name, and jobs whose command, contains this text. */
  readonly only?: string
  /** Add the jobs that take hours. */
  readonly long?: boolean
  /** Add the other systems that are installed on this machine. */
  readonly peers: boolean
}

/**
 * Measures all scenarios. Writes a page with tables and plots, and all results as JSON, named by date and commit.
 * @returns path of the page
 */
export async function writeReport(options: ReportOptions, say: (text: string) => void): Promise<string> {
  const { out, against, only = '', rounds } = options
  demandPrograms(options)
  const folder = mkdtempSync(join(tmpdir(), 'etalon-report-'))
  try {
    const own = ownCheckout()
    const checkouts: readonly Checkout[] = against === undefined ? [own] : [otherCheckout(against, folder, say), own]
    const scenarios = SCENARIOS.filter(({ name }) => name.includes(only))
    const runs = scenarios.length * checkouts.length * rounds
    const series = await runSeries(checkouts, scenarios, options, (done, { name }, checkout) => {
      say(`${progressBar(done / runs)} run ${done + 1} of ${runs}: ${name}, ${checkout.name}`)
    })
    const peers = options.peers ? await measurePeers(options.seconds, say) : []
    const jobs = await runJobs(options, join(folder, 'fleet'), say)
    mkdirSync(out, { recursive: true })
    const name = `${new Date().toISOString().slice(0, 10)}-${own.name}`
    const plots = plotsOf(series).map(([file, plot]) => [`${name}-${file}`, plot] as const)
    for (const [file, plot] of plots) writeFileSync(join(out, file), drawPlot(plot))
    writeFileSync(join(out, `${name}.json`), `${JSON.stringify({ series, peers, jobs })}\n`)
    writeFileSync(join(out, `${name}.md`), page(name, series, peers, jobs, plots, options))
    return join(out, `${name}.md`)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

const BAR_WIDTH = 20
const progressBar = (share: number): string => `[${'#'.repeat(share * BAR_WIDTH).padEnd(BAR_WIDTH)}]`

function page(
  name: string,
  series: readonly Series[],
  peers: readonly PeerFigures[],
  jobs: readonly JobResult[],
  plots: readonly (readonly [string, Plot])[],
  { rounds, seconds, warmUpSeconds }: SeriesOptions,
): string {
  const [cpu] = cpus()
  const processor = `${cpu?.model ?? 'unknown processor'} ${usesShaInstructions() ? 'with' : 'without'} SHA instructions`
  const machine = `${cpus().length} × ${processor}, ${Math.round(totalmem() / 2 ** 30)} GiB`
  const names = [...new Set(series.map(({ checkout }) => checkout))]
  return [
    `# Benchmark ${name}`,
    `Node ${process.versions.node}, ${machine}. All replicas and clients share this machine. ` +
      `Each scenario ran ${rounds === 1 ? 'once' : `${rounds} times`} for ${seconds} s, after a warm-up of at most ${warmUpSeconds} s. ` +
      (rounds === 1 ? '' : 'Numbers are medians, with the lowest and the highest value in brackets. ') +
      'v is the CPU time of one Ed25519 verification in the same run. [bench/README.md](../README.md) explains the figures.',
    ...names.map((of) => `## ${of}\n\n${overview(series.filter(({ checkout }) => checkout === of))}`),
    ...plots.map(([file, { title }]) => `![${title}](${file})`),
    ...(peers.length === 0 ? [] : [`## Other systems\n\n${peersTable(peers)}`]),
    ...jobs.map(({ command, result }) => `## \`${command}\`\n\n\`${JSON.stringify(result).replaceAll(',"', ', "')}\``),
    `All results of all runs are in [${name}.json](${name}.json).\n`,
  ].join('\n\n')
}

function peersTable(peers: readonly PeerFigures[]): string {
  const rows = peers.map(
    ({ name, version, does, clients, figures: { cpu, tps, p50Ms, p99Ms, rssMiB } }) =>
      `| ${name} (${version}) | ${does} | ${clients} | ${[cpu, tps, p50Ms, p99Ms, rssMiB].map(numberText).join(' | ')} |`,
  )
  return [
    '| system | per transaction | clients | CPU per transaction, all nodes, v | transactions per second | median latency, ms | 99th percentile, ms | peak memory, MiB |',
    '| --- | --- | --- | --- | --- | --- | --- | --- |',
    ...rows,
  ].join('\n')
}
