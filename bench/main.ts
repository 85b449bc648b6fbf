import '../src/base/polyfill.js'
import { join } from 'node:path'
import { Command, InvalidArgumentError, Option } from 'commander'
import { FLEET_CURVES, FLEET_FORMATS, type FleetOrder } from '../src/apps/benchmark/fleet.js'
import { printJson, say, sayError } from '../src/cli/output.js'
import { STRATEGIES } from '../src/sim/adversary/strategies.js'
import type { ClusterBenchOptions } from './cluster.js'
import type { DiskOptions } from './disk.js'
import type { BackfillOptions } from './feed/backfill.js'
import { FLOODS } from './flood-names.js'
import type { GatewayBenchOptions } from './gateway.js'
import type { LedgerBenchOptions } from './ledger.js'
import type { LinksOptions } from './links/links.js'
import type { ContestOptions } from './peers/contest.js'
import { ROWS, type RowName } from './peers/rows.js'
import { restrictToCores } from './process-family.js'
import { BenchError } from './report/bench-error.js'
import type { BurstOptions } from './report/bursts.js'
import type { Scenario } from './report/scenarios.js'
import { LOADS, PAIRS, ROUNDS, readingsOf } from './steady/loads.js'
import type { SteadyOptions } from './steady/steady.js'

function number(min: number, max: number) {
  return (text: string): number => {
    const value = Number(text)
    if (!Number.isFinite(value) || value < min || value > max) {
      throw new InvalidArgumentError(`a number from ${min} to ${max}`)
    }
    return value
  }
}

function integer(min: number, max: number) {
  return (text: string): number => {
    if (!/^\d+$/.test(text)) throw new InvalidArgumentError(`an integer from ${min} to ${max}`)
    return number(min, max)(text)
  }
}

interface ClusterFlags extends Omit<ClusterBenchOptions, 'sync' | 'delayMs' | 'warmUpSecondsMax'> {
  readonly warmUp: number
  readonly delay: number
  readonly sync: 'on' | 'off'
  readonly killLeaderAt?: number
  readonly json?: boolean
}

interface DelaysFlags {
  readonly replicas: number
  readonly delay: number
  readonly transactions: number
  readonly every?: number
  readonly json?: boolean
}

const program = new Command('npm run bench --').exitOverride().showHelpAfterError()

program
  .command('cluster')
  .description('throughput, latency and CPU time of real replica processes')
  .addOption(
    new Option('--auth <mode>', 'how transactions are authenticated').choices(['signed', 'vouched']).default('signed'),
  )
  .addOption(
    new Option('--workload <name>', 'what clients do').choices(['append', 'order', 'refuel']).default('append'),
  )
  .option('--clients <n>', 'closed-loop clients', number(1, 50_000), 200)
  .option('--payload <bytes>', 'payload of a transaction', number(1, 4_096), 256)
  .option('--random-payload', 'payloads that cannot be compressed')
  .option('--replicas <n>', 'replica processes', number(1, 31), 4)
  .option('--seconds <s>', 'measured time', number(0.5, 86_400), 15)
  .option('--warm-up <s>', 'longest warm-up; it ends when the cost of a transaction is steady', number(0, 600), 30)
  .option('--delay <ms>', 'one-way delay between replicas', number(0, 1_000), 0)
  .option('--window <w>', 'open consensus instances', number(1, 64), 8)
  .addOption(new Option('--sync <mode>', 'off gives up durability').choices(['on', 'off']).default('on'))
  .option('--workers <n>', 'threads that verify signatures, per replica', number(0, 64))
  .option('--cores <n>', 'restrict the replicas to so many cores', number(1, 1_024))
  .option('--kill-leader-at <s>', 'kill -9 of the leader after this time; adds gapMs', number(0, 86_400))
  .addOption(
    new Option('--attack <strategy>', 'the leader of the first regency is Byzantine').choices([
      ...STRATEGIES,
      ...FLOODS,
      'none',
    ]),
  )
  .option('--checkout <folder>', 'run the replicas of another built checkout')
  .option('--json', 'the result as one line of JSON')
  .action(runCluster)

async function runCluster({
  warmUp,
  delay,
  sync,
  killLeaderAt,
  randomPayload = false,
  json,
  ...flags
}: ClusterFlags): Promise<void> {
  const { benchCluster } = await import('./cluster.js')
  const renamed = { warmUpSecondsMax: warmUp, delayMs: delay, killLeaderAtSeconds: killLeaderAt }
  const result = await benchCluster({ ...flags, ...renamed, randomPayload, sync: sync === 'on' }, say)
  if (json === true) printJson(result)
  else process.stdout.write(`${JSON.stringify(result, undefined, 2)}\n`)
  if (result.divergent > 0 || result.finalizedTransactions === 0) process.exitCode = 1
}

program
  .command('fleet')
  .description('signed readings of a fleet of meters, through real replica processes')
  .option('--meters <n>', 'meters that send their readings in turn', number(2, 50_000_000), 20_000)
  .addOption(new Option('--curve <name>', 'curve of their keys').choices(Object.keys(FLEET_CURVES)).default('p256'))
  .addOption(new Option('--format <name>', 'format of their records').choices(FLEET_FORMATS).default('ocmf'))
  .addOption(new Option('--auth <mode>', 'authentication').choices(['signed', 'vouched']).default('vouched'))
  .option('--clients <n>', 'closed-loop clients, at most half as many as meters', number(1, 50_000), 200)
  .option('--rate <n>', 'so many readings per second, in an open loop', number(0.1, 1e6))
  .option('--replicas <n>', 'replica processes', number(1, 31), 4)
  .option('--seconds <s>', 'measured time', number(0.5, 86_400), 15)
  .option('--warm-up <s>', 'longest warm-up', number(0, 600), 30)
  .option('--workers <n>', 'worker threads per replica', number(0, 64))
  .option('--cores <n>', 'restrict the replicas to so many cores', number(1, 1_024))
  .option('--keep <folder>', 'keep the network in this folder; a later run continues with its fleet')
  .option('--checkout <folder>', 'run the replicas of another built checkout')
  .option('--json', 'the result as one line of JSON')
  .action(async ({ meters, curve, format, ...flags }: FleetOrder & ClusterFlags) => {
    if (meters < 2 * flags.clients) throw new BenchError('--meters must be at least twice --clients')
    const fixed = { workload: 'fleet', payload: 0, delay: 0, window: 8, sync: 'on' } as const
    await runCluster({ ...flags, ...fixed, fleet: { meters, curve, format } })
  })

interface GatewayFlags
  extends GatewayBenchOptions,
    Partial<Record<'json' | 'month' | 'closing' | 'inbox' | 'failover', boolean>> {
  readonly gateways: number
  readonly minutes: number
  readonly rate: number
  readonly cores?: number
}

const NOT_FOR_ARCHIVES = ['postgres', 'workers', 'keep', 'inbox', 'failover']

program
  .command('gateway')
  .description('a fleet whose readings reach the ledger through Mosquitto and etalon gateway')
  .option('--meters <n>', 'meters', number(1, 10_000_000), 1_000)
  .option('--readings <n>', 'readings of each meter', number(1, 1_000), 1)
  .addOption(new Option('--batch', 'anchor in batches (default)').conflicts('single'))
  .option('--single', 'anchor each reading by a transaction of its own')
  .option('--wait <duration>', 'that option of the gateway')
  .option('--workers <n>', 'that option of the gateway', number(0, 64))
  .option('--postgres', 'keep the archive in PostgreSQL')
  .option('--gateways <n>', 'gateways that share it', number(1, 16), 1)
  .option('--cores <n>', 'restrict all processes to so many cores', number(1, 1_024))
  .option('--keep <folder>', 'keep the prepared fleet in this folder, for later runs of the same size')
  .option('--kill', 'kill -9 of the gateway, the broker and a replica in turn')
  .addOption(new Option('--inbox', 'instead: start with a filled directory and inbox').conflicts(['kill', 'single']))
  .addOption(
    new Option('--failover', 'instead: three gateways under load, while they and PostgreSQL fail').conflicts([
      'inbox',
      'kill',
      'keep',
      'gateways',
      'readings',
      'single',
    ]),
  )
  .option('--minutes <m>', 'duration of --failover', number(0, 600), 3)
  .option('--rate <n>', 'readings per second of --failover, in steps of 10', number(10, 5_000), 50)
  .addOption(
    new Option('--month', 'instead: write and verify series from an archive with a month of these meters').conflicts([
      'closing',
      ...NOT_FOR_ARCHIVES,
    ]),
  )
  .addOption(
    new Option(
      '--closing',
      'instead: one closing with a new record of each meter, while further records arrive',
    ).conflicts(NOT_FOR_ARCHIVES),
  )
  .option('--json', 'the result as one line of JSON')
  .action(async (flags: GatewayFlags) => {
    if (flags.gateways > 1 && flags.postgres !== true) throw new BenchError('--gateways needs --postgres')
    if (flags.cores !== undefined) restrictToCores(process.pid, flags.cores)
    const print = (result: object): void => {
      if (flags.json === true) printJson(result)
      else process.stdout.write(`${JSON.stringify(result, undefined, 2)}\n`)
    }
    if (flags.month === true || flags.closing === true) {
      const { benchMonth, benchClosing } = await import('./gateway/archive.js')
      return print(await (flags.month === true ? benchMonth : benchClosing)(flags.meters, say))
    }
    if (flags.failover === true) return print(await (await import('./gateway/failover.js')).tryFailover(flags, say))
    const fleet = `${flags.inbox === true ? 'inbox' : 'enrolled'}-${flags.meters}x${flags.readings}`
    const options = { ...flags, keep: flags.keep && join(flags.keep, fleet) }
    if (flags.inbox === true) return print(await (await import('./gateway/inbox.js')).benchInbox(options, say))
    const { benchGateway, isExact } = await import('./gateway.js')
    const result = await benchGateway(options, say)
    print(result)
    if (!isExact(result)) process.exitCode = 1
  })

program
  .command('bills')
  .description('CPU time and memory of etalon meter bills, for monthly bills of meters that sign once a day')
  .option('--bills <n>', 'rows of the table', number(1, 1_000_000), 10_000)
  .option('--meters <n>', 'meters, which the rows name in turn', number(2, 1_000_000), 1_000)
  .action(async ({ meters, bills }: Readonly<Record<'meters' | 'bills', number>>) => {
    printJson(await (await import('./gateway/bills.js')).benchBills(meters, bills, say))
  })

program
  .command('feed')
  .description('speed and memory of etalon feed, while it copies the readings of a kept fleet into PostgreSQL')
  .requiredOption('--keep <folder>', 'folder of `fleet --keep`')
  .option('--replicas <n>', 'as in that run', number(1, 31), 4)
  .option('--from <height>', 'first block', number(1, 1e12), 1)
  .option('--readings <n>', 'end after so many readings', number(1, 1e12), 1e12)
  .action(async (flags: BackfillOptions) => {
    const { benchBackfill } = await import('./feed/backfill.js')
    printJson(await benchBackfill(flags, say))
  })

program
  .command('timestamp')
  .description('requests, disk space, CPU time and memory of etalon timestamp, with synthetic blocks')
  .option('--days <n>', 'days of the first run, and days that follow it', number(1, 1_000), 1)
  .option('--blocks <n>', 'blocks of a day', number(1, 1e7), 86_400)
  .action(async ({ days, blocks }: Readonly<Record<'days' | 'blocks', number>>) => {
    const { benchTimestamp } = await import('./timestamp/days.js')
    printJson(await benchTimestamp(days, blocks, say))
  })

program
  .command('disk')
  .description('growth of the ledger with anchored readings')
  .option('--readings <n>', 'readings to anchor', number(1, 100_000_000), 5_000)
  .option('--meters <n>', 'meters that submit at the same time', number(1, 1_000), 100)
  .addOption(new Option('--format <name>', 'format of the records').choices(['etalon-1', 'ocmf']).default('etalon-1'))
  .action(async (flags: DiskOptions) => {
    const { benchDisk } = await import('./disk.js')
    printJson(await benchDisk(flags))
  })

program
  .command('code')
  .description('CPU time of deployed code, waits beside a member that burns fuel, and memory of many contracts')
  .option('--seconds <s>', 'measured time of each part', number(1, 600), 20)
  .action(async (flags: { readonly seconds: number }) => {
    const { benchCode } = await import('./code.js')
    printJson(await benchCode(flags))
  })

program
  .command('programs')
  .description('latency and throughput of attested measurements, also beside a member with hostile programs')
  .option('--seconds <s>', 'measured time of each part', number(1, 600), 20)
  .action(async (flags: { readonly seconds: number }) => {
    const { benchPrograms } = await import('./programs/main.js')
    printJson(await benchPrograms(flags))
  })

program
  .command('nans')
  .description('time of a Monte Carlo program with canonical NaNs, against the same program without a profile')
  .option('--rounds <n>', 'pairs of runs', number(1, 100), 15)
  .action(async (flags: { readonly rounds: number }) => {
    const { benchNaNs } = await import('./programs/nans.js')
    printJson(benchNaNs(flags))
  })

program
  .command('observers')
  .description('lag of an observer, and what honest and greedy observers cost the voters')
  .option('--seconds <s>', 'measured time of each part', number(1, 600), 20)
  .action(async ({ seconds }: { readonly seconds: number }) => {
    printJson(await (await import('./observers/main.js')).benchObservers(seconds, say))
  })

program
  .command('backfill')
  .description("speed of a backfill, and the serving voter's latency during it")
  .option('--seconds <s>', 'time for which the history is written', number(15, 3_600), 20)
  .option('--pairs <n>', 'runs with and without a backfill', number(1, 20), 3)
  .action(async ({ seconds, pairs }: Readonly<Record<'seconds' | 'pairs', number>>) => {
    printJson(await (await import('./backfill.js')).benchBackfill(seconds, pairs, say))
  })

program
  .command('embedded')
  .description('latency of fresh reads against writes, on an embedded node and on a client')
  .option('--rounds <n>', 'writes, each followed by reads', number(10, 100_000), 500)
  .option('--against <version>', 'instead: CPU time of ordinary calls and queries, against a commit or checkout')
  .option('--pairs <n>', 'concurrent runs of both versions', number(1, 20), 5)
  .action(async ({ rounds, against, pairs }: Readonly<Record<'rounds' | 'pairs', number> & { against?: string }>) => {
    if (against !== undefined)
      return printJson(await (await import('./embedded/calls.js')).benchCalls(against, pairs, say))
    const { inOneProcess, inSeparateProcesses } = await import('./embedded/reads.js')
    const separate = await inSeparateProcesses(rounds)
    printJson({ node: process.versions.node, rounds, ...separate, oneProcess: await inOneProcess(rounds) })
  })

program
  .command('statement')
  .description('time and memory of etalon fuel survey, on an invented statement')
  .option('--rows <n>', 'refuels', number(1_000, 3_000_000), 1_000_000)
  .option('--columns <n>', 'columns of the file; WEX exports 77', number(10, 200), 10)
  .action(async ({ rows, columns }: Readonly<Record<'rows' | 'columns', number>>) => {
    printJson(await (await import('./surveys.js')).benchStatement(rows, columns))
  })

program
  .command('region')
  .description('CPU time of a replica for listing stations, for reports of fleets on all of them, and for a ranking')
  .option('--stations <n>', 'listed stations', number(16, 100_000), 8_000)
  .option('--fleets <n>', 'fleets', number(1, 100), 20)
  .action(async ({ stations, fleets }: Readonly<Record<'stations' | 'fleets', number>>) => {
    printJson(await (await import('./surveys.js')).benchRegion(stations, fleets, say))
  })

program
  .command('import <version>')
  .description('CPU time to import the library, against another version (a commit or the folder of a checkout)')
  .option('--pairs <n>', 'pairs of runs', number(1, 100), 9)
  .action(async (version: string, { pairs }: { readonly pairs: number }) => {
    const { benchImport } = await import('./import-time.js')
    process.stdout.write(`${JSON.stringify(await benchImport(version, pairs, say), undefined, 2)}\n`)
  })

program
  .command('delays')
  .description('time to finality in one-way delays, in the simulator')
  .option('--replicas <n>', 'replicas', number(4, 31), 4)
  .option('--delay <ms>', 'one-way delay between replicas', number(1, 1_000), 50)
  .option('--transactions <n>', 'transactions, from clients of all replicas in turn', number(4, 100_000), 200)
  .option(
    '--every <ms>',
    'average interval of submissions; by default, each waits for the one before',
    number(1, 60_000),
  )
  .option('--json', 'the result as one line of JSON')
  .action(async ({ replicas, delay, transactions, every, json }: DelaysFlags) => {
    const { benchDelays } = await import('./delays.js')
    const result = await benchDelays({ replicas, delayMs: delay, transactions, everyMs: every })
    if (json === true) printJson(result)
    else process.stdout.write(`${JSON.stringify(result, undefined, 2)}\n`)
  })

/** A run of `compare` or `report`. */
interface SeriesFlags {
  readonly rounds: number
  readonly seconds: number
  readonly warmUp: number
  readonly json?: boolean
}

const rounds = new Option('--rounds <n>', 'runs of each version').argParser(number(1, 100))
const measured = new Option('--seconds <s>', 'measured time of a run').argParser(number(0.5, 600))
const warmUp = new Option('--warm-up <s>', 'longest warm-up of a run').argParser(number(0, 600)).default(30)
const workload = new Option('--workload <name>', 'instead of log entries').choices(['order', 'refuel'])
const meters = new Option('--meters <n>', 'instead: readings of so many meters').argParser(number(2, 50_000_000))

interface WorkloadFlags {
  readonly workload?: 'order' | 'refuel'
  readonly meters?: number
}

function workloadOf({ workload, meters }: WorkloadFlags): Pick<Scenario, 'workload'> {
  const chosen = meters ?? workload
  return chosen === undefined ? {} : { workload: chosen }
}

program
  .command('compare <version>')
  .description('this version against another one (a commit or the folder of a checkout), in alternating runs')
  .addOption(new Option('--auth <mode>', 'authentication').choices(['signed', 'vouched']).default('vouched'))
  .option('--clients <n>', 'closed-loop clients', number(1, 50_000), 200)
  .option('--replicas <n>', 'replica processes', number(1, 31), 4)
  .option('--delay <ms>', 'one-way delay between replicas', number(0, 1_000), 0)
  .addOption(workload)
  .addOption(meters)
  .addOption(rounds.default(3))
  .addOption(measured.default(10))
  .addOption(warmUp)
  .option('--own-clients', "run each version's own clients, to compare them too; only for log entries and refuels")
  .option('--json', 'the result as one line of JSON')
  .action(
    async (
      version: string,
      flags: { readonly ownClients?: boolean } & SeriesFlags &
        WorkloadFlags &
        Pick<ClusterFlags, 'auth' | 'clients' | 'replicas' | 'delay'>,
    ) => {
      const { compareWith } = await import('./report/compare.js')
      const { comparedFigures, comparison } = await import('./report/table.js')
      const { auth, clients, replicas, delay, seconds } = flags
      const scenario = { name: `${clients} clients`, auth, clients, replicas, delayMs: delay, ...workloadOf(flags) }
      const options = {
        rounds: flags.rounds,
        seconds,
        warmUpSeconds: flags.warmUp,
        withItsClients: flags.ownClients === true,
      }
      const [before, after] = await compareWith(version, scenario, options, say)
      if (flags.json === true)
        printJson({ versions: [before.checkout, after.checkout], scenario, options, ...comparedFigures(before, after) })
      else process.stdout.write(`${comparison(before, after)}\n`)
    },
  )

interface SteadyFlags extends SteadyOptions, Pick<WorkloadFlags, 'meters'> {
  readonly load: keyof typeof LOADS
  readonly json?: boolean
}

program
  .command('bursts <version>')
  .description('throughput and CPU time against another version, in alternating bursts on two warm networks')
  .option('--clients <list>', 'closed-loop clients', (list) => list.split(',').map(integer(1, 50_000)), [1, 1_000])
  .option('--websocket', "connect this checkout's replicas by WebSocket")
  .option('--pairs <n>', 'pairs of bursts for each load', integer(1, 1_000), 16)
  .option('--seconds <s>', 'measured time of a burst', number(0.5, 60), 2)
  .option('--warm-up <s>', 'longest warm-up of each network', number(0, 600), 120)
  .option('--json', 'the result as one line of JSON')
  .action(async (version: string, { json, ...options }: BurstOptions & { readonly json?: boolean }) => {
    const { compareInBursts } = await import('./report/bursts.js')
    const result = await compareInBursts(version, options, say)
    if (json === true) printJson(result)
  })

program
  .command('steady [version]')
  .description(
    'CPU time of one replica for a fixed stream of work, against another version; by default, against itself',
  )
  .addOption(new Option('--load <name>', 'what the blocks hold').choices(Object.keys(LOADS)).default('log'))
  .addOption(
    new Option('--meters <n>', 'instead: readings of so many meters')
      .argParser(number(200, 50_000_000))
      .conflicts('load'),
  )
  .option('--rounds <n>', 'measured rounds, each with about 0.2 s of work', number(1, 10_000), ROUNDS)
  .option('--pairs <n>', 'pairs of runs', number(1, 100), PAIRS)
  .option('--keep <folder>', 'keep the recorded stream in this folder, for later runs')
  .option('--profile <folder>', 'write a CPU profile of each version there; this distorts the figures')
  .option('--json', 'the result as one line of JSON')
  .action(async (version: string | undefined, flags: SteadyFlags) => {
    const { steadyAgainst, steadyText } = await import('./steady/steady.js')
    const load = flags.meters === undefined ? LOADS[flags.load] : readingsOf(flags.meters)
    const result = await steadyAgainst(version, load, flags, say)
    if (flags.json === true) printJson(result)
    else process.stdout.write(`${steadyText(result)}\n`)
  })

program
  .command('check [version]')
  .description(
    'fails if a replica of this version needs over 1.5 % more CPU time than another; by default, that of the newest report, and the last release',
  )
  .action(async (version: string | undefined) => {
    const { checkAgainst } = await import('./report/check.js')
    await checkAgainst(version, say)
  })

program
  .command('report')
  .description('all scenarios, as a page with tables and plots')
  .option('--out <folder>', 'where to write the report', 'bench/results')
  .option('--against <version>', 'measure another version in turn: a commit or the folder of a checkout')
  .option('--only <text>', 'only scenarios whose name or command contains the text')
  .option('--long', 'also the runs for memory and for a million meters, which take hours')
  .option('--no-peers', 'leave out other systems')
  .addOption(rounds.default(1))
  .addOption(measured.default(10))
  .option(
    '--warm-up <s>',
    'longest warm-up of a run; a row whose cost is not steady by then is marked',
    number(0, 600),
    120,
  )
  .action(async (flags: SeriesFlags & { out: string; against?: string; only?: string; readonly peers: boolean }) => {
    const { writeReport } = await import('./report/report.js')
    const page = await writeReport({ ...flags, warmUpSeconds: flags.warmUp }, say)
    process.stdout.write(`${page}\n`)
  })

program
  .command('profile [version]')
  .description('where the leader, a follower and the clients spend their CPU time, in this version or another one')
  .addOption(new Option('--auth <mode>', 'authentication').choices(['signed', 'vouched']).default('vouched'))
  .option('--clients <n>', 'closed-loop clients', number(1, 50_000), 200)
  .addOption(workload)
  .addOption(meters)
  .addOption(measured.default(10))
  .addOption(warmUp)
  .action(
    async (
      version: string | undefined,
      flags: WorkloadFlags & Pick<ClusterFlags, 'auth' | 'clients' | 'seconds' | 'warmUp'>,
    ) => {
      const { benchProfile } = await import('./profile/profile.js')
      const { auth, clients, seconds } = flags
      const scenario = {
        name: `${auth} clients: ${clients}`,
        auth,
        clients,
        replicas: 4,
        delayMs: 0,
        ...workloadOf(flags),
      }
      process.stdout.write(`${await benchProfile(version, scenario, { seconds, warmUpSeconds: flags.warmUp }, say)}\n`)
    },
  )

program
  .command('links')
  .description('real replicas that saturate shaped uplinks, in their own network namespaces')
  .option('--replicas <n>', 'replica processes', integer(2, 31), 4)
  .option('--mbit <n>', 'speed of each uplink, in Mbit/s', number(0.1, 10_000), 10)
  .option('--callers <n>', 'closed-loop callers at each replica', integer(1, 10_000), 500)
  .option('--payload <bytes>', 'payload of a log entry', integer(1, 4_096), 4_000)
  .option('--seconds <s>', 'measured time', number(1, 3_600), 30)
  .option('--warm-up <s>', 'time under the same load before that', number(0, 600), 10)
  .option('--repeat <n>', 'runs, each on a new network', integer(1, 100), 1)
  .addOption(
    new Option('--congestion <name>', 'TCP congestion control').choices(['bbr', 'cubic', 'reno']).default('bbr'),
  )
  .option('--greedy', 'a bulk TCP flow competes on each uplink', false)
  .option('--other <version>', 'run the replicas of an older commit, or of the folder of a checkout')
  .option('--other-replicas <list>', 'only these run that version, such as 0,2', (list) =>
    list.split(',').map(integer(0, 30)),
  )
  .option('--out <file>', 'where to save the result', 'bench-results/links.json')
  .option('--logs <folder>', "save the replicas' logs, and their status and metrics halfway through")
  .option('--json', 'the result as one line of JSON')
  .action(async ({ json, ...options }: LinksOptions & { readonly json?: boolean }) => {
    const { benchLinks } = await import('./links/links.js')
    const result = await benchLinks(options, say)
    if (json === true) printJson(result)
    if ('failures' in result && result.failures.length > 0) process.exitCode = 1
  })

program
  .command('ledger')
  .description('CPU time, writes, disk space, and time to open and to scrub a large ledger, without a network')
  .option('--blocks <n>', 'blocks to write', number(1, 1e9), 10_000)
  .option('--transactions <n>', 'transactions in a block', number(0, 4_096), 200)
  .option('--keys <n>', 'new state keys in a block', number(0, 100_000), 0)
  .option('--retain <n>', 'prune all blocks but the newest ones', number(1, 1e9))
  .action(async (flags: LedgerBenchOptions) => {
    const { benchLedger } = await import('./ledger.js')
    printJson(await benchLedger(flags))
  })

function rowNames(list: string): readonly RowName[] {
  const names = list.split(',')
  if (!names.every((name) => Object.hasOwn(ROWS, name))) throw new InvalidArgumentError(`any of ${Object.keys(ROWS)}`)
  return names as RowName[]
}

program
  .command('peers')
  .description('other systems under the same load: etcd and CometBFT if installed, and SmartBFT if Go is')
  .addOption(
    new Option('--only <part>', 'only SmartBFT, or only the installed systems').choices(['smartbft', 'installed']),
  )
  .option('--seconds <s>', 'measured time of a run', number(0.5, 600), 10)
  .option('--rows <list>', 'loads for SmartBFT', rowNames, Object.keys(ROWS) as RowName[])
  .option('--pairs <n>', 'alternating runs of etalon and SmartBFT for each row', integer(1, 100), 3)
  .option('--warm-up <s>', "etalon's warm-up in those runs", number(0, 600), 12)
  .option('--out <folder>', 'where to save their results and chart', 'bench-results/peers')
  .option('--json', 'the result as one line of JSON')
  .action(async ({ only, json, ...options }: ContestOptions & { readonly only?: string; readonly json?: boolean }) => {
    const { measurePeers } = await import('./peers/measure.js')
    const { contestSmartBft } = await import('./peers/contest.js')
    const peers = only === 'smartbft' ? [] : await measurePeers(options.seconds, say)
    const smartbft = only === 'installed' ? undefined : await contestSmartBft(options, say)
    if (json === true) printJson({ peers, smartbft })
    else if (only !== 'smartbft') process.stdout.write(`${JSON.stringify(peers, undefined, 2)}\n`)
  })

program
  .command('certificate')
  .description('time of `etalon verify` for a signed calibration certificate, against xmlsec1')
  .option('--megabytes <n>', 'size of the largest certificate', number(0.01, 8), 4)
  .addOption(new Option('--rounds <n>', 'runs of each program').argParser(number(1, 100)).default(9))
  .option('--json', 'the result as one line of JSON')
  .action(async (flags: Pick<SeriesFlags, 'rounds' | 'json'> & { readonly megabytes: number }) => {
    const { benchCertificate } = await import('./certificate.js')
    const result = benchCertificate(flags.megabytes, flags.rounds)
    if (flags.json === true) printJson(result)
    else process.stdout.write(`${JSON.stringify(result, undefined, 2)}\n`)
  })

program
  .command('micro')
  .description('CPU time of the building blocks')
  .option('--quick', 'one short round: shows that everything runs, not how fast')
  .option('--json', 'the result as one line of JSON')
  .action(async (flags: { readonly quick?: boolean; readonly json?: boolean }) => {
    const { benchMicro } = await import('./micro.js')
    const micros = await benchMicro(flags.quick === true, say)
    if (flags.json === true) printJson({ micros, quick: flags.quick === true, node: process.versions.node })
  })

try {
  await program.parseAsync()
} catch (error) {
  const { exitCode } = error as { exitCode?: number }
  if (error instanceof BenchError) say(error.message)
  else if (exitCode === undefined) sayError(error)
  process.exitCode = exitCode === undefined ? 1 : exitCode === 0 ? 0 : 2
}
