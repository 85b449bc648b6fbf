import { createHash } from 'node:crypto'
import { isIP } from 'node:net'
import { basename, resolve } from 'node:path'
import { Option } from '@commander-js/extra-typings'
import type { Place, Placement } from '../../../apps/benchmark/index.ts'
import {
  canFinish,
  combinationsOf,
  labelOf,
  overloadWarnings,
  type Progress,
  ResultFolder,
  type Run,
  readWorkload,
  rowOf,
  runSweep,
  type Settings,
  type Sweep,
  USUAL_CLIENTS,
  varyingIn,
  WORKLOADS,
} from '../../../apps/benchmark/index.ts'
import { DAY_MS } from '../../../base/units.ts'
import { OBSERVERS_MAX } from '../../../contracts/governance/model.ts'
import { PAYLOAD_LENGTH_MAX } from '../../../contracts/logbook/model.ts'
import { loadContracts } from '../../../node/config/index.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { LIMITS } from '../../../protocol/types/index.ts'
import { command, type OptionsOf } from '../../command.ts'
import { mayContinue } from '../../confirm.ts'
import { CheckFailed, failUnless, printResult, readDuration, readInteger, say, usage } from '../../output.ts'
import { onceStopped } from '../../signals.ts'
import { columns } from '../../table.ts'
import { BYZANTINE_CHOICES, checkFaults, readBehaviours, readFaults } from './faults.ts'
import { hasPassed, remarksOn, summaryOf } from './remarks.ts'

/**
 * Maximum number of runs in one `etalon bench run` sweep.
 * @limit runs. Beyond the limit: `cli/usage`
 */
const RUNS_MAX = 10_000
/** Upper limit on a run's warm-up time and on its measurement time, in milliseconds. */
const DURATION_MS_MAX = DAY_MS
/**
 * Maximum length of the warm-up with `etalon bench run --warm-up steady`.
 * @limit ms. Beyond the limit: Measurement begins, and is flagged if the cost per transaction is still falling.
 */
const STEADY_WARM_UP_MS_MAX = 900_000
/** Largest payloads, in bytes. They leave room for the other fields in a transaction's arguments. */
const PAYLOAD_BYTES_MAX = { order: 48_000, log: PAYLOAD_LENGTH_MAX } as const
/** Exit status after Ctrl-C, or if the user declines to continue after an overload warning. */
const INTERRUPTED = 130

const declared = command('run')
  .description('start throwaway networks, measure every combination of the settings, and plot the results')
  .optionsGroup('Settings that take a list, such as 4,7,10:')
  .option('--replicas <n>', 'number of replicas', '4')
  .option('--observers <n>', 'further replicas that verify and never vote (default: 0)')
  .option('--rate <n>', 'open loop: offered transactions per second')
  .addOption(
    new Option('--clients <n>', 'closed loop: clients that wait for their receipts (default: 200)').conflicts('rate'),
  )
  .option('--payload <bytes>', 'size of the random base64 payload of `order` and `log`', '256')
  .option('--batch <n>', 'maximum transactions per block (default: the standard network limits)')
  .option('--window <n>', 'blocks in flight at once', '8')
  .option('--delay <ms>', 'added one-way delay between replicas', '0')
  .option('--dead <n>', 'replicas that never start', '0')
  .option('--pause <ms>', 'length of each pause of a slow leader (default: 200)')
  .option('--bandwidth <mbit>', "each replica's uplink in Mbit/s, for all its links together (default: unlimited)")
  .addOption(
    new Option('--byzantine <behaviour>', `what the first f leaders do: ${BYZANTINE_CHOICES.join(', ')}`).conflicts([
      'killLeaderAt',
      'slowLeaderAt',
    ]),
  )
  .optionsGroup('Settings of all runs:')
  .addOption(
    new Option('--workload <name>', 'a no-op contract, logbook entries, or signed readings')
      .choices(WORKLOADS)
      .default('order' as const),
  )
  .addOption(
    new Option('--module <file>', 'JavaScript module that exports your contracts and their `workload`').conflicts([
      'workload',
      'payload',
    ]),
  )
  .addOption(
    new Option(
      '--delays <matrix>',
      'one-way delays in ms between sites, with replicas assigned round-robin, e.g. "0,45;45,0"',
    ).conflicts('delay'),
  )
  .option('--meters <n>', 'meters that send the readings', '2000')
  .option('--one-sender', 'all clients use replica 0; by default, they are spread over the replicas')
  .option('--signed', 'clients sign their transactions; by default, their replica vouches for them')
  .option('--for <duration>', 'measurement time per run', '10s')
  .option('--warm-up <duration>', 'warm-up time; `steady` waits for JIT warm-up to finish', '10s')
  .option('--repeat <n>', 'runs per combination', '1')
  .option('--kill-leader-at <duration>', 'kill the leader this far into the measurement, and plot a timeline')
  .addOption(
    new Option(
      '--slow-leader-at <duration>',
      'pause the leader repeatedly from this point, and plot a timeline',
    ).conflicts('killLeaderAt'),
  )
  .addOption(
    new Option('--fault <fault>', 'schedule kill:2@4s, restart:2@10s, partition:0+1@4s-9s or heal@9s; repeatable')
      .argParser((fault: string, earlier: readonly string[] | undefined): readonly string[] => [
        ...(earlier ?? []),
        fault,
      ])
      .conflicts(['killLeaderAt', 'slowLeaderAt']),
  )
  .option('--keep', "save the replicas' logs in the results folder")
  .option('--out <dir>', 'results folder; an interrupted sweep resumes there', 'bench-results')
  .optionsGroup('Machines:')
  .option('--hosts <list>', 'replica machines, as ssh destinations or DESTINATION=IP (default: this one)')
  .option('--load-hosts <list>', 'machines for the load generators (default: those of --hosts)')
  .option('--generators <n>', 'load generators on each of those machines', '1')
  .option('--ssh <command>', 'the ssh program and its options, separated by spaces', 'ssh')
  .option('--remote-etalon <command>', 'command that runs etalon on the machines', 'etalon')
  .optionsGroup('')
  .addHelpText(
    'after',
    `
Example:
  etalon bench run --replicas 4,7 --rate 250,500,1000,2000,4000 --out results

docs/how-to/benchmark.md explains the method and the columns.`,
  )

type Options = OptionsOf<typeof declared>

export const run = declared.action(async (options) => {
  const placement = placementOf(options)
  const combinations = runnable(sweepOf(options, placement.load.length))
  if (placement.modulePath !== undefined) await checkModule(placement.modulePath)
  await confirmOverload(await overloadWarnings(combinations, placement))
  const folder = new ResultFolder(options.out, placement)
  const names = [...new Set(['replicas', 'rate', 'clients', ...varyingIn(combinations)] as const)]
  const progress: Progress = {
    begins: (settings, number, leftMs) =>
      say(`run ${number} of ${combinations.length}, ${timeLeft(leftMs)} left: ${labelOf(settings, names)}`),
    ended: (it) => say(`  ${[summaryOf(it.figures), ...remarksOn(it)].join('; ')}`),
  }
  const interrupt = new AbortController()
  const stopListening = onceStopped(() => {
    say('stopping; run the same command to resume the sweep')
    interrupt.abort(new CheckFailed(INTERRUPTED))
  })
  await runSweep(combinations, placement, folder, progress, interrupt.signal, options.keep).finally(stopListening)
  const runs = combinations.map((settings) => folder.find(settings) as Run)
  const files = folder.write()
  const rows = runs.map((it) => [
    labelOf(it.settings, names),
    ...[it.figures.tps, it.figures.p50Ms, it.figures.p99Ms].map((value) => `${value ?? '-'}`),
    remarksOn(it).join('; '),
  ])
  const table = columns([['run', 'per second', 'median, ms', '99 %, ms', ''], ...rows])
  const result = { runs: runs.map(rowOf), files }
  printResult(options.json, result, `${table}\n\n${files.join('\n')}`)
  failUnless(runs.every(hasPassed))
})

const timeLeft = (ms: number): string =>
  ms < 90_000 ? `about ${Math.ceil(ms / 5_000) * 5} s` : `about ${Math.round(ms / 60_000)} min`

/**
 * Warns about overload, and asks for confirmation on a terminal. A script only gets the warning, because overload may
 * be the point of its experiment.
 */
async function confirmOverload(warnings: readonly string[]): Promise<void> {
  for (const warning of warnings) say(`warning: ${warning}`)
  if (warnings.length > 0 && !(await mayContinue('Start them anyway?'))) throw new CheckFailed(INTERRUPTED)
}

/** Loads the module up front, so that a mistake in it is reported before any network starts. */
async function checkModule(path: string): Promise<void> {
  await loadContracts([path])
  await readWorkload(path)
}

/** Identifies a module by its file name and content hash, using only characters that are safe in a spreadsheet. */
function moduleName(path: string): string {
  const hash = createHash('sha256').update(readTextFile(path)).digest('hex').slice(0, 8)
  return `${basename(path).replace(/[^\w.]/g, '_')}#${hash}`
}

/**
 * Validates a square matrix whose rows are separated by semicolons, slashes or line breaks, and returns it in a normal
 * form such as `0 45/45 0`.
 */
function readDelays(text: string): string {
  const lines = text.split(/[;/\n]/).filter((line) => line.trim() !== '')
  const rows = lines.map((line) =>
    line
      .trim()
      .split(/[\s,]+/)
      .map((cell) => readInteger('--delays', cell, 0, 1_000)),
  )
  if (rows.length > 0 && rows.every(({ length }) => length === rows.length))
    return rows.map((row) => row.join(' ')).join('/')
  throw usage(
    '--delays is not a square matrix',
    'Give each site a row with the delay to every site, such as "0,45;45,0".',
  )
}

function sweepOf(options: Options, generators: number): Sweep {
  const { rate, clients = '200', batch, killLeaderAt, slowLeaderAt, delays, module } = options
  const workload = module === undefined ? options.workload : 'module'
  if (options.pause !== undefined && slowLeaderAt === undefined)
    throw usage('--pause needs --slow-leader-at', 'Specify when the leader should slow down.')
  const untilSteady = options.warmUp === 'steady'
  const list = (option: string, text: string, min: number, max: number): readonly number[] => [
    ...new Set(text.split(',').map((value) => readInteger(option, value.trim(), min, max))),
  ]
  const forMs = durationOf('--for', options.for, 500, DURATION_MS_MAX)
  const closed = rate === undefined ? list('--clients', clients, 1, 50_000) : []
  // Require at least two meters per client, so that a meter's reading is normally final before it sends the next one.
  const metersMin = 2 * Math.max(...closed, USUAL_CLIENTS * generators)
  return {
    replicas: list('--replicas', options.replicas, 1, LIMITS.replicasMax),
    rate: rate === undefined ? [null] : list('--rate', rate, 1, 1_000_000),
    clients: rate === undefined ? closed : [null],
    workload: [workload],
    auth: [options.signed === true ? 'signed' : 'vouched'],
    payloadBytes:
      workload === 'readings' || workload === 'module'
        ? [null]
        : list('--payload', options.payload, 0, PAYLOAD_BYTES_MAX[workload]),
    meters: [workload === 'readings' ? readInteger('--meters', options.meters, metersMin, 10_000_000) : null],
    batch: batch === undefined ? [null] : list('--batch', batch, 1, 32_768),
    window: list('--window', options.window, 1, LIMITS.windowMax),
    delayMs: list('--delay', options.delay, 0, 1_000),
    dead: list('--dead', options.dead, 0, LIMITS.replicasMax),
    killLeaderAtMs: [killLeaderAt === undefined ? null : durationOf('--kill-leader-at', killLeaderAt, 0, forMs - 500)],
    forMs: [forMs],
    warmUpMs: [untilSteady ? STEADY_WARM_UP_MS_MAX : durationOf('--warm-up', options.warmUp, 0, DURATION_MS_MAX)],
    repetition: Array.from({ length: readInteger('--repeat', options.repeat, 1, 1_000) }, (_, i) => i + 1),
    untilSteady: untilSteady ? [true] : undefined,
    delays: delays === undefined ? undefined : [readDelays(delays)],
    slowLeaderAtMs:
      slowLeaderAt === undefined ? undefined : [durationOf('--slow-leader-at', slowLeaderAt, 0, forMs - 500)],
    pauseMs: slowLeaderAt === undefined ? undefined : list('--pause', options.pause ?? '200', 1, 5_000),
    module: module === undefined ? undefined : [moduleName(module)],
    observers: options.observers === undefined ? undefined : list('--observers', options.observers, 0, OBSERVERS_MAX),
    bandwidthMbit: options.bandwidth === undefined ? undefined : list('--bandwidth', options.bandwidth, 1, 100_000),
    faults: options.fault === undefined ? undefined : [readFaults(options.fault, forMs)],
    oneSender: options.oneSender === true ? [true] : undefined,
    // List this setting last, so that runs that differ only in their Byzantine behaviour are executed back to back.
    byzantine: options.byzantine === undefined ? undefined : readBehaviours(options.byzantine),
  }
}

function durationOf(option: string, text: string, minMs: number, maxMs: number): number {
  const ms = readDuration(text)
  if (ms >= minMs && ms <= maxMs) return ms
  throw usage(`invalid ${option} "${text}"`, `Use a time from ${minMs / 1_000}s to ${maxMs / 1_000}s.`)
}

/** Returns the combinations in which a quorum stays alive. */
function runnable(sweep: Sweep): readonly Settings[] {
  const count = Object.values(sweep).reduce((product, values) => product * (values?.length ?? 1), 1)
  if (count > RUNS_MAX) throw usage(`this sweep has ${count} runs`, `Give fewer values, for at most ${RUNS_MAX} runs.`)
  const all = combinationsOf(sweep)
  const kept = all.filter(canFinish)
  const rule = 'A network needs 3f + 1 replicas to survive the loss of f.'
  if (kept.length === 0) throw usage('too many replicas would be dead, killed or Byzantine', rule)
  if (kept.length < all.length) say(`Skipping combinations with too many dead replicas. ${rule}`)
  for (const settings of kept) checkFaults(settings)
  return kept
}

function placementOf({ hosts, loadHosts, generators, ssh, remoteEtalon, module }: Options): Placement {
  if (hosts === undefined && loadHosts !== undefined)
    throw usage('--load-hosts needs --hosts', 'Specify the replica machines too.')
  const replicas = hosts === undefined ? [{}] : placesOf(hosts)
  const each = readInteger('--generators', generators, 1, 64)
  const machines = loadHosts === undefined ? replicas : placesOf(loadHosts)
  const load = machines.flatMap((place) => Array.from({ length: each }, () => place))
  return { replicas, load, ssh: ssh.trim().split(/\s+/), remoteEtalon, modulePath: module && resolve(module) }
}

function placesOf(list: string): readonly Place[] {
  return list.split(',').map((text) => {
    const [, destination, address] = /^([^\s=-][^\s=]*)(?:=(.+))?$/.exec(text.trim()) ?? []
    if (destination === undefined || (address !== undefined && isIP(address) === 0)) {
      throw usage(`"${text}" is not a valid host`, 'Use an ssh destination, such as node1, me@node1 or node1=10.0.0.1.')
    }
    return address === undefined ? { destination } : { destination, address }
  })
}
