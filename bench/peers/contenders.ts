import { join } from 'node:path'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { benchCluster } from '../cluster.ts'
import { benchLinks, runInNamespaces } from '../links/links.ts'
import { BenchError } from '../report/bench-error.ts'
import { type LogRun, runLog } from './log.ts'
import { LOOPBACK, type Load, NODES, type Row, type RunFigures, UPLINKS } from './rows.ts'
import { runSmartBft, type SmartBftRun } from './smartbft.ts'

/** Measures one run of a system. @param folder an empty folder for its data */
export type Contender = (folder: string) => Promise<RunFigures>

/**
 * Size of a SmartBFT block on limited links, whose callers fill two. It forwards a request to the leader after two
 * seconds, so a longer queue would only waste its uplinks.
 */
const SMARTBFT_BLOCK_BYTES = 200_000

function quiet(): void {}

/** Returns the systems that a row compares, by name. */
export function contendersOf(row: Row, load: Load, programs: string): Readonly<Record<string, Contender>> {
  const log: LogRun = { ...load, isTuned: row.isTuned }
  const peer: SmartBftRun = { ...load, programs, isEmbedded: row.kind === 'embedded', batch: load.callers }
  const smartbft: Contender = (folder) => runSmartBft(peer, LOOPBACK, folder)
  switch (row.kind) {
    case 'embedded':
      return { log: (folder) => runLog(log, LOOPBACK, folder), smartbft }
    case 'receipts':
      return { calls: () => runCalls(load), smartbft }
    case 'links': {
      const batch = Math.round(SMARTBFT_BLOCK_BYTES / load.payload)
      return {
        log: onLinks(log),
        smartbft: onLinks({ ...peer, batch, callers: 2 * batch }),
        ...(!row.oneSender && { calls: (folder: string) => runCallsOnLinks(load, folder) }),
      }
    }
  }
}

function onLinks(run: LogRun | SmartBftRun): Contender {
  return (folder) => runInNamespaces(compiledFile('bench/peers/on-links.js'), { run, folder }, folder)
}

async function runCalls({ callers, payload, seconds, warmUpSeconds }: Load): Promise<RunFigures> {
  const { tps, p50Ms, p99Ms, cpuMicrosPerTxReplica, divergent } = await benchCluster(
    {
      ...{ auth: 'vouched', workload: 'order', clients: callers, payload },
      ...{ replicas: NODES, seconds, warmUpSecondsMax: warmUpSeconds, delayMs: 0, window: 8, sync: true },
      ...{ workers: undefined, cores: undefined, killLeaderAtSeconds: undefined },
    },
    quiet,
  )
  if (divergent > 0 || tps === 0) throw new BenchError('the ledgers differed, or nothing was finalized')
  return { perSecond: tps, p50Ms, p99Ms, cpuMicros: cpuMicrosPerTxReplica }
}

async function runCallsOnLinks({ callers, warmUpSeconds, ...load }: Load, folder: string): Promise<RunFigures> {
  const settings = { ...UPLINKS, ...load, callers: callers / NODES, warmUp: warmUpSeconds, greedy: false }
  const result = await benchLinks({ ...settings, repeat: 1, out: join(folder, 'links.json') }, quiet)
  if ('skipped' in result) throw new BenchError(result.skipped)
  const [run] = result.runs
  if (run === undefined || result.failures.length > 0) throw new BenchError(result.failures.join(', '))
  return { perSecond: run.tps, p50Ms: run.p50Ms ?? 0, p99Ms: run.p99Ms ?? 0, limitPercent: run.limitPercent }
}
