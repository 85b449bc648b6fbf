import { randomInt } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { type Meter, makeMeter, proposal, signText } from '../src/apps/demo/meter.ts'
import { ocmfTime } from '../src/apps/demo/ocmf.ts'
import { assert } from '../src/base/assert.ts'
import { nativeSuite } from '../src/base/crypto/native.ts'
import { type Channel, type EncodedTransaction, EtalonClient, readMemberKey } from '../src/entries/client.ts'
import { recordStatement } from '../src/metrology/rules/pki/statements.ts'
import { LocalCluster } from '../src/node/cluster/local-cluster.ts'
import { chargingSession } from './charging.ts'

export interface DiskOptions {
  readonly readings: number
  /** Meters that submit at the same time. With one, each reading has a block of its own. */
  readonly meters: number
  readonly format: 'etalon-1' | 'ocmf'
}

/** Measures how much the ledger of one of four replicas grows with readings that `pki.anchor` accepts. */
export async function benchDisk({ readings, meters: count, format }: DiskOptions) {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-disk-'))
  const cluster = await LocalCluster.prepare({ folder, replicas: 4 })
  try {
    let urls = (await cluster.start()).map(({ url }) => url)
    const clientOf = (organization: string): EtalonClient => {
      const identity = readMemberKey(readFileSync(join(folder, organization, 'admin.key.json'), 'utf8'))
      return new EtalonClient({
        genesis: cluster.genesis,
        urls,
        identity,
        suite: nativeSuite,
        timeoutMs: 300_000,
        publishPersonalData: true,
      })
    }
    /** When LevelDB opens, it turns its uncompressed log into a table. */
    const measure = async () => {
      await cluster.stop()
      const replicas = await cluster.start()
      urls = replicas.map(({ url }) => url)
      return { bytes: bytesIn(join(folder, 'nmi', 'data', 'ledger')), height: replicas[0]?.finalizedAtStart ?? 0 }
    }
    const meters = Array.from({ length: count }, (_, i) => makeMeter(`meter-${i}`))
    const [maker, notified] = [clientOf('maker'), clientOf('notified')]
    await Promise.all(meters.map((meter) => maker.submit('pki', 'propose', proposal('maker', meter))))
    await Promise.all(meters.map(({ id }) => notified.submit('pki', 'endorse', { instrument: id })))
    const before = await measure()
    const utility = clientOf('utility')
    const each = Math.ceil(readings / count)
    await anchorAll(utility, meters, each, format)
    const after = await measure()
    const [anchored, bytes] = [each * count, after.bytes - before.bytes]
    const blocks = after.height - before.height
    return { format, readings: anchored, blocks, bytes, bytesPerReading: Math.round(bytes / anchored) }
  } finally {
    await cluster.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

const bytesIn = (folder: string): number =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(folder, name), { throwIfNoEntry: false }))
    .reduce((sum, stats) => sum + (stats?.isFile() ? stats.size : 0), 0)

/** In each round, all meters send one reading. They arrive together, so they share a block. */
async function anchorAll(
  client: EtalonClient,
  meters: readonly Meter[],
  rounds: number,
  format: DiskOptions['format'],
) {
  const channel = await client.channel()
  const registers = meters.map((meter) => ({ meter, wattHours: randomInt(10_000_000) }))
  try {
    for (let counter = 1; counter <= rounds; counter++) {
      const encoding = registers.map((register) => {
        const { meter, wattHours: begin } = register
        const end = begin + randomInt(1, 50_000)
        register.wattHours = end
        const record = format === 'ocmf' ? session(meter, counter, begin, end) : reading(meter, counter, end)
        return client.encode('pki', 'anchor', { instrument: meter.id, ...record })
      })
      await Promise.all((await Promise.all(encoding)).map((transaction) => finalize(channel, transaction)))
    }
  } finally {
    channel.close()
  }
}

async function finalize(channel: Channel, transaction: EncodedTransaction): Promise<void> {
  for (;;) {
    const submitted = await channel.submit(transaction)
    if (submitted.kind === 'final' && submitted.proven.receipt.status === 'done') return
    const retryAfterMs = submitted.kind === 'refused' ? submitted.retryAfterMs : 0
    assert(retryAfterMs > 0, `expected an anchored reading, got the outcome ${submitted.kind}`)
    await setTimeout(retryAfterMs)
  }
}

function reading(meter: Meter, counter: number, wattHours: number) {
  const message = JSON.stringify({ obis: '1-0:1.8.0', value: wattHours, unit: '\\watt\\hour' })
  const signature = signText(meter, recordStatement(meter.id, counter, message))
  return { format: 'etalon-1', counter, message, signature } as const
}

function session(meter: Meter, counter: number, beginWh: number, endWh: number) {
  const header = { PG: `T${counter}`, MS: meter.id, IS: true, IT: 'ISO14443', ID: randomInt(2 ** 32).toString(16) }
  const values = { TM: ocmfTime(Date.now()), begin: beginWh / 1_000, end: endWh / 1_000 }
  return chargingSession(header, values, (payload) => signText(meter, payload))
}
