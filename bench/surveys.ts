import { spawnSync } from 'node:child_process'
import { createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { fileURLToPath } from 'node:url'
import { processUsage } from '../src/apps/benchmark/process-usage.js'
import { VerifyProbe } from '../src/apps/benchmark/verify-probe.js'
import { inventStations, normal, statementLines } from '../src/apps/demo/statements.js'
import { adminIdentity } from '../src/apps/demo/world.js'
import { chunks, resultOf } from '../src/apps/surveys/listings.js'
import { nativeSuite } from '../src/base/crypto/native.js'
import { Random } from '../src/base/random.js'
import { EtalonClient } from '../src/client/index.js'
import { LISTED_STATIONS_MAX } from '../src/contracts/fuel/v1-1/list.js'
import { REPORTED_RESULTS_MAX } from '../src/contracts/fuel/v1-1/report.js'
import type { ReportedResult } from '../src/contracts/index.js'
import { LocalCluster } from '../src/node/local-cluster.js'

/** What surveys cost: a large statement for a fleet, and a large region for a replica. */

const PROGRAM = fileURLToPath(new URL('../bundle/cli/main.js', import.meta.url))
const REPORT_USAGE =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))'
const REFUELS = 40

export async function benchStatement(rows: number, columns: number) {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-statement-'))
  try {
    const random = new Random(1)
    const stations = inventStations(random, Math.ceil(rows / 125), 0.02)
    const year = { refuels: REFUELS, fromMs: Date.UTC(2026, 0), untilMs: Date.UTC(2027, 0) }
    const fleet = {
      ...year,
      name: 'F',
      vehicles: rows / REFUELS,
      method: 'odometer',
      noise: 0.12,
      habit: 0.02,
    } as const
    const path = join(folder, 'statement.csv')
    const others = `${',other'.repeat(columns - 10)}\n`
    await pipeline(function* () {
      for (const line of statementLines(random, stations, { ...fleet, shortage: () => 0 }))
        yield line.trimEnd() + others
    }, createWriteStream(path))
    const began = performance.now()
    const args = ['--import', REPORT_USAGE, PROGRAM, 'fuel', 'survey', path, '--json']
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', maxBuffer: 2 ** 28 })
    if (status !== 0) throw new Error(stderr)
    const usage = JSON.parse(stderr) as NodeJS.ResourceUsage
    const survey = JSON.parse(stdout) as { readonly refuels: number; readonly stations: readonly unknown[] }
    return {
      rows,
      columns,
      fileMiB: Math.round(statSync(path).size / 2 ** 20),
      compared: survey.refuels,
      results: survey.stations.length,
      seconds: Math.round((performance.now() - began) / 100) / 10,
      cpuSeconds: Math.round((usage.userCPUTime + usage.systemCPUTime) / 1e5) / 10,
      rssMiBMax: Math.round(usage.maxRSS / 1_024),
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Of each four organizations of a development network, the first and the last may report. */
const FLEETS_OF_FOUR = 2

/**
 * Every fleet reports on every station, which is the dearest case. Each call has a block of its own, and the CPU time is
 * that of the whole process of one replica, in verifications of a signature.
 */
export async function benchRegion(count: number, fleets: number, say: (text: string) => void) {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-region-'))
  const cluster = await LocalCluster.prepare({
    folder,
    replicas: 1,
    organizations: 4 * Math.ceil(fleets / FLEETS_OF_FOUR),
  })
  const probe = new VerifyProbe()
  try {
    const [{ url, pid } = { url: '', pid: 0 }] = await cluster.start()
    const { genesis } = cluster
    const clientOf = (id: string) =>
      new EtalonClient({ genesis, urls: [url], identity: adminIdentity(cluster, id), suite: nativeSuite })
    const costOf = async <T>(
      parts: readonly T[],
      call: (part: T, index: number) => Promise<unknown>,
    ): Promise<number> => {
      const before = processUsage(pid).cpuMicros
      for (const [i, part] of parts.entries()) await call(part, i)
      return Math.round((processUsage(pid).cpuMicros - before) / parts.length / probe.microsPerVerify)
    }
    const random = new Random(1)
    const region = 'city'
    const stations = inventStations(random, count, 0).map(({ bias: _, ...station }) => station)
    const authority = clientOf('utility')
    const list = () =>
      costOf(chunks(stations, LISTED_STATIONS_MAX), async (some) =>
        resultOf(await authority.submit('fuel', 'listStations', { region, stations: some })),
      )
    const listV = await list()
    const now = new Date()
    const monthsAgo = (months: number) =>
      new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - months)).toISOString().slice(0, 7)
    const reportV: number[] = []
    for (const [number, { id }] of genesis.organizations
      .filter(({ roles }) => roles.includes('enroller'))
      .slice(0, fleets)
      .entries()) {
      const all = stations.map((station): ReportedResult => {
        const estimate = { deviationPpm: Math.round(20_000 * normal(random)), uncertaintyPpm: 20_000 }
        return {
          station: `${region}/${station.id}`,
          product: 'diesel',
          method: 'level',
          ...estimate,
          refuels: 20,
          vehicles: 5,
        }
      })
      // Periods that end in different months make a station dearer to rank.
      const period = { from: monthsAgo(6 + (number % 11)), to: monthsAgo(1 + (number % 11)) }
      const head = { survey: '0'.repeat(64), region, ...period, calculation: 1, total: count }
      const client = clientOf(id)
      const cost = await costOf(chunks(all, REPORTED_RESULTS_MAX), async (results, i) =>
        resultOf(await client.submit('fuel', 'reportSurvey', { ...head, offset: i * REPORTED_RESULTS_MAX, results })),
      )
      reportV.push(cost)
      say(`${id}: ${cost} v for each call`)
    }
    const updateV = await list()
    const rankingV = await costOf(Array.from({ length: 20 }), () =>
      authority.query('fuel', 'stationRanking', { region, timeMs: Date.now() }),
    )
    const { complete } = await authority.query('fuel', 'stationRanking', { region, timeMs: Date.now() })
    return {
      stations: count,
      fleets,
      listV,
      reportV,
      updateV,
      rankingV,
      complete,
      verifyMicros: Math.round(probe.microsPerVerify),
    }
  } finally {
    probe.stop()
    await cluster.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}
