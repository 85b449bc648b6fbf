import { inventStations, registerText, statementLines } from '../../src/apps/fuel/invented/statements.ts'
import { Random } from '../../src/base/random.ts'
import { DAY_MS } from '../../src/base/units.ts'
import { command, type Operation, shared, times, type World } from './world.ts'

/** Operations of an authority on its stations and its register, and of a fleet that surveys these stations. */

const STATIONS = [0.05, 'stations'] as const
export const INSTRUMENTS = [1, 'instruments'] as const
const YEARS = 5
const INSPECTIONS = [YEARS, 'inspections'] as const
const REPAIRERS = [0.1, 'repairers'] as const
const PUMPS_OF_STATION = 2
const PUMPS = [STATIONS[0] * PUMPS_OF_STATION, 'pumps'] as const
const REFUELS_OF_VEHICLE = 40
const REGION = 'exampleton'

const daysAgo = (days: number): string => new Date(Date.now() - days * DAY_MS).toISOString().slice(0, 10)

const stations = shared(async (world) => inventStations(new Random(1), world.count(STATIONS), 0.02))

const statement = shared(async (world) => {
  const all = await stations(world)
  const year = { refuels: REFUELS_OF_VEHICLE, fromMs: Date.now() - 365 * DAY_MS, untilMs: Date.now() }
  const fleet = {
    ...year,
    name: 'F',
    vehicles: 50 + 3 * all.length,
    method: 'level',
    noise: 0.05,
    habit: 0.02,
  } as const
  return world.write('statement.csv', [...statementLines(new Random(2), all, { ...fleet, shortage: () => 0 })].join(''))
})

async function letMakerReport(world: World): Promise<void> {
  const changes = [{ kind: 'roles', organization: 'maker', roles: ['manufacturer', 'enroller'] }]
  await world.submit('nmi', 'governance', 'propose', [{ title: 'Fleets', changes, expiresMs: Date.now() + DAY_MS }])
  for (const voter of ['nmi', 'maker', 'utility'])
    await world.submit(voter, 'governance', 'vote', [{ proposal: 0, approve: true }])
}

const listed = (world: World, verb: string, list: string, ...options: readonly string[]) =>
  command('meter', verb, '--list', list, '--zone', 'UTC', ...options, ...world.key('utility'))

/** Returns an operation, and the same again, which finds everything done. */
const twice = (first: Operation): readonly Operation[] => [
  first,
  { ...first, name: `${first.name}, again`, after: [first.name] },
]

const reading = (name: string, items: Operation['items'], after: string, ...args: readonly string[]): Operation => ({
  name,
  items,
  after: [after],
  program: () => command(...args),
})

export const REGISTER_OPERATIONS: readonly Operation[] = [
  ...twice({
    name: 'fuel import',
    items: STATIONS,
    async program(world) {
      const list = world.write('stations.csv', registerText(await stations(world)))
      return command('fuel', 'import', list, '--region', REGION, ...world.key('utility'))
    },
  }),
  { name: 'fuel survey', items: STATIONS, program: async (world) => command('fuel', 'survey', await statement(world)) },
  {
    name: 'fuel report',
    items: STATIONS,
    after: ['fuel import'],
    async program(world) {
      await letMakerReport(world)
      const options = ['--region', REGION, '--submit', '--out', 'report.json', ...world.key('maker')]
      return command('fuel', 'report', await statement(world), ...options)
    },
  },
  reading('fuel repeat', STATIONS, 'fuel report', 'fuel', 'repeat', 'report.json', 'statement.csv'),
  reading('fuel ranking', STATIONS, 'fuel report', 'fuel', 'ranking', REGION),
  ...twice({
    name: 'meter import --without-keys',
    items: INSTRUMENTS,
    after: ['fuel import'],
    async program(world, instruments) {
      const pumps = (await stations(world)).flatMap(({ id }) =>
        times(PUMPS_OF_STATION, (i) => `dispenser,${id},${i + 1}`),
      )
      const rows = times(instruments, (i) => `D-${i},S-${i},${pumps[i] ?? `scale,shop-${i >> 2},`}`)
      const list = world.write('devices.csv', 'instrument,serial,type,place,pump', rows)
      return command('meter', 'import', list, '--without-keys', '--region', REGION, ...world.key('utility'))
    },
  }),
  ...twice({
    name: 'meter inspect --list',
    items: INSPECTIONS,
    after: ['meter import --without-keys'],
    program(world, inspections) {
      const instruments = world.count(INSTRUMENTS)
      const dayOf = (i: number): string => daysAgo(60 + 365 * Math.floor(i / instruments) + (i % 300))
      const rows = times(inspections, (i) => `D-${i % instruments},${dayOf(i)},${i % 10 === 0 ? 'fail' : 'pass'}`)
      return listed(
        world,
        'inspect',
        world.write('inspections.csv', 'instrument,date,result', rows),
        '--valid-for',
        '2y',
      )
    },
  }),
  ...twice({
    name: 'meter inspect, recent pumps',
    items: PUMPS,
    after: ['meter import --without-keys'],
    program(world, pumps) {
      const rows = times(pumps, (i) => `D-${i},${daysAgo(2)},fail`)
      return listed(world, 'inspect', world.write('pumps.csv', 'instrument,date,result', rows))
    },
  }),
  ...twice({
    name: 'meter license --list',
    items: REPAIRERS,
    program(world, repairers) {
      const rows = times(repairers, (i) => `R-${i},scale;dispenser,${daysAgo(400)}`)
      return listed(world, 'license', world.write('licences.csv', 'repairer,kind,since', rows), '--valid-for', '5y')
    },
  }),
  {
    name: 'meter repair --list',
    items: INSTRUMENTS,
    after: ['meter import --without-keys', 'meter license --list'],
    program(world, repairs) {
      const rows = times(repairs, (i) => `D-${i},${daysAgo(40)},R-${i % world.count(REPAIRERS)}`)
      return listed(world, 'repair', world.write('repairs.csv', 'instrument,date,repairer', rows))
    },
  },
  reading('meter list --status', INSTRUMENTS, 'meter inspect --list', 'meter', 'list', '--status', 'rejected'),
  reading('meter list --csv', INSTRUMENTS, 'meter inspect --list', 'meter', 'list', '--csv'),
  reading('fuel verdict', INSTRUMENTS, 'meter inspect, recent pumps', 'fuel', 'verdict', `${REGION}/1001`),
]
