import { setTimeout as sleep } from 'node:timers/promises'
import { toHex } from '../base/bytes.js'
import type { EtalonError } from '../base/errors.js'
import { diskOf } from '../node/disk.js'
import type { Logger } from '../ports.js'
import { Keeper, type KeeperOptions } from './archive/keeper.js'
import { eventsOf } from './events.js'
import { archiveRoutes, closingDocument } from './http/archive.js'
import { asideRoutes } from './http/aside.js'
import { deliveryRoutes, type Tickets } from './http/deliveries.js'
import { findingRoutes } from './http/findings.js'
import { recordRoutes } from './http/records.js'
import { createServer, type HttpOptions, listen } from './http/server.js'
import { Inbox } from './inbox.js'
import { ClientId } from './inputs/client-id.js'
import { FolderInput, type FolderOptions } from './inputs/folder.js'
import type { Input } from './inputs/input.js'
import type { MqttInput, MqttOptions } from './inputs/mqtt.js'
import { type Observed, registryOf, Totals } from './metrics.js'
import type { Network } from './network.js'
import { PASS_MS, Pipeline, type PipelineOptions } from './pipeline.js'
import { Proofs } from './proofs.js'
import { Recoveries } from './recovery/recoveries.js'
import { LevelArchive } from './store/level-archive.js'
import { openStore } from './store/open-store.js'
import { KEYS } from './store/rows.js'
import { Trouble } from './trouble.js'

/** Time for which a stop waits for the broker, and then for the replicas, ms. The next start finds what they did. */
const STOP_WAIT_MS = 3_000

export interface GatewayOptions extends PipelineOptions, KeeperOptions {
  /** Folder of the store. */
  readonly data: string
  /** Waiting records from which the inputs take nothing. */
  readonly backlogMax: number
  readonly http: HttpOptions
  /** Replaces `OUTCOME_WAIT_MS_MAX`. */
  readonly outcomeWaitMs?: number
  readonly folder?: FolderOptions | undefined
  /** Without a client id, `ClientId` chooses one. */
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
  const networkId = toHex(network.client.light.networkId)
  const folder = await openStore(options.data, networkId)
  const { store } = folder
  const inbox = new Inbox(store, diskOf(options.data), options.backlogMax)
  const observed = { store, inbox, trouble: new Trouble(logger), totals: new Totals(), logger }
  const tickets: Tickets = new Map()
  const recoveries = new Recoveries(network, options.passMs ?? PASS_MS)
  const stopping = new AbortController()
  const archive = new LevelArchive(store, options.data)
  const keeper = new Keeper(options, archive, { ...observed, network }, stopping.signal)
  const events = eventsOf(observed, tickets)
  const pipeline = new Pipeline(options, { ...observed, network, recoveries, archive, keeper, events })
  const inputs: Input[] = []
  let mqtt: MqttInput | undefined

  const registry = registryOf(observed)
  deliveryRoutes(app, observed, tickets, options.outcomeWaitMs)
  recordRoutes(app, new Proofs(store, network.client, recoveries), archive)
  const isRegistered = (instrument: string): boolean => store.get(KEYS.instrument(instrument)) !== undefined
  archiveRoutes(app, { archive, keeper, pipeline, client: network.client, isRegistered })
  findingRoutes(app, store)
  asideRoutes(app, observed)
  app.get('/metrics', async (_, reply) => reply.type(registry.contentType).send(await registry.metrics()))
  app.get('/v1/health', async (_, reply) => {
    const health = await healthOf(observed, pipeline.hasCaughtUp, options.mqtt && mqtt?.isSubscribed === true)
    return reply.code(health.healthy ? 200 : 503).send(health)
  })

  let running: Promise<unknown> | undefined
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
      const purpose = [networkId, network.organization, ...options.mqtt.topics.filters.toSorted()]
      mqtt = new MqttInput(
        { ...options.mqtt, clientId: new ClientId(options.mqtt.clientId, folder, purpose) },
        observed,
      )
      inputs.push(mqtt)
    }
    if (options.keepMs === 0) logger.warn({}, 'a time of 0 for --keep means for ever, so nothing is deleted')
    running = Promise.all([pipeline.run(stopping.signal), keeper.run(pipeline, options.passMs ?? PASS_MS)])
    return { url, failed: store.failed, stop }
  } catch (error) {
    await stop()
    throw error
  }
}

/** @param isSubscribed absent without MQTT */
async function healthOf(
  { store, inbox, trouble, totals }: Observed,
  hasCaughtUp: boolean,
  isSubscribed: boolean | undefined,
) {
  const full = await inbox.whyFull()
  const problems = {
    ...(hasCaughtUp ? {} : { network: 'the gateway is reading the instruments from the ledger' }),
    ...(isSubscribed === false ? { mqtt: 'the gateway is connecting to the broker' } : {}),
    ...(store.counts.migrated === null
      ? {}
      : { migration: 'the gateway is converting the folder of an earlier release' }),
    ...Object.fromEntries(trouble.problems),
    ...(full === undefined ? {} : { full }),
  }
  const { aside, instruments, findings } = store.counts
  const closing = totals.closing === undefined ? null : closingDocument(totals.closing)
  const counts = { backlog: store.backlog, waitingFiles: inbox.pile?.files ?? 0, aside, instruments, findings, closing }
  return { healthy: Object.keys(problems).length === 0, problems, warnings: trouble.warnings, ...counts }
}
