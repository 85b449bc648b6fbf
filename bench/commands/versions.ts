import { type Command, Option } from 'commander'
import { printJson, say } from '../../src/cli/output.ts'
import type { BurstOptions } from '../report/bursts.ts'
import type { Scenario } from '../report/scenarios.ts'
import { LOADS, PAIRS, ROUNDS, readingsOf } from '../steady/loads.ts'
import type { SteadyOptions } from '../steady/steady.ts'

import { integer, number } from './arguments.ts'
import type { ClusterFlags } from './replicas.ts'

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

interface SteadyFlags extends SteadyOptions, Pick<WorkloadFlags, 'meters'> {
  readonly load: keyof typeof LOADS
  readonly json?: boolean
}

/** Adds the commands that compare, profile and report on versions. */
export function addVersionCommands(program: Command): void {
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
        const { compareWith } = await import('../report/compare.ts')
        const { comparedFigures, comparison } = await import('../report/table.ts')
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
          printJson({
            versions: [before.checkout, after.checkout],
            scenario,
            options,
            ...comparedFigures(before, after),
          })
        else process.stdout.write(`${comparison(before, after)}\n`)
      },
    )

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
      const { compareInBursts } = await import('../report/bursts.ts')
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
    .option('--workers <n>', 'worker threads of each replica', number(0, 16), 0)
    .option('--keep <folder>', 'keep the recorded stream in this folder, for later runs')
    .option('--other-node <path>', 'run the other version with this Node executable')
    .option('--profile <folder>', 'write a CPU profile of each version there; this distorts the figures')
    .option('--json', 'the result as one line of JSON')
    .action(async (version: string | undefined, flags: SteadyFlags) => {
      const { steadyAgainst, steadyText } = await import('../steady/steady.ts')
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
      const { checkAgainst } = await import('../report/check.ts')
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
      const { writeReport } = await import('../report/report.ts')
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
        const { benchProfile } = await import('../profile/profile.ts')
        const { auth, clients, seconds } = flags
        const scenario = {
          name: `${auth} clients: ${clients}`,
          auth,
          clients,
          replicas: 4,
          delayMs: 0,
          ...workloadOf(flags),
        }
        process.stdout.write(
          `${await benchProfile(version, scenario, { seconds, warmUpSeconds: flags.warmUp }, say)}\n`,
        )
      },
    )
}
