import type { SoftwareRecord } from '../../../src/contracts/measuring/software/records.ts'
import type { SystemRecord } from '../../../src/contracts/measuring/systems/records.ts'
import { BRAKE_PARAMETERS, codeHash, ENERGY_PARAMETERS, SPEED_PARAMETERS } from '../../contracts/measuring-support.ts'
import { type Drafter, type Repertoire, sha256, type World } from './world.ts'

const ALGORITHMS = ['brake-1', 'brake-2', 'energy-1', 'speed-1']
const HOUR_MS = 3_600_000

/** The name of a software is the kind of its algorithms. */
function parametersOf(world: World, software: string): object {
  if (software === 'brake') {
    const limits = { heavyAboveKilogram: world.pick([1_500, 3_500]), lightPercentMin: world.pick([55, 100]) }
    return { ...BRAKE_PARAMETERS, ...limits, forceUncertaintyPpm: world.mostly(world.below(50_000), 0) }
  }
  if (software === 'speed') {
    const baseLengthMicrometre = world.mostly(1_000_000, world.between(1, 5_000_000))
    return { ...SPEED_PARAMETERS, baseLengthMicrometre, timeUncertaintyNanosecond: world.below(50_000) }
  }
  const tariffs = ENERGY_PARAMETERS.tariffs.map((it) => ({ ...it, priceMicro: 50_000 * world.below(9) }))
  const offsets = world.mostly(ENERGY_PARAMETERS.offsets, [{ fromMs: 0, minutes: world.pick([-720, 45, 330, 840]) }])
  return { ...ENERGY_PARAMETERS, tariffs, offsets, energyUncertaintyPpm: world.below(20_000) }
}

/** Round numbers make ties of roundings and of comparisons likely. */
export function inputsOf(world: World, software: string): object {
  const newton = (most: number): number => world.pick([world.below(most), 100 * world.below(most / 100), 0, 3_200])
  const forces = () => ({ leftForceNewton: newton(4_000), rightForceNewton: newton(4_000) })
  if (software === 'brake') {
    return { axles: world.several(1, 3, () => ({ ...forces(), weightNewton: newton(20_000) })), parking: forces() }
  }
  if (software === 'speed') {
    const duration = world.pick([36_000_000, 12_800_000, world.between(10_000_000, 90_000_000)])
    const passages = world.several(1, 3, (index) => ({
      firstNanosecond: index * 1e9,
      secondNanosecond: index * 1e9 + world.mostly(duration, 0, duration + world.below(4_000_000)),
    }))
    const centiKilometrePerHour = world.near(Math.round(3.6e11 / duration) + world.pick([-300, 0, 300, 843]))
    return { passages, reference: world.maybe(0.6, { centiKilometrePerHour }) }
  }
  const change = world.pick(ENERGY_PARAMETERS.offsets).fromMs
  return {
    startMs: change + HOUR_MS * world.mostly(world.between(-30, 170), 0, 0.25),
    intervalMinutes: world.pick([15, 30, 60]),
    energyWattHour: world.several(1, 30, () => world.pick([50 * world.below(9), world.below(5_000)])),
  }
}

const someVersion = (world: World, isWanted?: (record: SoftwareRecord) => boolean) =>
  world.some<SoftwareRecord>('measuring/software', isWanted)

const propose: Drafter = (world) => {
  const algorithm = world.pick(ALGORITHMS)
  const [software = ''] = algorithm.split('-')
  const args = {
    software,
    version: `1.${world.below(100)}.0`,
    algorithm,
    codeHash: codeHash(algorithm),
    parameters: { [software]: parametersOf(world, software) },
    certificate: world.text(),
    certificateHash: world.maybe(0.3, world.hash()),
    allowedFrom: world.maybe(0.3, world.driver.height + world.below(30)),
    supersedes: world.maybe(0.3, someVersion(world, (it) => it.software === software)?.version),
  }
  return { from: world.mostly('maker', 'maker', 'rival'), args }
}

const approve: Drafter = (world) => {
  const record = someVersion(world, ({ approved, withdrawn }) => approved === null && withdrawn === null)
  if (record === undefined) return undefined
  const { software, version, codeHash: code, parametersHash } = record
  const cited = world.mostly({}, {}, { codeHash: world.hash() }, { parametersHash: world.hash() })
  return { args: { software, version, codeHash: code, parametersHash, ...cited } }
}

const measure: Drafter = (world) => {
  const isBuiltIn = (it: SoftwareRecord): boolean => ALGORITHMS.includes(it.algorithm)
  const { software, version } =
    someVersion(world, (it) => isBuiltIn(it) && it.approved !== null && it.withdrawn === null) ?? {}
  const system = world.some<SystemRecord>('measuring/systems', (it) => it.software === software && it.retired === null)
  if (system === undefined || software === undefined) return undefined
  const inputs = { [software]: inputsOf(world, software) }
  return { from: system.operator, args: { system: system.system, version, inputs } }
}

function versionName(world: World): { software: string; version: string } {
  const { software = 'brake', version = '9.0.0' } = someVersion(world) ?? {}
  return { software, version }
}

const system = (world: World): string => world.idOf('measuring/systems', 'system')

/** Returns the canonical JSON of inputs, whose keys are ASCII and whose values are integers. */
function canonical(value: object): string {
  return JSON.stringify(value, [...new Set(JSON.stringify(value).match(/[A-Za-z]+/g))].sort())
}

export const MEASURING: Repertoire = {
  methods: {
    propose: [4, propose],
    approve: [5, approve],
    withdraw: [1, (world) => ({ args: { ...versionName(world), reason: world.text() } })],
    register: [
      3,
      (world) => {
        const operator = world.mostly('grid', undefined, 'nobody')
        return { args: { system: world.name('system'), software: versionName(world).software, operator } }
      },
    ],
    retire: [
      1,
      (world) => {
        // Scripts depend on their own systems.
        const drawn = world.some<SystemRecord>('measuring/systems', (it) => it.system.startsWith('system-'))
        return { from: world.mostly('grid', 'ptb', 'lab'), args: { system: drawn?.system ?? 'nothing', reason: 'old' } }
      },
    ],
    measure: [16, measure],
  },
  queries: {
    algorithms: () => ({}),
    version: versionName,
    versions: (world) => ({ software: versionName(world).software, ...world.page('1.5.0') }),
    system: (world) => ({ system: system(world) }),
    systems: (world) => world.page(system(world)),
    identify: (world) => ({ system: system(world), height: world.near(someVersion(world)?.allowedFrom ?? 1) }),
    reevaluate(world) {
      const name = versionName(world)
      const inputs = { [name.software]: inputsOf(world, name.software) }
      const inputHash = world.mostly(sha256(`etalon measuring input 1\n${canonical(inputs)}`), world.hash())
      return { ...name, inputs, inputHash, findingHash: world.hash() }
    },
  },
}
