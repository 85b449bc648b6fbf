import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { processUsage } from '../../src/apps/benchmark/process-usage.ts'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { columns } from '../../src/cli/table.ts'
import { hasPostgres } from '../feed/postgres.ts'
import { rounded, verifyMicros } from '../figures.ts'
import { type Say, Site } from '../gateway/site.ts'
import { endedChildrenMicros } from '../process-family.ts'
import { BenchError } from '../report/bench-error.ts'
import { FOLDER_OPERATIONS, LEDGER_OPERATIONS } from './ledger.ts'
import { Line } from './line.ts'
import { METER_OPERATIONS } from './meters.ts'
import { REGISTER_OPERATIONS } from './register.ts'
import { PYTHON, PYTHON_SCRIPT, SDK_OPERATIONS } from './sdks.ts'
import { type Operation, World } from './world.ts'

/** What reads and bulk commands cost a distant user. bench/README.md describes the method. */

const OPERATIONS = [METER_OPERATIONS, REGISTER_OPERATIONS, LEDGER_OPERATIONS, SDK_OPERATIONS, FOLDER_OPERATIONS].flat()
const LOG_MODULE = fileURLToPath(compiledFile('bench/peers/log-contract.js'))
/** A smaller size has too few contributions for a cohort. */
const SIZE_MIN = 50

export interface DistanceOptions {
  readonly size: number
  readonly onlyLarge?: boolean
  readonly roundTrip: number
}

const TITLES = {
  items: 'items',
  trips: 'round trips',
  requests: 'requests',
  receivedMiB: 'received, MiB',
  seconds: 'seconds',
  cpuSeconds: 'CPU, s',
  replicaCpuSeconds: "replicas' CPU, s",
  rssMiB: 'memory, MiB',
} as const

type Figures = Readonly<Record<keyof typeof TITLES, number>>

export interface DistanceResult {
  readonly roundTripMs: number
  readonly verifyMicros: number
  /** The operations that failed at either size, and have no figures. */
  readonly failed: readonly string[]
  /** Each has the figures of the small size, and then those of the large one. */
  readonly operations: readonly { readonly name: string; readonly unit: string; readonly runs: readonly Figures[] }[]
}

function select(names: readonly string[], say: Say): readonly Operation[] {
  const unknown = names.find((it) => !OPERATIONS.some(({ name }) => name.startsWith(it)))
  if (unknown !== undefined)
    throw new BenchError(
      `no operation begins with "${unknown}"; there are: ${OPERATIONS.map((it) => it.name).join('; ')}`,
    )
  let selected = OPERATIONS.filter(({ name }) => names.length === 0 || names.some((it) => name.startsWith(it)))
  const skipUnless = (prefix: string, isPossible: () => boolean, remedy: string): void => {
    const others = selected.filter(({ name }) => !name.startsWith(prefix))
    if (others.length === selected.length || isPossible()) return
    say(`skipped ${prefix}: ${remedy}`)
    selected = others
  }
  skipUnless('feed', () => hasPostgres, 'install PostgreSQL, or set POSTGRES_BIN')
  skipUnless(
    'python',
    () => spawnSync(PYTHON, [PYTHON_SCRIPT]).status === 0,
    `${PYTHON} lacks the client's dependencies; install them, or set PYTHON`,
  )
  return selected
}

async function measure(world: World, operation: Operation, urls: readonly string[]): Promise<Figures> {
  const items = world.count(operation.items)
  const program = await operation.program(world, items)
  const replicas = world.site.cluster.running()
  const replicaMicros = (): number => replicas.reduce((sum, { pid }) => sum + processUsage(pid).cpuMicros, 0)
  const before = { ms: performance.now(), micros: endedChildrenMicros(), replicaMicros: replicaMicros() }
  const traffic = world.line.count()
  const rssMiB = await world.run(program, urls)
  return {
    items,
    trips: traffic.trips,
    requests: traffic.requests,
    receivedMiB: rounded(traffic.receivedBytes / 2 ** 20),
    seconds: rounded((performance.now() - before.ms) / 1_000),
    cpuSeconds: rounded((endedChildrenMicros() - before.micros) / 1e6),
    replicaCpuSeconds: rounded((replicaMicros() - before.replicaMicros) / 1e6),
    rssMiB: Math.round(rssMiB),
  }
}

function measureAll(selected: readonly Operation[], size: number, options: DistanceOptions, say: Say) {
  // An operation needs only earlier ones, so one pass from the end finds them all.
  const needed = new Set(selected.map(({ name }) => name))
  for (const { name, after = [] } of OPERATIONS.toReversed())
    if (needed.has(name)) for (const it of after) needed.add(it)
  return Site.run({ modules: [LOG_MODULE] }, say, async (site) => {
    const world = new World(site, size, new Line(options.roundTrip))
    const urls = await Promise.all(world.nearUrls.map((url) => world.line.to(url)))
    const results = new Map<Operation, Figures>()
    for (const operation of OPERATIONS.filter(({ name }) => needed.has(name))) {
      try {
        if (selected.includes(operation)) {
          const figures = await measure(world, operation, urls)
          results.set(operation, figures)
          say(`${operation.name}, ${figures.items} ${operation.items[1]}: ${figures.trips} round trips`)
        } else await world.run(await operation.program(world, world.count(operation.items)))
      } catch (error) {
        say(`${operation.name} FAILED: ${(error as Error).message}`)
      }
    }
    await world.database.remove()
    return results
  })
}

/** @param names the beginnings of the operations' names, or none for all */
export async function benchDistance(
  names: readonly string[],
  options: DistanceOptions,
  say: Say,
): Promise<DistanceResult> {
  const selected = select(names, say)
  const sizes: ReadonlyMap<Operation, Figures>[] = []
  for (const size of options.onlyLarge ? [options.size] : [Math.max(SIZE_MIN, options.size / 10), options.size])
    sizes.push(await measureAll(selected, size, options, say))
  const failed = selected.filter((it) => sizes.some((results) => !results.has(it)))
  const operations = selected
    .filter((it) => !failed.includes(it))
    .map((it) => ({
      name: it.name,
      unit: it.items[1],
      runs: sizes.flatMap((results) => results.get(it) ?? []),
    }))
  return {
    roundTripMs: options.roundTrip,
    verifyMicros: rounded(verifyMicros()),
    failed: failed.map(({ name }) => name),
    operations,
  }
}

export function tableOf({ operations }: DistanceResult): string {
  const rows = operations.map(({ name, unit, runs }) => {
    const [items, ...others] = Object.keys(TITLES).map((key) => runs.map((it) => it[key as keyof Figures]).join(' / '))
    return [name, `${items} ${unit}`, ...others]
  })
  return columns([['operation', ...Object.values(TITLES)], ...rows])
}
