import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { VerifyProbe } from '../../src/apps/benchmark/verify-probe.ts'
import { closeNow, rounded } from './archive.ts'
import type { GatewayProcess } from './processes.ts'
import type { Site } from './site.ts'

/** Times so far, µs. All but `wall` and `lock` are CPU times. */
type Usage = Readonly<Record<'wall' | 'gateways' | 'main' | 'postgres' | 'lock', number>>

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0)

async function lockMicros(gateway: GatewayProcess): Promise<number> {
  const metrics = await (await gateway.fetch('/metrics')).text()
  return Number(/^etalon_gateway_write_lock_seconds_total\S* (\S+)$/m.exec(metrics)?.[1]) * 1e6
}

const usageOf = async ({ gateways, database }: Site): Promise<Usage> => ({
  wall: performance.now() * 1_000,
  gateways: sum(gateways.map((it) => it.cpuMicros())),
  main: sum(gateways.map((it) => it.cpuMicros('mainMicros'))),
  postgres: database?.cpuMicros() ?? 0,
  lock: sum(await Promise.all(gateways.map(lockMicros))),
})

/** Measures a task that ends when so many records are anchored, and the closing after it. */
export async function costsOf(site: Site, records: number, anchor: () => Promise<void>) {
  const start = await usageOf(site)
  const probe = new VerifyProbe()
  try {
    await anchor()
    const anchored = await usageOf(site)
    const closed = await closeNow(site.gateways[0] as GatewayProcess)
    const end = await usageOf(site)
    const inV = (micros: number): number => rounded(micros / records / probe.microsPerVerify)
    const upTo = ({ wall, gateways, main, postgres, lock }: Usage) => ({
      gatewayVPerRecord: inV(gateways - start.gateways),
      mainVPerRecord: inV(main - start.main),
      postgresVPerRecord: inV(postgres - start.postgres),
      totalVPerRecord: inV(gateways + postgres - start.gateways - start.postgres),
      lockMicrosPerRecord: rounded((lock - start.lock) / records),
      recordsPerSecond: Math.round((records * 1e6) / (wall - start.wall)),
      runSeconds: rounded((wall - start.wall) / 1e6),
    })
    return {
      ...upTo(end),
      withoutClosing: upTo(anchored),
      closedRecords: closed.records,
      closingSeconds: rounded(closed.seconds),
      closingVPerRecord: inV(end.gateways - anchored.gateways),
      verifyMicros: rounded(probe.microsPerVerify),
      gatewayRssMiB: Math.round(Math.max(...site.gateways.map((it) => it.rssPeakMiB))),
    }
  } finally {
    probe.stop()
  }
}

/** Stops the gateways, and measures their archive. */
export async function diskOf({ gateways, database, data }: Site, records: number) {
  const exits = await Promise.all(gateways.map((it) => it.stop('SIGTERM')))
  const tables = await database?.tableBytes()
  const sizes =
    tables?.map(([, bytes]) => bytes) ??
    readdirSync(data, { recursive: true, encoding: 'utf8' }).map((name) => statSync(join(data, name)).size)
  return {
    gatewayExit: exits.reduce((worst, it) => (it === 0 ? worst : it)),
    diskBytesPerRecord: Math.round(sum(sizes) / records),
    tableBytesPerRecord: tables && Object.fromEntries(tables.map(([name, bytes]) => [name, rounded(bytes / records)])),
  }
}
