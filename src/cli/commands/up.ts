import { existsSync, openSync, realpathSync, rmSync } from 'node:fs'
import { join, sep } from 'node:path'
import type { CodeFile } from '../../apps/code/index.ts'
import { isBuiltFile, readBuiltFile } from '../../apps/code/index.ts'
import {
  DEMO_CLUB,
  DEMO_REGION,
  DEMO_STATEMENT,
  DemoWorld,
  HOUSEHOLD_OPERATOR,
  SERIES_FILE,
  SESSION_FILE,
  SMART_METER_FILE,
  startDemoGateway,
  surveyScene,
} from '../../apps/demo/index.ts'
import { compare, finalizedHeight, SETTLE_MS } from '../../apps/operations/index.ts'
import { OBSERVERS_MAX } from '../../contracts/governance/model.ts'
import { type ClusterReplica, claimPorts, earlierObservers, LocalCluster } from '../../node/cluster/index.ts'
import { createPrivateFolder } from '../../platform/private-files.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { sleep } from '../../platform/timers.ts'
import { refuseFormat2 } from '../../protocol/codec/format-2.ts'
import { collect, command, MODULE, type OptionsOf } from '../command.ts'
import { logIn, reportFaults } from '../contract-faults.ts'
import { readGenesisFile } from '../files/genesis-file.ts'
import { failUnless, printJson, readDuration, readInteger, say, usage, wholeNumber } from '../output.ts'
import { onceStopped } from '../signals.ts'
import { deployOn, foundingContracts, resumedContracts } from '../up-contracts.ts'

/** Largest value of `--replicas`. */
const REPLICAS_MAX = 31
/**
 * Minimum number of organizations. The demo needs this many to fill all its roles, even if only some of them run a
 * replica.
 */
const ORGANIZATIONS_MIN = 4
/** Highest TCP port. */
const PORT_MAX = 65_535
const REPORT_MS = 5_000
/**
 * Default API port of the first replica. Without `--port`, it is used whenever this port and the following ones are
 * free, so that the documentation's examples work as written.
 */
const PORT_DEFAULT = 8_001

const declared = command('up')
  .option('--replicas <n>', 'number of organizations', '4')
  .option('--observers <n>', 'number of replicas that verify and never vote (default: as in earlier runs, or 0)')
  .option('--data <dir>', "folder for the network's files and data", '.etalon/up')
  .option('--port <port>', 'first API port (default: 8001 if free, otherwise random ports)')
  .option('--for <duration>', 'stop after this time, e.g. 20s')
  .option('--fresh', 'delete data from earlier runs and start over')
  .option('--no-demo', 'skip the gateway and the demo transactions')
  .option(MODULE[0], 'JavaScript module with custom contracts, or a code file to deploy; may be repeated', collect)

type UpOptions = OptionsOf<typeof declared>

/** Runs a network on this machine, one process per replica, until Ctrl-C or for a given time. */
export const up = declared.action(async (options) => {
  const replicas = readInteger('--replicas', options.replicas, 1, REPLICAS_MAX)
  const organizations = Math.max(replicas, ORGANIZATIONS_MIN)
  const observers =
    wholeNumber('--observers', options.observers, 0, OBSERVERS_MAX) ??
    (options.fresh === true ? 0 : earlierObservers(options.data))
  const port =
    wholeNumber('--port', options.port, 1, PORT_MAX - REPLICAS_MAX - observers) ??
    ((await claimPorts(PORT_DEFAULT, organizations + observers)) ? PORT_DEFAULT : undefined)
  const forMs = options.for === undefined ? undefined : readDuration(options.for)
  const built = (options.module ?? []).filter(isBuiltFile).map((path) => readBuiltFile(path, 'contract'))
  const trusted = (options.module ?? []).filter((path) => !isBuiltFile(path))
  const modules = trusted.length === 0 ? undefined : trusted
  const contracts = await prepareFolder(options, modules)
  if (port === undefined)
    say(`port ${PORT_DEFAULT} or one of the next ${organizations + observers - 1} is in use; using random ports`)
  const cluster = await LocalCluster.prepare({
    folder: options.data,
    replicas,
    organizations,
    observers,
    listsOnlyStarted: true,
    logTo: openSync(logIn(options.data), 'a'),
    ...(port === undefined ? {} : { apiPort: port }),
    ...(modules === undefined ? {} : { modules }),
    ...(contracts.length === 0 ? {} : { config: { checkContracts: true } }),
  })
  const ended = endOf(forMs)
  const stopReporting = reportFaults(options.data)
  cluster.onExit = (replica, cause) => reportExit(cluster, replica, cause)
  try {
    return await run(cluster, options, contracts, built, ended)
  } finally {
    cluster.onExit = undefined
    await cluster.stop()
    await stopReporting()
  }
})

/**
 * Prepares the data folder, and returns a line for each custom contract. An invalid module leaves the folder untouched.
 */
async function prepareFolder(
  { data, fresh, module: given }: UpOptions,
  modules?: readonly string[],
): Promise<readonly string[]> {
  const genesis = join(data, 'genesis.json')
  const hasNetwork = existsSync(genesis)
  if (hasNetwork && fresh !== true) {
    refuseFormat2(readGenesisFile(genesis))
    return resumedContracts(data, modules)
  }
  const contracts = await foundingContracts(modules ?? [])
  if (hasNetwork) {
    const lost = given?.find((path) => realpathSync(path).startsWith(realpathSync(data) + sep))
    if (lost !== undefined) throw usage(`--fresh would remove ${lost}`, 'Keep the module outside the --data folder.')
    rmSync(data, { recursive: true })
  }
  createPrivateFolder(data)
  return contracts
}

async function run(
  cluster: LocalCluster,
  options: UpOptions,
  contracts: readonly string[],
  built: readonly CodeFile<'contract'>[],
  ended: Promise<void>,
): Promise<void> {
  say(`starting ${cluster.genesis.replicas.length} replicas of network ${cluster.genesis.network}`)
  const started = await cluster.start()
  const restarted = Math.max(...started.map(({ finalizedAtStart }) => finalizedAtStart))
  const deployed = await deployOn(cluster, built)
  const observers = await cluster.startObservers()
  const gateway = options.demo
    ? await startDemoGateway(cluster, started[0]?.url.endsWith(`:${PORT_DEFAULT}`) === true)
    : undefined
  welcome(cluster, started, options, gateway?.url)
  for (const line of [...contracts, ...deployed]) say(`  contract   ${line}`)
  if (restarted > 0) say(`resumed at height ${restarted}`)
  if (restarted > 0 && contracts.length > 0) say('keeping the state from earlier runs; use --fresh to start over')
  const demo = options.demo ? new DemoWorld(cluster, say, [surveyScene]) : undefined
  demo?.start(gateway?.url)
  const receiptPath = join(options.data, 'last-receipt.json')
  const report = setInterval(() => {
    writeReceipt(receiptPath, demo)
    void reportHeights([...started, ...observers], demo)
  }, REPORT_MS)
  await ended
  clearInterval(report)
  await demo?.stop()
  await gateway?.stop()
  const running = everyReplica(cluster).map(({ url, organization }) => ({ url, token: cluster.token(organization) }))
  const { finalizedHeight, divergent } = await compare(running, SETTLE_MS, say)
  writeReceipt(receiptPath, demo)
  const result = {
    replicas: started.length,
    observers: observers.map(({ id, organization, url }) => ({ replica: id, organization, url })),
    finalizedHeight,
    transactions: demo?.transactions ?? 0,
    divergent,
    restarted,
    dashboard: started[0]?.url ?? null,
    gateway: gateway?.url ?? null,
  }
  const ofDemo = demo === undefined ? '' : `, ${result.transactions} demo transactions in this run`
  say(`final height ${finalizedHeight}${ofDemo}, ${divergent} divergent replicas`)
  if (options.json === true) printJson(result)
  failUnless(divergent === 0 && finalizedHeight >= restarted)
}

const everyReplica = (cluster: LocalCluster): readonly ClusterReplica[] => [
  ...cluster.running(),
  ...cluster.runningObservers(),
]

/** Saves the demo's latest receipt. The file is replaced atomically, because it may be read at any time. */
function writeReceipt(path: string, demo: DemoWorld | undefined): void {
  if (demo?.lastReceipt === undefined) return
  replaceFile(path, demo.lastReceipt.file)
}

function welcome(
  cluster: LocalCluster,
  started: readonly ClusterReplica[],
  options: UpOptions,
  gateway: string | undefined,
): void {
  const names = new Map(cluster.genesis.organizations.map(({ id, name }) => [id, name]))
  for (const { id, organization, url } of started) {
    say(`  replica ${id}  ${organization.padEnd(10)} ${(names.get(organization) ?? '').padEnd(34)} ${url}`)
  }
  for (const { id, organization, url } of cluster.runningObservers()) {
    say(`  observer   ${organization.padEnd(10)} ${`replica ${id}`.padEnd(34)} ${url}`)
  }
  say(`  dashboard  ${started[0]?.url}`)
  say(`  genesis    ${join(options.data, 'genesis.json')}`)
  say(`  keys       ${join(options.data, '<organization>', '*.json')}, tokens in client.token`)
  say(`  logs       ${logIn(options.data)}`)
  if (options.demo) say(`  receipt    ${join(options.data, 'last-receipt.json')}, updated every few seconds`)
  if (options.demo) {
    const statement = join(options.data, 'maker', DEMO_STATEMENT)
    say(`  survey     ${statement}, a fleet's fuel card statement; see \`etalon fuel ranking ${DEMO_REGION}\``)
    say(`  club       ${join(options.data, DEMO_CLUB)}, private drivers' fuel logs; see \`etalon fuel pool --help\``)
  }
  if (gateway !== undefined) {
    say(`  gateway    ${gateway}, run by ${HOUSEHOLD_OPERATOR}, with a charging station and three households`)
    say(`  session    ${join(options.data, SESSION_FILE)}, a driver's charging session, ready in a few seconds`)
    say(`  series     ${join(options.data, SERIES_FILE)}, a household's readings for the last week`)
    say(`  export     ${join(options.data, SMART_METER_FILE)}, a day from another household's smart meter gateway`)
  }
}

/** Resolves when the time is over or the process is asked to stop. */
function endOf(forMs: number | undefined): Promise<void> {
  if (forMs === undefined) return new Promise((resolve) => void onceStopped(resolve))
  const stop = new AbortController()
  onceStopped(() => stop.abort())
  return sleep(forMs, stop.signal)
}

function reportExit(cluster: LocalCluster, { id, organization }: ClusterReplica, cause: string): void {
  const role = cluster.observers.some((observer) => observer.id === id) ? 'observer' : 'replica'
  say(`${role} ${id} of ${organization} exited with ${cause}; see ${logIn(cluster.folder)}`)
  say(`to bring it back, run \`etalon start ${cluster.configFile(id)}\` in another terminal`)
  say('Ctrl-C here does not stop that process, so stop it yourself before you run `etalon up` again')
}

async function reportHeights(replicas: readonly ClusterReplica[], demo: DemoWorld | undefined): Promise<void> {
  const heights = await Promise.all(replicas.map(({ url }) => finalizedHeight(url)))
  const shown = heights.map((height) => height ?? 'down').join(' ')
  say(`finalized heights ${shown}${demo === undefined ? '' : `, ${demo.transactions} transactions proven`}`)
}
