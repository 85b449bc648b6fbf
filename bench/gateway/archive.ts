import { hash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { VerifyProbe } from '../../src/apps/benchmark/verify-probe.ts'
import { addPages } from '../../src/apps/gateway/anchoring/batches.ts'
import { buildClosing } from '../../src/apps/gateway/archive/close.ts'
import { idPrefix, KEYS } from '../../src/apps/gateway/store/keys.ts'
import { openStore } from '../../src/apps/gateway/store/open-store.ts'
import { RowArchive } from '../../src/apps/gateway/store/row-archive.ts'
import type { Accepted } from '../../src/apps/gateway/store/rows.ts'
import { toHex } from '../../src/base/bytes.ts'
import { LightClient } from '../../src/entries/client.ts'
import type { LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import { endedChildrenMicros } from '../process-family.ts'
import { BenchError } from '../report/bench-error.ts'
import { Households } from './meters.ts'
import { argumentsAs, etalon, type GatewayProcess } from './processes.ts'
import { type Say, Site } from './site.ts'

/** Measures large archives. They are filled with the gateway's own code, but without checking and anchoring each record. */

const DAY_READINGS = 96
const MONTH_DAYS = 31
export const BATCH_SIZE = 10_000
/** Meters whose series are written, and meters that keep sending during a closing. */
const SAMPLE = 20
const VERIFICATIONS = 5

export const rounded = (value: number): number => Number(value.toPrecision(3))

/** Registers and attests the meters with the commands of the how-to. */
export async function enrol(cluster: LocalCluster, households: Households, say: Say, meters?: number): Promise<void> {
  const list = join(cluster.folder, 'meters.csv')
  writeFileSync(list, households.list(meters))
  say('registering the meters')
  await etalon(
    'meter',
    'import',
    list,
    '--type',
    'electricity meter',
    '--operator',
    'utility',
    ...argumentsAs(cluster, 'maker'),
  )
  say('attesting their keys')
  const since = new Date(households.sinceMs).toISOString()
  await etalon('meter', 'import', list, '--attest', 'register', '--since', since, ...argumentsAs(cluster, 'notified'))
}

export async function closeNow(
  gateway: GatewayProcess,
): Promise<{ records: number; seconds: number; cpuMicros: number }> {
  const [startMs, startMicros] = [performance.now(), gateway.cpuMicros()]
  // `fetch` gives up after five minutes.
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    request(`${gateway.url}/v1/closings`, { method: 'POST', headers: gateway.headers }, resolve)
      .on('error', reject)
      .end()
  })
  const { records, detail } = (await json(answer)) as { readonly records?: number; readonly detail?: string }
  if (records === undefined) throw new BenchError(`the closing failed: ${detail}`)
  return { records, seconds: (performance.now() - startMs) / 1_000, cpuMicros: gateway.cpuMicros() - startMicros }
}

/** Adds rounds of readings as anchored batches. @param closings rounds after which to close */
export async function fill(
  data: string,
  cluster: LocalCluster,
  households: Households,
  meters: number,
  rounds: number,
  closings: (round: number) => boolean,
): Promise<void> {
  const { store } = await openStore(data, toHex(new LightClient(cluster.genesis).networkId))
  const archive = new RowArchive(store, data)
  for (let round = 1; round <= rounds; round++) {
    for (let first = (round - 1) * meters; first < round * meters; first += BATCH_SIZE) {
      const records = Array.from({ length: Math.min(BATCH_SIZE, round * meters - first) }, (_, i): Accepted => {
        const { instrument, counter, message } = households.readingAt(first + i)
        const id = idPrefix(instrument, counter) + hash('sha256', message).slice(0, 32)
        const times = { timeMs: households.timeOf(counter), receivedMs: Date.now() }
        return {
          id,
          instrument,
          key: 1,
          stream: 'ocmf-F',
          counter,
          ...times,
          source: 'bench',
          record: { format: 'ocmf', message },
        }
      })
      await store.update((change) => {
        const { counts } = change
        const firstPage = counts.pages.next
        addPages(change, records, BATCH_SIZE)
        const batch = { firstPage, lastPage: counts.pages.next - 1, count: records.length, root: '', organization: '' }
        change.put(KEYS.batch(batch.lastPage), {
          ...batch,
          transaction: '',
          height: 1,
          timeMs: Date.now(),
          receipt: '',
        })
        change.put(KEYS.done(counts.done.next++), { doneMs: 0, batch })
        Object.assign(counts, { instruments: meters, paged: 0, pages: { ...counts.pages, first: counts.pages.next } })
      })
    }
    if (!closings(round)) continue
    await buildClosing(archive, await archive.beginClosing(Date.now()), new AbortController().signal)
    await archive.finishInterrupted()
  }
  await store.close()
}

/** Runs a task with a gateway on a filled folder, of whose meters the first few are enrolled. */
function withGateway<T>(
  households: Households,
  prepare: (data: string, cluster: LocalCluster) => Promise<void>,
  task: (gateway: GatewayProcess, cluster: LocalCluster) => Promise<T>,
  say: Say,
): Promise<T> {
  return Site.run({}, say, async (site) => {
    say('filling the archive')
    await prepare(site.data, site.cluster)
    await enrol(site.cluster, households, say, SAMPLE)
    const gateway = site.addGateway()
    await gateway.startHealthy()
    return await task(gateway, site.cluster)
  })
}

/** Writes the series of a month, and verifies one with the command. */
export function benchMonth(meters: number, say: Say): Promise<object> {
  const readings = MONTH_DAYS * DAY_READINGS
  const households = new Households(Math.max(meters, SAMPLE), readings + 1)
  const prepare = (data: string, cluster: LocalCluster): Promise<void> =>
    fill(data, cluster, households, Math.max(meters, SAMPLE), readings + 1, (round) => round % DAY_READINGS === 0)
  const measure = async (gateway: GatewayProcess, cluster: LocalCluster): Promise<object> => {
    await closeNow(gateway)
    say('writing and verifying series')
    const probe = new VerifyProbe()
    const period = `from=${households.timeOf(1)}&to=${households.timeOf(readings + 1)}`
    const before = gateway.cpuMicros()
    let text = ''
    for (let meter = 0; meter < SAMPLE; meter++) {
      const { instrument } = households.reading(meter, 1)
      text = await (await gateway.fetch(`/v1/instruments/${instrument}/series?${period}`)).text()
    }
    const writeMicros = (gateway.cpuMicros() - before) / SAMPLE
    const file = join(cluster.folder, 'series.json')
    writeFileSync(file, text)
    const ended = endedChildrenMicros()
    for (let run = 0; run < VERIFICATIONS; run++) {
      const verdict = await etalon('verify', file, '--genesis', join(cluster.folder, 'genesis.json'), '--json')
      if (JSON.parse(verdict).complete !== true) throw new BenchError('the series is not complete')
    }
    const verifyMicros = (endedChildrenMicros() - ended) / VERIFICATIONS
    probe.stop()
    const v = probe.microsPerVerify
    return {
      ...{
        archiveRecords: Math.max(meters, SAMPLE) * (readings + 1),
        seriesRecords: readings + 1,
        seriesBytes: text.length,
      },
      ...{
        writeV: Math.round(writeMicros / v),
        verifyVPerRecord: rounded(verifyMicros / v / readings),
        verifyMicros: rounded(v),
      },
    }
  }
  return withGateway(households, prepare, measure, say)
}

/** Closes an archive in which each meter has a chain and one new record, while some meters keep sending. */
export function benchClosing(meters: number, say: Say): Promise<object> {
  const households = new Households(Math.max(meters, SAMPLE), 10_000)
  const prepare = (data: string, cluster: LocalCluster): Promise<void> =>
    fill(data, cluster, households, Math.max(meters, SAMPLE), 2, (round) => round === 1)
  const measure = async (gateway: GatewayProcess): Promise<object> => {
    say('closing')
    let isClosed = false
    const closing = closeNow(gateway).finally(() => {
      isClosed = true
    })
    const waits: number[] = []
    for (let counter = 3; !isClosed; counter++) {
      const body = Array.from({ length: SAMPLE }, (_, meter) => households.reading(meter, counter).message).join('\n')
      const startMs = performance.now()
      const answer = await gateway.fetch(`/v1/records?wait=false`, { method: 'POST', body })
      if (answer.status !== 202) throw new BenchError(`a delivery got ${await answer.text()}`)
      await answer.arrayBuffer()
      waits.push(performance.now() - startMs)
    }
    const { records, seconds, cpuMicros } = await closing
    waits.sort((a, b) => a - b)
    return {
      ...{ closedRecords: records, closingSeconds: rounded(seconds), closingCpuSeconds: rounded(cpuMicros / 1e6) },
      ...{ gatewayRssMiB: Math.round(gateway.rssPeakMiB), deliveredMeanwhile: waits.length * SAMPLE },
      ...{ acknowledgedP50Ms: rounded(waits[waits.length >> 1] ?? 0), acknowledgedMaxMs: rounded(waits.at(-1) ?? 0) },
    }
  }
  return withGateway(households, prepare, measure, say)
}
