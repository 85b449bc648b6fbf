import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { attachments } from '../../src/apps/timestamp/attach.ts'
import { Authority } from '../../src/apps/timestamp/authority.ts'
import { StampFolder } from '../../src/apps/timestamp/folder.ts'
import { Stamper } from '../../src/apps/timestamp/stamper.ts'
import { DAY_MS } from '../../src/base/units.ts'
import { LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import { createLogger } from '../../src/node/monitoring/logger.ts'
import { BenchError } from '../report/bench-error.ts'
import { LocalAuthority } from './authority.ts'
import { SyntheticNetwork } from './synthetic-network.ts'

const BLOCK_BYTES_MAX = 1_200

/** Returns the cost of each step in the life of a folder of time stamps. @param blocks those of a day */
export async function benchTimestamp(days: number, blocks: number, say: (text: string) => void): Promise<object> {
  const path = mkdtempSync(join(tmpdir(), 'etalon-timestamp-'))
  const tsa = await LocalAuthority.start()
  try {
    const { genesis } = await LocalCluster.prepare({ folder: join(path, 'network'), replicas: 4 })
    const folder = new StampFolder(join(path, 'stamps'), genesis)
    const options = { authorities: [new Authority(tsa.url)], everyMs: DAY_MS, renewBeforeMs: DAY_MS }
    const stamper = new Stamper(
      { ...options, trust: () => ({ anchors: [], revocationLists: [] }) },
      folder,
      createLogger('warn'),
    )
    const network = new SyntheticNetwork()
    const steps: object[] = []
    const measure = async (step: string, run: () => unknown): Promise<void> => {
      tsa.requests = 0
      const cost = await costOf(run)
      const bytesPerBlock = Math.round(bytesIn(folder.path) / network.finalized)
      if (stamper.failures.size > 0) throw new BenchError(`${step} failed`)
      if (blocks >= 1_000 && bytesPerBlock > BLOCK_BYTES_MAX)
        throw new BenchError(`a block takes ${bytesPerBlock} bytes`)
      steps.push({ step, blocks: network.finalized, requests: tsa.requests, bytesPerBlock, ...cost })
      say(JSON.stringify(steps.at(-1)))
    }
    for (let day = days; day <= 2 * days; day++) {
      network.finalized = day * blocks
      await measure(day === days ? 'first run' : `day ${day}`, () => stamper.pass(network, true))
    }
    const header = new Map([...network.hashes].slice(-1).map(([height, hash]) => [hash, height]))
    const attach = (): unknown => attachments(folder, header, ({ message }) => say(message))
    await measure('attach', attach)
    await measure('renewal', () => stamper.renew('all'))
    await measure('rehash', () => stamper.renew('rehash'))
    await measure('attach after the rehash', attach)
    return { steps }
  } finally {
    await tsa.close()
    rmSync(path, { recursive: true, force: true })
  }
}

async function costOf(run: () => unknown): Promise<Record<'cpuMs' | 'liveMiB' | 'peakRssMiB', number>> {
  const before = process.cpuUsage()
  await run()
  const { user, system } = process.cpuUsage(before)
  setFlagsFromString('--expose-gc')
  // The second collection waits until the first one has freed its buffers.
  runInNewContext('gc(); gc()')
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return {
    cpuMs: Math.round((user + system) / 1_000),
    liveMiB: Number(((heapUsed + arrayBuffers) / 2 ** 20).toFixed(1)),
    peakRssMiB: Math.round(process.resourceUsage().maxRSS / 1_024),
  }
}

const bytesIn = (path: string): number =>
  readdirSync(path, { recursive: true, encoding: 'utf8' }).reduce(
    (sum, it) => sum + 512 * statSync(join(path, it)).blocks,
    0,
  )
