import { command, type Operation, shared, times, type World } from './world.ts'

/** Operations on the logbook, on measurements, and on the ledger as a whole. */

export const ENTRIES = [1, 'entries'] as const
export const BLOCKS = [0.1, 'more blocks'] as const
const MEASUREMENTS = [0.1, 'measurements'] as const
export const SUBJECT = 'scale-17'

/** Fills a subject's log, and returns the receipts. */
export const entries = shared((world) => {
  const calls = times(world.count(ENTRIES), (i) => ({ category: 'note', subject: SUBJECT, payload: `entry ${i}` }))
  return world.submit('maker', 'logbook', 'record', calls)
})

/** Adds blocks with one transaction each, and returns the first one's height. */
export const smallBlocks = shared(async (world) => {
  const first = (await world.client('maker').height()) + 1
  for (let i = 0; i < world.count(BLOCKS); i++)
    await world.submit('maker', 'logbook', 'append', [{ category: 'tick', subject: 'clock', payload: `${i}` }])
  return first
})

const LIMITS = {
  ...{ heavyAboveKilogram: 3_500, imbalancePercentMax: 20, parkingPercentMin: 18, heavyPercentMin: 50 },
  ...{ lightPercentMin: 55, forceUncertaintyPpm: 10_000, weightUncertaintyPpm: 5_000 },
}
const FORCES = { leftForceNewton: 2_400, rightForceNewton: 2_300 }
const INPUTS = { brake: { axles: times(2, () => ({ ...FORCES, weightNewton: 7_000 })), parking: FORCES } }

const brakeTester = shared(async (world) => {
  const measure = (organization: string, ...args: readonly string[]) =>
    world.run(command('measure', ...args, ...world.key(organization)))
  const approval = ['--algorithm', 'brake-1', '--certificate', 'DE-26-M-2']
  await measure('maker', 'propose', 'bench', '1.0.0', JSON.stringify({ brake: LIMITS }), ...approval)
  await measure('notified', 'approve', 'bench', '1.0.0')
  await measure('utility', 'register', 'lane', 'bench')
  const calls = times(world.count(MEASUREMENTS), () => ({ system: 'lane', version: '1.0.0', inputs: INPUTS }))
  await world.submit('utility', 'measuring', 'measure', calls)
})

/** Stops a replica for the commands that read its folder. They come last. */
const stoppedConfig = shared(async (world) => {
  await smallBlocks(world)
  await world.site.cluster.stopReplica(0)
  return ['--config', world.site.cluster.configFile(0)]
})

type Arguments = readonly (string | number)[]

/** Returns a function that describes commands which share a preparation. */
const using =
  <T>(items: Operation['items'], prepare: (world: World) => Promise<T>) =>
  (name: string, args: (prepared: T, count: number, world: World) => Arguments, ...after: string[]): Operation => ({
    name,
    items,
    after,
    program: async (world, count) => command(...args(await prepare(world), count, world)),
  })

const [ofLog, ofSystem] = [using(ENTRIES, entries), using(MEASUREMENTS, brakeTester)]
const [ofBlocks, ofFolder] = [using(BLOCKS, smallBlocks), using(BLOCKS, stoppedConfig)]
const OWN = ['--subject', SUBJECT]
const INPUTS_TEXT = JSON.stringify(INPUTS)

export const LEDGER_OPERATIONS: readonly Operation[] = [
  ofLog('log list, all', (_, count) => ['log', 'list', ...OWN, '--limit', count]),
  ofLog('log list, oldest', ([first]) => ['log', 'list', ...OWN, '--to', new Date(first?.timeMs ?? 0).toISOString()]),
  ofLog('log export', () => ['log', 'export', ...OWN, '--out', 'log.json']),
  ofLog('log verify-export', () => ['log', 'verify-export', 'log.json'], 'log export'),
  ofLog('tx show', ([first]) => ['tx', 'show', first?.transaction ?? '']),
  ofLog('state', () => ['state', 'identity/organizations/maker']),
  ofLog('query', () => ['query', 'governance', 'view']),
  ofLog('status', () => ['status']),
  ofLog('org list', () => ['org', 'list']),
  ofLog('org audit', () => ['org', 'audit']),
  ofSystem('measure run', (_, _count, world) => [
    ...['measure', 'run', 'lane', '1.0.0', INPUTS_TEXT, '--out', 'result.json'],
    ...world.key('utility'),
  ]),
  ofSystem('measure reevaluate', () => ['measure', 'reevaluate', 'result.json', INPUTS_TEXT], 'measure run'),
  ofSystem('measure identify', () => ['measure', 'identify', 'lane']),
  ofSystem('measure log', (_, count) => ['measure', 'log', 'lane', '--limit', count]),
  ofBlocks('events', (first) => ['events', '--from', first]),
  ofBlocks('export', (first) => ['export', '--from', first, '--out', 'blocks.jsonl']),
  ofBlocks('export verify', () => ['export', 'verify', 'blocks.jsonl'], 'export'),
  ofBlocks('export --format csv', (first) => ['export', '--from', first, '--format', 'csv', '--out', 'csv']),
  ofBlocks('export --format parquet', (first) => [
    'export',
    '--from',
    first,
    '--format',
    'parquet',
    '--out',
    'parquet',
  ]),
  {
    name: 'feed',
    items: BLOCKS,
    async program(world) {
      await world.database.addServer()
      return command('feed', world.database.url, '--once', '--from', await smallBlocks(world))
    },
  },
]

export const FOLDER_OPERATIONS: readonly Operation[] = [
  ofFolder('ledger verify', (config) => ['ledger', 'verify', ...config]),
  ofFolder('ledger verify --replay', (config) => ['ledger', 'verify', '--replay', ...config]),
  ofFolder('backup', (config) => ['backup', '--out', 'backup', ...config]),
  ofFolder('snapshot export', (config) => ['snapshot', 'export', 'state.snapshot', ...config]),
]
