import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { processUsage } from '../../src/apps/benchmark/process-usage.ts'
import { LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import { end } from '../gateway/processes.ts'
import { BenchError } from '../report/bench-error.ts'
import { hasPostgres, Postgres } from './postgres.ts'
import { startFeed } from './process.ts'

const SAMPLE_MS = 250
/** Readings between two notes of the memory. */
const STEP = 100_000

export interface BackfillOptions {
  /** Of `bench fleet --keep`. */
  readonly keep: string
  readonly replicas: number
  readonly from: number
  readonly readings: number
}

/** Feeds the ledger of a kept fleet into a new database. bench/README.md describes the method. */
export async function benchBackfill(options: BackfillOptions, say: (text: string) => void) {
  if (!hasPostgres) throw new BenchError('PostgreSQL is not installed; install it, or set POSTGRES_BIN')
  const { keep: folder, replicas } = options
  const cluster = await LocalCluster.prepare({
    folder,
    replicas,
    organizations: 4,
    logTo: 2,
    config: { logLevel: 'error' },
  })
  const postgres = await Postgres.start()
  try {
    const urls = (await cluster.start()).flatMap(({ url }) => ['--url', url])
    const args = [postgres.url(), ...urls, '--genesis', join(folder, 'genesis.json'), '--from', String(options.from)]
    const { child, metric } = await startFeed(args, 2)
    try {
      const peakMiB: Record<number, number> = {}
      let first: { readonly readings: number; readonly timeMs: number } | undefined
      for (let next = STEP; ; await sleep(SAMPLE_MS)) {
        const readings = await metric('etalon_feed_rows_total{table="readings"}')
        const timeMs = performance.now()
        if (readings > 0) first ??= { readings, timeMs }
        const isOver = readings >= options.readings || (readings > 0 && (await metric('etalon_feed_lag_blocks')) === 0)
        if (readings >= next || isOver) {
          peakMiB[readings] = Math.round(processUsage(child.pid as number).rssPeakMiB)
          say(`${readings} readings, ${peakMiB[readings]} MiB`)
          next += STEP
        }
        if (!isOver || first === undefined) continue
        const readingsPerSecond = Math.round((1_000 * (readings - first.readings)) / (timeMs - first.timeMs))
        return { readings, blocks: await metric('etalon_feed_rows_total{table="blocks"}'), readingsPerSecond, peakMiB }
      }
    } finally {
      await end(child, 'SIGKILL')
    }
  } finally {
    await Promise.all([postgres.remove(), cluster.stop()])
  }
}
