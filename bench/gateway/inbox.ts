import { putInstrument } from '../../src/apps/gateway/directory/names.ts'
import { enqueue } from '../../src/apps/gateway/inbox.ts'
import { openStore } from '../../src/apps/gateway/store/open-store.ts'
import { toHex } from '../../src/base/bytes.ts'
import type { InstrumentRecord } from '../../src/metrology/rules/pki/key-status.ts'
import type { GatewayBenchOptions } from '../gateway.ts'
import { BenchError } from '../report/bench-error.ts'
import { BATCH_SIZE, enrol } from './archive.ts'
import { Anchorings, pathOf } from './audit.ts'
import { costsOf, diskOf } from './costs.ts'
import { Households } from './meters.ts'
import { etalon, type GatewayProcess, until } from './processes.ts'
import { type Say, Site } from './site.ts'

/** Instruments or deliveries in one write. */
const AT_ONCE = 10_240

/** Measures gateways that find all readings in their inbox when they start. */
export function benchInbox(options: GatewayBenchOptions, say: Say): Promise<object> {
  const { meters, gateways = 1 } = options
  const readings = meters * options.readings
  return Site.run(options, say, async (site) => {
    await site.prepare(() => seed(site, options, say))
    if (site.database !== undefined) {
      say('moving the folder to PostgreSQL')
      await etalon('gateway', 'move', '--data', site.data, '--to', site.database.url)
      await site.database.settle()
    }
    const ledger = await Anchorings.fromNow(site.client())
    say(`reading ${readings} records`)
    await Promise.all(Array.from({ length: gateways }, () => site.addGateway().start()))
    const first = site.gateways[0] as GatewayProcess
    const last = pathOf(new Households(meters, options.readings).readingAt(readings - 1))
    // The last batch is not full, and would wait for more records. The closing anchors it at once.
    const isRead = async (): Promise<unknown> => {
      const { backlog } = await first.health()
      return backlog === 0 || (backlog < BATCH_SIZE && (await first.holds(last))) || backlog
    }
    const costs = await costsOf(site, readings, () => until('the inbox is read', isRead))
    const anchoredInAll = await ledger.count()
    if (anchoredInAll !== readings || costs.closedRecords !== readings) {
      throw new BenchError(`of ${readings} readings, ${anchoredInAll} are anchored and ${costs.closedRecords} closed`)
    }
    return { meters, readings, gateways, transactions: ledger.all.length, ...costs, ...(await diskOf(site, readings)) }
  })
}

/** Only the first meter is on the ledger. The others are copies of it, with names and keys of their own. */
async function seed(site: Site, { meters, readings }: GatewayBenchOptions, say: Say): Promise<void> {
  const households = new Households(meters, readings)
  await enrol(site.cluster, households, say, 1)
  const client = site.client()
  const model = (
    await client.query('pki', 'directory', {}, { minHeight: await client.height() })
  )[0] as InstrumentRecord
  say('filling the directory and the inbox')
  const { store } = await openStore(site.data, toHex(client.light.networkId))
  for (const group of groupsOf(meters)) {
    const records = group.map((meter): InstrumentRecord => {
      const { instrument, serial, publicKey: key } = households.listed(meter)
      return { ...model, instrument, serial, keys: model.keys.map((it) => ({ ...it, key })) }
    })
    await store.update((change) => {
      for (const record of records) putInstrument(change, record)
    })
  }
  for (const group of groupsOf(meters * readings)) {
    const origin = { source: 'mqtt meters/records', receivedMs: Date.now() }
    const deliveries = group.map((index) => ({ ...origin, text: households.readingAt(index).message }))
    await store.update((change) => enqueue(change, 'inbox', deliveries))
  }
  await store.close()
}

function* groupsOf(count: number): Generator<readonly number[]> {
  for (let at = 0; at < count; at += AT_ONCE)
    yield Array.from({ length: Math.min(AT_ONCE, count - at) }, (_, i) => at + i)
}
