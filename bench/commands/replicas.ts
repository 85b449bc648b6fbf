import { type Command, InvalidArgumentError, Option } from 'commander'
import { FLEET_CURVES, FLEET_FORMATS, type FleetOrder } from '../../src/apps/benchmark/fleet.ts'
import { CONTENTS } from '../../src/base/payloads.ts'
import { printJson, say } from '../../src/cli/output.ts'
import { STRATEGIES } from '../../src/sim/adversary/strategies.ts'
import type { ClusterBenchOptions } from '../cluster.ts'
import type { DiskOptions } from '../disk.ts'
import { FLOODS } from '../flood-names.ts'
import type { LedgerBenchOptions } from '../ledger.ts'
import type { LinksOptions } from '../links/links.ts'
import type { ContestOptions } from '../peers/contest.ts'
import { ROWS, type RowName } from '../peers/rows.ts'
import { BenchError } from '../report/bench-error.ts'

import { integer, number } from './arguments.ts'

export interface ClusterFlags extends Omit<ClusterBenchOptions, 'sync' | 'delayMs' | 'warmUpSecondsMax'> {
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

async function runCluster({ warmUp, delay, sync, killLeaderAt, json, ...flags }: ClusterFlags): Promise<void> {
  const { benchCluster } = await import('../cluster.ts')
  const renamed = { warmUpSecondsMax: warmUp, delayMs: delay, killLeaderAtSeconds: killLeaderAt }
  const result = await benchCluster({ ...flags, ...renamed, sync: sync === 'on' }, say)
  if (json === true) printJson(result)
  else process.stdout.write(`${JSON.stringify(result, undefined, 2)}\n`)
  if (result.divergent > 0 || result.finalizedTransactions === 0) process.exitCode = 1
}

function rowNames(list: string): readonly RowName[] {
  const names = list.split(',')
  if (!names.every((name) => Object.hasOwn(ROWS, name))) throw new InvalidArgumentError(`any of ${Object.keys(ROWS)}`)
  return names as RowName[]
}

/** Adds the benchmarks of replicas and their parts. */
export function addReplicaCommands(program: Command): void {
  program
    .command('cluster')
    .description('throughput, latency and CPU time of real replica processes')
    .addOption(
      new Option('--auth <mode>', 'how transactions are authenticated')
        .choices(['signed', 'vouched'])
        .default('signed'),
    )
    .addOption(
      new Option('--workload <name>', 'what clients do').choices(['append', 'order', 'refuel']).default('append'),
    )
    .option('--clients <n>', 'closed-loop clients', number(1, 50_000), 200)
    .option('--payload <bytes>', 'random base64 in a transaction', number(1, 4_096), 256)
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

  program
    .command('disk')
    .description('growth of the ledger with anchored readings')
    .option('--readings <n>', 'readings to anchor', number(1, 100_000_000), 5_000)
    .option('--meters <n>', 'meters that submit at the same time', number(1, 1_000), 100)
    .addOption(new Option('--format <name>', 'format of the records').choices(['etalon-1', 'ocmf']).default('etalon-1'))
    .action(async (flags: DiskOptions) => {
      const { benchDisk } = await import('../disk.ts')
      printJson(await benchDisk(flags))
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
      const { benchDelays } = await import('../delays.ts')
      const result = await benchDelays({ replicas, delayMs: delay, transactions, everyMs: every })
      if (json === true) printJson(result)
      else process.stdout.write(`${JSON.stringify(result, undefined, 2)}\n`)
    })

  program
    .command('links')
    .description('real replicas that saturate shaped uplinks, in their own network namespaces')
    .option('--replicas <n>', 'replica processes', integer(2, 31), 4)
    .option('--mbit <n>', 'speed of each uplink, in Mbit/s', number(0.1, 10_000), 10)
    .option('--callers <n>', 'closed-loop callers at each sender', integer(1, 10_000), 500)
    .option('--one-sender', 'only replica 0 has callers', false)
    .addOption(
      new Option('--content <name>', 'random base64, or invented OCMF records').choices(CONTENTS).default('random'),
    )
    .option('--payload <bytes>', 'size of a random log entry', integer(1, 4_096), 4_000)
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
      const { benchLinks } = await import('../links/links.ts')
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
      const { benchLedger } = await import('../ledger.ts')
      printJson(await benchLedger(flags))
    })

  program
    .command('observers')
    .description('lag of an observer, and what honest and greedy observers cost the voters')
    .option('--seconds <s>', 'measured time of each part', number(1, 600), 20)
    .action(async ({ seconds }: { readonly seconds: number }) => {
      printJson(await (await import('../observers/main.ts')).benchObservers(seconds, say))
    })

  program
    .command('backfill')
    .description("speed of a backfill, and the serving voter's latency during it")
    .option('--seconds <s>', 'time for which the history is written', number(15, 3_600), 20)
    .option('--pairs <n>', 'runs with and without a backfill', number(1, 20), 3)
    .action(async ({ seconds, pairs }: Readonly<Record<'seconds' | 'pairs', number>>) => {
      printJson(await (await import('../backfill.ts')).benchBackfill(seconds, pairs, say))
    })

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
    .action(
      async ({ only, json, ...options }: ContestOptions & { readonly only?: string; readonly json?: boolean }) => {
        const { measurePeers } = await import('../peers/measure.ts')
        const { contestSmartBft } = await import('../peers/contest.ts')
        const peers = only === 'smartbft' ? [] : await measurePeers(options.seconds, say)
        const smartbft = only === 'installed' ? undefined : await contestSmartBft(options, say)
        if (json === true) printJson({ peers, smartbft })
        else if (only !== 'smartbft') process.stdout.write(`${JSON.stringify(peers, undefined, 2)}\n`)
      },
    )

  program
    .command('micro')
    .description('CPU time of the building blocks')
    .option('--quick', 'one short round: shows that everything runs, not how fast')
    .option('--json', 'the result as one line of JSON')
    .action(async (flags: { readonly quick?: boolean; readonly json?: boolean }) => {
      const { benchMicro } = await import('../micro.ts')
      const micros = await benchMicro(flags.quick === true, say)
      if (flags.json === true) printJson({ micros, quick: flags.quick === true, node: process.versions.node })
    })
}
