import { setMaxListeners } from 'node:events'
import { tmpdir } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { toHex } from '../../base/bytes.ts'
import type { EtalonError } from '../../base/errors.ts'
import { loggingCertificate } from '../../node/api/index.ts'
import { diskOf } from '../../node/machine/index.ts'
import type { Logger } from '../../protocol/ports.ts'
import { isKnown } from './directory/known.ts'
import { eventsOf } from './events.ts'
import { Health } from './health.ts'
import { ownTokens, ROLES, type Tokens } from './http/access.ts'
import { archiveRoutes, closingDocument } from './http/archive.ts'
import { asideRoutes } from './http/aside.ts'
import { deliveryRoutes, type Tickets } from './http/deliveries.ts'
import { findingRoutes } from './http/findings.ts'
import { openApiDocument } from './http/openapi.ts'
import { recordRoutes } from './http/records.ts'
import { createServer, type HttpOptions, listen } from './http/server.ts'
import { watchTokenFiles } from './http/token-file.ts'
import { gatewayTrace } from './http/trace.ts'
import { Inbox } from './inbox.ts'
import { ClientId } from './inputs/client-id.ts'
import { FolderInput, type FolderOptions } from './inputs/folder.ts'
import type { Input } from './inputs/input.ts'
import type { MqttInput, MqttOptions } from './inputs/mqtt.ts'
import { Leader, type Leadership } from './leader.ts'
import { type CommonModules, registryOf, roleOf, Totals } from './metrics.ts'
import type { Network } from './network.ts'
import { PASS_MS } from './pipeline.ts'
import { Proofs } from './proofs.ts'
import { Recoveries } from './recovery/recoveries.ts'
import { Member, type MemberOptions } from './sharing/member.ts'
import { SharedSessions } from './sharing/sessions.ts'
import { Sorter, type SorterOptions } from './sorting/sorter.ts'
import { type DataFolder, isDatabase, openStore, START_CHECK_MS } from './store/open-store.ts'
import { RowArchive } from './store/row-archive.ts'
import { salvage } from './store/salvage.ts'
import { Store } from './store/store.ts'
import { StoreWatch } from './store-watch.ts'

/**
 * How long a shutdown waits for each of these steps: closing the inputs, stopping the background loops, and leaving a
 * shared database. Unfinished work resumes at the next start.
 */
const STOP_WAIT_MS = 3_000
/** How long the health route waits for the database. */
const HEALTH_WAIT_MS = 500

export interface GatewayOptions extends MemberOptions, SorterOptions {
  /** Path of the data folder, or the URL of a database shared between gateways. */
  readonly data: string
  /** Name of the PostgreSQL schema, if `data` is a database URL. */
  readonly schema?: string | undefined
  /** Whether to continue with what is intact if a log or a table of the data folder is damaged. */
  readonly salvage?: boolean | undefined
  /** Number of records in the backlog at which the inputs pause. */
  readonly backlogMax: number
  readonly http: HttpOptions
  /** Overrides `OUTCOME_WAIT_MS_MAX`. */
  readonly outcomeWaitMs?: number
  readonly folder?: FolderOptions | undefined
  /** MQTT input options. If `clientId` is omitted, the gateway chooses one (see `ClientId`). */
  readonly mqtt?: (Omit<MqttOptions, 'clientId'> & { readonly clientId?: string | undefined }) | undefined
}

export interface Gateway {
  readonly url: string
  /** Resolves if writing to the store has failed permanently. The gateway acknowledges nothing from then on. */
  readonly failed: Promise<EtalonError>
  stop(): Promise<void>
}

/**
 * Starts a gateway. This succeeds even if the replicas, the broker or the database are unreachable.
 * @throws EtalonError `gateway/other-network`, `gateway/store-failed`, `gateway/database-refused`, `release/newer`,
 * `api/port-in-use`, `api/bad-access-log`
 */
export async function startGateway(options: GatewayOptions, network: Network, logger: Logger): Promise<Gateway> {
  const certificate = options.http.tls && loggingCertificate(options.http.tls, logger)
  const trace = gatewayTrace(options.http.accessLog, options.http.trustedProxies, logger)
  const networkId = toHex(network.client.light.networkId)
  const { data, passMs = PASS_MS } = options
  const { organization, client } = network
  const folder = isDatabase(data) ? undefined : await openFolder(options, networkId, logger)
  const store = folder?.store ?? (await openDatabase(options, networkId, organization))
  const tokens = await tokensOf(options, store, logger)
  const app = createServer(tokens, certificate, trace, logger)
  const stopping = new AbortController()
  const { signal } = stopping
  // Lift the listener limit, because every request that waits for the leader listens to this signal.
  setMaxListeners(0, signal)
  const health = new Health(logger)
  void network.signerFailed?.then((error) => health.report('signer', error))
  const disk = folder === undefined ? { freeBytes: async () => Number.POSITIVE_INFINITY } : diskOf(data)
  const inbox = new Inbox(store, disk, options.backlogMax, { health, signal })
  const common = { store, inbox, health, totals: new Totals(), logger }
  const tickets: Tickets = new Map()
  const recoveries = new Recoveries(network, passMs)
  const spillFolder = folder === undefined ? tmpdir() : data
  const archive = new RowArchive(store, spillFolder)
  const hasDamagedLog = (): boolean => folder !== undefined && folder.keptLogs.paths.length > 0
  const events = eventsOf(common, tickets)
  const modules = { ...common, network, recoveries, archive, spillFolder, events, hasDamagedLog }
  const watch = new StoreWatch(modules, folder, options.salvage === true)
  const leadership: Leadership =
    folder === undefined ? new Member(options, modules, signal) : new Leader(options, modules, signal)
  const inputs: Input[] = []
  let mqtt: MqttInput | SharedSessions | undefined

  const registry = registryOf({ ...common, trace })
  const knows = (instrument: string): Promise<boolean> => isKnown(modules, instrument)
  deliveryRoutes(app, common, tickets, options.outcomeWaitMs)
  recordRoutes(app, new Proofs(store, client, recoveries), archive, knows)
  archiveRoutes(app, { archive, ask: leadership.ask, client, knows })
  findingRoutes(app, store)
  asideRoutes(app, common)
  app.get('/openapi.json', async () => openApiDocument())
  app.get('/metrics', async (_, reply) => {
    watch.report()
    return reply.type(registry.contentType).send(await registry.metrics())
  })
  app.get('/v1/health', async (_, reply) => {
    const document = await healthDocument(
      { ...common, watch },
      leadership.hasCaughtUp,
      options.mqtt && mqtt?.isSubscribed === true,
    )
    return reply.code(document.healthy ? 200 : 503).send(document)
  })

  let running: Promise<unknown> | undefined
  const briefly = (task: unknown): Promise<unknown> => Promise.race([task, sleep(STOP_WAIT_MS, 0, { ref: false })])
  const stop = async (): Promise<void> => {
    stopping.abort()
    await briefly(Promise.all(inputs.map((input) => input.close())))
    await briefly(running)
    for (const answer of tickets.values()) answer()
    if (leadership instanceof Member) await briefly(leadership.leave())
    await store.close()
    await app.close()
  }
  try {
    const url = await listen(app, options.http)
    if (options.folder !== undefined) inputs.push(await FolderInput.start(options.folder, common))
    if (options.mqtt !== undefined) {
      const { MqttInput } = await import('./inputs/mqtt.ts')
      const { clientId: given, ...settings } = options.mqtt
      const purpose = [networkId, organization, ...settings.topics.filters.toSorted()]
      const connect = (id?: string): MqttInput =>
        new MqttInput({ ...settings, clientId: new ClientId(id, folder, purpose) }, common)
      mqtt =
        folder === undefined
          ? new SharedSessions({ given, broker: settings.url, purpose, passMs }, common, connect)
          : connect(given)
      inputs.push(mqtt)
    }
    if (options.keepMs === 0) logger.warn({}, 'a --keep time of 0 means forever, so nothing is deleted')
    const tokenFiles = ROLES.flatMap((role) => tokens[role] ?? [])
    running = Promise.all([
      watch.run(passMs, signal),
      leadership.run(),
      new Sorter(options, modules).run(passMs, signal),
      watchTokenFiles(tokenFiles, common, signal, options.passMs),
    ])
    return { url, failed: store.engine.failed, stop }
  } catch (error) {
    await stop()
    throw error
  }
}

/** Opens a data folder, and completes any salvage before the gateway writes anything else. */
async function openFolder(options: GatewayOptions, network: string, logger: Logger): Promise<DataFolder> {
  const { data, mode } = options
  const folder = await openStore(data, network, { salvage: options.salvage === true, checkMs: START_CHECK_MS, logger })
  const { store, keptLogs } = folder
  try {
    if (!keptLogs.isSalvageDue) return folder
    const salvaged = await salvage(store, data, keptLogs.laterWrites(), mode)
    logger.warn({ ...salvaged }, 'salvaged the intact writes of a damaged log')
    keptLogs.endSalvage()
    return folder
  } catch (error) {
    await store.close()
    throw error
  }
}

/** Takes the open store, so that no token is written into a folder that the gateway refuses. Closes it on failure. */
async function tokensOf({ data, http }: GatewayOptions, store: Store, logger: Logger): Promise<Tokens> {
  try {
    return { reader: http.readerTokens, ...(http.tokens === 'own' ? ownTokens(data, logger) : http.tokens) }
  } catch (error) {
    await store.close()
    throw error
  }
}

async function openDatabase(
  { data: url, schema }: GatewayOptions,
  network: string,
  organization: string,
): Promise<Store> {
  const { PostgresEngine } = await import('./store/postgres/engine.ts')
  return new Store(await PostgresEngine.open({ url, schema }, { network, organization }))
}

/** @param isSubscribed `undefined` if the gateway has no MQTT input */
async function healthDocument(
  { store, inbox, health, totals, watch }: CommonModules & { readonly watch: StoreWatch },
  hasCaughtUp: boolean,
  isSubscribed: boolean | undefined,
) {
  // Read the counts again, because other gateways may have changed them. Ignore a failure, because the heartbeat
  // reports it.
  if (!health.problems.has('database')) {
    await Promise.race([store.currentCounts().catch(() => undefined), sleep(HEALTH_WAIT_MS, 0, { ref: false })])
  }
  watch.report()
  const full = await inbox.whyFull()
  const problems = {
    ...(hasCaughtUp ? {} : { network: 'the gateway is reading the instruments from the ledger' }),
    ...(isSubscribed === false ? { mqtt: 'the gateway is connecting to the broker' } : {}),
    ...(store.counts.migrated === null
      ? {}
      : { migration: 'the gateway is converting the folder of an earlier release' }),
    ...Object.fromEntries(health.problems),
    ...(full === undefined ? {} : { full }),
  }
  const { aside, instruments, findings } = store.counts
  const closing = totals.closing === undefined ? null : closingDocument(totals.closing)
  const waitingFiles = inbox.waitingFiles?.count ?? 0
  const counts = { backlog: store.backlog, waitingFiles, aside, instruments, findings, closing }
  return {
    healthy: Object.keys(problems).length === 0,
    problems,
    warnings: health.warnings,
    ...counts,
    ...roleOf({ store, health }),
  }
}
