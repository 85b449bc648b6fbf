import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { VerifyProbe } from '../../src/apps/benchmark/verify-probe.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { DAY_MS } from '../../src/base/units.ts'
import { LightClient, readSeries } from '../../src/entries/client.ts'
import { endedChildrenMicros, sampleUntilExit } from '../process-family.ts'
import { BenchError } from '../report/bench-error.ts'
import { closeNow, enrol, fill, rounded } from './archive.ts'
import { Households } from './meters.ts'
import { ETALON, etalon, type GatewayProcess } from './processes.ts'
import { type Say, Site } from './site.ts'

/** Measures `etalon meter bills` against `etalon meter series`, on monthly bills of meters that sign once a day. */

const READINGS = 32
const SINGLE_RUNS = 5
const SAMPLE_MS = 250

/**
 * Starts a gateway whose archive has a closed month of some meters, and writes a table of correct bills.
 * @param bills rows of the table, which name the meters in turn
 */
export async function prepareBills(site: Site, meters: number, bills: number, say: Say) {
  const households = new Households(meters, READINGS, DAY_MS)
  const [from = '', to = ''] = [1, READINGS].map((it) => new Date(households.timeOf(it)).toISOString())
  const idOf = (meter: number): string => households.listed(meter).instrument
  say('filling the archive')
  await fill(site.data, site.cluster, households, meters, READINGS, () => true)
  await enrol(site.cluster, households, say)
  const gateway = site.addGateway()
  await gateway.startHealthy()
  await closeNow(gateway)

  say('computing the amounts')
  const light = new LightClient(site.cluster.genesis, nativeSuite)
  const rows: string[] = []
  for (let meter = 0; meter < meters; meter++) {
    const answer = await gateway.fetch(`/v1/instruments/${idOf(meter)}/series?from=${from}&to=${to}`)
    const { energy } = await readSeries(light, nativeSuite, await answer.text())
    rows.push(`${idOf(meter)},${from},${to},${energy?.kWh}\n`)
  }
  const table = join(site.folder, 'bills.csv')
  writeFileSync(table, `meter,from,to,billed\n${Array.from({ length: bills }, (_, i) => rows[i % meters]).join('')}`)
  return { gateway, table, from, to, idOf }
}

export function benchBills(meters: number, bills: number, say: Say): Promise<object> {
  return Site.run({}, say, async (site) => {
    const { gateway, table, from, to, idOf } = await prepareBills(site, meters, bills, say)
    const probe = new VerifyProbe()
    const network = ['--up', site.cluster.folder, '--gateway', gateway.url, '--token-file', gateway.tokenFile, '--json']
    const single = await cpuMicrosOf(gateway, async () => {
      for (let run = 0; run < SINGLE_RUNS; run++) {
        const out = join(site.folder, `single-${run}.json`)
        await etalon('meter', 'series', idOf(run % meters), '--from', from, '--to', to, '--out', out, ...network)
      }
    })
    const rssMiB: number[] = []
    const startMs = performance.now()
    const args = ['meter', 'bills', table, '--out', join(site.folder, 'bills'), ...network]
    const all = await cpuMicrosOf(gateway, () => runSampled(args, rssMiB))
    probe.stop()
    const v = probe.microsPerVerify
    const quarter = (n: number): readonly number[] =>
      rssMiB.slice((n * rssMiB.length) / 4, ((n + 1) * rssMiB.length) / 4)
    return {
      ...{ meters, bills, recordsPerBill: READINGS, seconds: rounded((performance.now() - startMs) / 1_000) },
      ...{
        billV: Math.round(all / bills / v),
        singleSeriesV: Math.round(single / SINGLE_RUNS / v),
        verifyMicros: rounded(v),
      },
      peakRssMiBByQuarter: [0, 1, 2, 3].map((n) => Math.round(Math.max(0, ...quarter(n)))),
    }
  })
}

/** Returns the CPU time of the gateway and of the commands that a task runs. */
async function cpuMicrosOf(gateway: GatewayProcess, task: () => Promise<void>): Promise<number> {
  const before = gateway.cpuMicros() + endedChildrenMicros()
  await task()
  return gateway.cpuMicros() + endedChildrenMicros() - before
}

async function runSampled(args: readonly string[], rssMiB: number[]): Promise<void> {
  const child = spawn(process.execPath, [ETALON, ...args], { stdio: ['ignore', 'ignore', 'inherit'] })
  for (const usage of await sampleUntilExit(child, SAMPLE_MS)) rssMiB.push(usage.rssMiB)
  if (child.exitCode !== 0) throw new BenchError('not all bills match')
}
