import { join } from 'node:path'
import { type Command, Option } from 'commander'
import { printJson, printResult, say } from '../../src/cli/output.ts'
import type { DistanceOptions } from '../distance/main.ts'
import type { BackfillOptions } from '../feed/backfill.ts'
import type { GatewayBenchOptions } from '../gateway.ts'
import { restrictToCores } from '../process-family.ts'
import { BenchError } from '../report/bench-error.ts'
import type { ServiceReadsOptions } from '../service-reads/main.ts'

import { integer, number } from './arguments.ts'

interface GatewayFlags
  extends GatewayBenchOptions,
    Partial<Record<'json' | 'month' | 'closing' | 'inbox' | 'failover', boolean>> {
  readonly gateways: number
  readonly minutes: number
  readonly rate: number
  readonly cores?: number
}

const NOT_FOR_ARCHIVES = ['postgres', 'workers', 'keep', 'inbox', 'failover']

/** Adds the benchmarks of gateways, contracts and commands. */
export function addApplicationCommands(program: Command): void {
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
        const { benchMonth, benchClosing } = await import('../gateway/archive.ts')
        return print(await (flags.month === true ? benchMonth : benchClosing)(flags.meters, say))
      }
      if (flags.failover === true) return print(await (await import('../gateway/failover.ts')).tryFailover(flags, say))
      const fleet = `${flags.inbox === true ? 'inbox' : 'enrolled'}-${flags.meters}x${flags.readings}`
      const options = { ...flags, keep: flags.keep && join(flags.keep, fleet) }
      if (flags.inbox === true) return print(await (await import('../gateway/inbox.ts')).benchInbox(options, say))
      const { benchGateway, isExact } = await import('../gateway.ts')
      const result = await benchGateway(options, say)
      print(result)
      if (!isExact(result)) process.exitCode = 1
    })

  program
    .command('distance')
    .description('round trips, CPU time and memory of the reading and bulk commands and of both SDKs, from afar')
    .argument('[names...]', 'only the operations whose names begin with one of these, such as "meter list" or python')
    .option('--size <n>', 'the larger size; the smaller one is a tenth, but at least 50', integer(50, 1_000_000), 1_000)
    .option('--only-large', 'leave out the smaller size')
    .option('--round-trip <ms>', 'time of a round trip', number(2, 1_000), 30)
    .option('--json', 'the result as one line of JSON')
    .action(async (names: readonly string[], flags: DistanceOptions & { readonly json?: boolean }) => {
      const { benchDistance, tableOf } = await import('../distance/main.ts')
      const result = await benchDistance(names, flags, say)
      printResult(flags.json, result, tableOf(result))
      if (result.failed.length > 0) process.exitCode = 1
    })

  program
    .command('bills')
    .description('CPU time and memory of etalon meter bills, for monthly bills of meters that sign once a day')
    .option('--bills <n>', 'rows of the table', number(1, 1_000_000), 10_000)
    .option('--meters <n>', 'meters, which the rows name in turn', number(2, 1_000_000), 1_000)
    .action(async ({ meters, bills }: Readonly<Record<'meters' | 'bills', number>>) => {
      printJson(await (await import('../gateway/bills.ts')).benchBills(meters, bills, say))
    })

  program
    .command('feed')
    .description('speed and memory of etalon feed, while it copies the readings of a kept fleet into PostgreSQL')
    .requiredOption('--keep <folder>', 'folder of `fleet --keep`')
    .option('--replicas <n>', 'as in that run', number(1, 31), 4)
    .option('--from <height>', 'first block', number(1, 1e12), 1)
    .option('--readings <n>', 'end after so many readings', number(1, 1e12), 1e12)
    .action(async (flags: BackfillOptions) => {
      const { benchBackfill } = await import('../feed/backfill.ts')
      printJson(await benchBackfill(flags, say))
    })

  program
    .command('timestamp')
    .description('requests, disk space, CPU time and memory of etalon timestamp, with synthetic blocks')
    .option('--days <n>', 'days of the first run, and days that follow it', number(1, 1_000), 1)
    .option('--blocks <n>', 'blocks of a day', number(1, 1e7), 86_400)
    .action(async ({ days, blocks }: Readonly<Record<'days' | 'blocks', number>>) => {
      const { benchTimestamp } = await import('../timestamp/days.ts')
      printJson(await benchTimestamp(days, blocks, say))
    })

  program
    .command('code')
    .description('CPU time of deployed code, waits beside a member that burns fuel, and memory of many contracts')
    .option('--seconds <s>', 'measured time of each part', number(1, 600), 20)
    .action(async (flags: { readonly seconds: number }) => {
      const { benchCode } = await import('../code.ts')
      printJson(await benchCode(flags))
    })

  program
    .command('programs')
    .description('latency and throughput of attested measurements, also beside a member with hostile programs')
    .option('--seconds <s>', 'measured time of each part', number(1, 600), 20)
    .action(async (flags: { readonly seconds: number }) => {
      const { benchPrograms } = await import('../programs/main.ts')
      printJson(await benchPrograms(flags))
    })

  program
    .command('service-reads')
    .description("query and invoke of a replicated service in both SDKs, and the reads' linearizability beside writes")
    .option('--callers <n>', 'concurrent reads', integer(1, 1_000), 16)
    .option('--seconds <s>', 'measured time of each part', number(1, 600), 10)
    .option('--warm-up <s>', 'time before each part', number(0, 600), 15)
    .option('--repeat <n>', 'alternating runs of query and invoke', integer(0, 100), 3)
    .option('--writes <n>', 'writes per second in the last parts', number(1, 100_000), 1_000)
    .action(async (flags: ServiceReadsOptions) => {
      const result = await (await import('../service-reads/main.ts')).benchServiceReads(flags, say)
      printJson(result)
      if (result.problem !== undefined) process.exitCode = 1
    })

  program
    .command('statement')
    .description('time and memory of etalon fuel survey, on an invented statement')
    .option('--rows <n>', 'refuels', number(1_000, 3_000_000), 1_000_000)
    .option('--columns <n>', 'columns of the file; WEX exports 77', number(10, 200), 10)
    .action(async ({ rows, columns }: Readonly<Record<'rows' | 'columns', number>>) => {
      printJson(await (await import('../statement.ts')).benchStatement(rows, columns))
    })
}
