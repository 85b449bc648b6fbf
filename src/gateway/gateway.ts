import { setTimeout as sleep } from 'node:timers/promises'
import { toHex } from '../base/bytes.js'
import type { EtalonError } from '../base/errors.js'
import { diskOf } from '../node/disk.js'
import type { Logger } from '../ports.js'
import { Archive } from './archive.js'
import { asideRoutes } from './http/aside.js'
import { deliveryRoutes, type Tickets } from './http/deliveries.js'
import { recordRoutes } from './http/records.js'
import { createServer, type HttpOptions, listen } from './http/server.js'
import { Inbox } from './inbox.js'
import { FolderInput, type FolderOptions } from './inputs/folder.js'
import type { Input } from './inputs/input.js'
import type { MqttInput, MqttOptions } from './inputs/mqtt.js'
import { type Observed, registryOf, Totals } from './metrics.js'
import type { Network } from './network.js'
import { Pipeline, type PipelineModules, type PipelineOptions } from './pipeline.js'
import { openStore } from './store/open-store.js'
import { Trouble } from './trouble.js'

/** Time for which a stop waits for the broker, and then for the replicas, ms. The next start finds what they did. */
const STOP_WAIT_MS = 3_000

export interface GatewayOptions extends PipelineOptions {
  /** Folder of the store. */
  readonly data: string
  /** Waiting records from which the inputs take nothing. */
  readonly backlogMax: number
  readonly http: HttpOptions
  /** Replaces `OUTCOME_WAIT_MS_MAX`. */
  readonly outcomeWaitMs?: number
  readonly folder?: FolderOptions | undefined
  /** Without a client id, the one in the data folder is used. */
  readonly mqtt?: (Omit<MqttOptions, 'clientId'> & { readonly clientId?: string | undefined }) | undefined
}

export interface Gateway {
  readonly url: string
  /** Resolves if the store cannot be written. The gateway acknowledges nothing from then on. */
  readonly failed: Promise<EtalonError>
  stop(): Promise<void>
}

/**
 * Starts a gateway. It needs neither the replicas nor the broker to do so.
 * @throws EtalonError `gateway/other-network`, `gateway/store-failed`, `release/newer`, `api/port-in-use`
 */
export async function startGateway(options: GatewayOptions, network: Network, logger: Logger): Promise<Gateway> {
  const app = createServer(options.http, logger)
  const { store, id } = await openStore(options.data, toHex(network.client.light.networkId))
  const inbox = new Inbox(store, diskOf(options.data), options.backlogMax)
  const observed = { store, inbox, trouble: new Trouble(logger), totals: new Totals() }
  const tickets: Tickets = new Map()
  const pipeline = new Pipeline(options, { ...observed, network, events: eventsOf(observed.totals, tickets) })
  const inputs: Input[] = []
  let mqtt: MqttInput | undefined

  const registry = registryOf(observed)
  deliveryRoutes(app, observed, tickets, options.outcomeWaitMs)
  recordRoutes(app, new Archive(store, network.client))
  asideRoutes(app, store)
  app.get('/metrics', async (_, reply) => reply.type(registry.contentType).send(await registry.metrics()))
  app.get('/v1/health', async (_, reply) => {
    const health = await healthOf(observed, pipeline.hasCaughtUp, options.mqtt && mqtt?.isSubscribed === true)
    return reply.code(health.healthy ? 200 : 503).send(health)
  })

  const stopping = new AbortController()
  let running: Promise<void> | undefined
  const briefly = (task: unknown): Promise<unknown> => Promise.race([task, sleep(STOP_WAIT_MS, 0, { ref: false })])
  const stop = async (): Promise<void> => {
    stopping.abort()
    await briefly(Promise.all(inputs.map((input) => input.close())))
    await briefly(running)
    for (const answer of tickets.values()) answer()
    await store.close()
    await app.close()
  }
  try {
    const url = await listen(app, options.http)
    if (options.folder !== undefined) inputs.push(await FolderInput.start(options.folder, observed))
    if (options.mqtt !== undefined) {
      const { MqttInput } = await import('./inputs/mqtt.js')
      mqtt = new MqttInput({ ...options.mqtt, clientId: options.mqtt.clientId ?? id }, observed)
      inputs.push(mqtt)
    }
    running = pipeline.run(stopping.signal)
    return { url, failed: store.failed, stop }
  } catch (error) {
    await stop()
    throw error
  }
}

function eventsOf(totals: Totals, tickets: Tickets): PipelineModules['events'] {
  return {
    sorted({ delivery: { ticket }, outcomes }) {
      for (const it of outcomes) {
        if (it.outcome === 'set-aside') totals.addAside(it.code)
        else totals.records[it.outcome] += 1
      }
      if (ticket !== undefined) tickets.get(ticket)?.(outcomes)
    },
    anchored(records) {
      totals.records.anchored += records
      totals.transactions += 1
    },
    setAside: (code) => totals.addAside(code),
  }
}

/** @param isSubscribed absent without MQTT */
async function healthOf({ store, inbox, trouble }: Observed, hasCaughtUp: boolean, isSubscribed: boolean | undefined) {
  const full = await inbox.whyFull()
  const problems = {
    ...(hasCaughtUp ? {} : { network: 'the gateway is reading the instruments from the ledger' }),
    ...(isSubscribed === false ? { mqtt: 'the gateway is connecting to the broker' } : {}),
    ...Object.fromEntries(trouble.problems),
    ...(full === undefined ? {} : { full }),
  }
  const { aside, instruments } = store.counts
  return { healthy: Object.keys(problems).length === 0, problems, backlog: store.backlog, aside, instruments }
}
