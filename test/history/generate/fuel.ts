import type * as records from '../../../src/contracts/fuel/records.ts'
import * as statements from '../../../src/metrology/rules/fuel/statements.ts'
import { defaultKey, type InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import type { Call, Driver } from '../driver.ts'
import { call, DAY_MS, hexSignature, keyAt, settingsOf, signerOf } from './network.ts'
import { someInstrument } from './pki.ts'
import { SURVEYS } from './surveys.ts'
import { type Drafter, type Repertoire, sha256, type World } from './world.ts'

export const LITRE = 1_000_000

type Reading = Omit<statements.FuelReading, 'vehicle' | 'dispenser' | 'sequence'>

/** Returns the three calls of a refuel. The declaration has no signature of a pulser. */
export function refuel(driver: Driver, vehicle: string, dispenser: string, declared: number, read: Partial<Reading>) {
  const { organization, key, sequence: last } = driver.get(`fuel/vehicles/${vehicle}`) as records.VehicleRecord
  const owner = driver.get<records.DispenserRecord>(`fuel/dispensers/${dispenser}`)?.owner ?? 'oil'
  const [sequence, nonce] = [last + 1, '5a'.repeat(32)]
  const reading = { volumeMicrolitre: declared, samples: 40, stationary: true, ...read }
  const commitment = sha256(statements.readingStatement({ vehicle, dispenser, sequence, ...reading }, nonce))
  const signature = hexSignature(signerOf(key), statements.commitStatement(vehicle, dispenser, sequence, commitment))
  const calls: [Call, Call, Call] = [
    call('fuel.commit', organization, { vehicle, dispenser, sequence, commitment, signature }),
    call('fuel.declare', owner, { dispenser, commitment, volumeMicrolitre: declared }),
    call('fuel.reveal', organization, { commitment, ...reading, nonce }),
  ]
  return { commitment, calls }
}

const setting = (world: World, name: string): number => settingsOf(world.driver, 'fuel')[name] ?? 0
const someVehicle = (world: World) => world.some<records.VehicleRecord>('fuel/vehicles')
const region = (world: World): string => world.idOf('fuel/regions', 'region')
const dispenserName = (world: World): string => world.idOf('fuel/dispensers', 'dispenser')

const someDispenser = (world: World) =>
  world.some<records.DispenserRecord>('fuel/dispensers', ({ status }) => status === 'in-service')

function volume(world: World, { tankMicrolitre }: records.VehicleRecord): number {
  const most = Math.trunc(tankMicrolitre * (1 + setting(world, 'tankMarginPpm') / 1e6))
  const usual = 30 * LITRE + world.between(-2 * LITRE, 2 * LITRE)
  return world.mostly(usual, 0, 1, world.near(most), world.near(setting(world, 'volumeMinMicrolitre')))
}

const commit: Drafter = (world) => {
  const [vehicle, dispenser] = [someVehicle(world), someDispenser(world)]
  if (vehicle === undefined || dispenser === undefined) return undefined
  const reading = {
    volumeMicrolitre: volume(world, vehicle),
    samples: world.mostly(40, world.near(setting(world, 'samplesMin'))),
    stationary: world.chance(0.95),
    ...world.maybe(0.2, { levelAfterPpm: world.near(setting(world, 'levelMaxPpm')) }),
  }
  const { commitment, calls } = refuel(world.driver, vehicle.vehicle, dispenser.dispenser, 0, reading)
  world.reveals.set(commitment, calls[2].args as object)
  const edgeMs = world.pick([vehicle.keyUntilMs, vehicle.open[0]?.staleMs])
  const args = calls[0].args as { readonly sequence: number }
  const reused = world.chance(0.05) ? world.some<records.RefuelRecord>('fuel/refuels')?.commitment : undefined
  if (reused === undefined) return { from: vehicle.organization, args, edgeMs }
  const text = statements.commitStatement(vehicle.vehicle, dispenser.dispenser, args.sequence, reused)
  const signature = hexSignature(signerOf(vehicle.key), text)
  return { from: vehicle.organization, args: { ...args, commitment: reused, signature } }
}

const declare: Drafter = (world) => {
  const { driver } = world
  const open = world.some<records.RefuelRecord>('fuel/refuels', ({ declared }) => declared === null)
  if (open === undefined) return undefined
  const { dispenser, commitment, committed } = open
  const { owner, instrument } = driver.get(`fuel/dispensers/${dispenser}`) as records.DispenserRecord
  const volumeMicrolitre = volume(world, driver.get(`fuel/vehicles/${open.vehicle}`) as records.VehicleRecord)
  const pulser = driver.get<InstrumentRecord>(`pki/instruments/${instrument}`)
  const text = statements.declarationStatement(dispenser, commitment, volumeMicrolitre)
  const signature = pulser && signerOf(pulser.keys[defaultKey(pulser) - 1]?.key).sign(text)
  const args = { dispenser, commitment, volumeMicrolitre, signature }
  return { from: owner, args, edgeMs: committed.timeMs + setting(world, 'declareMs') }
}

const reveal: Drafter = (world) => {
  const open = world.some<records.RefuelRecord>('fuel/refuels', ({ declared }) => declared !== null)
  if (open === undefined) return undefined
  return {
    from: world.driver.get<records.VehicleRecord>(`fuel/vehicles/${open.vehicle}`)?.organization,
    args: world.reveals.get(open.commitment) ?? {},
    edgeMs: open.declared && open.declared.timeMs + setting(world, 'revealMs'),
  }
}

const inspect: Drafter = (world) => {
  const errorPpm = world.mostly(world.between(-2_000, 2_000), ...[-5_000, -3_000, 5_000].map((it) => world.near(it)))
  const latestMs = world.timeMs + setting(world, 'anchorMs')
  const args = {
    dispenser: dispenserName(world),
    errorPpm,
    uncertaintyPpm: world.between(1, 2_000),
    passed: Math.abs(errorPpm) < 3_000 || world.chance(0.5),
    untilMs: world.mostly(world.timeMs + DAY_MS, world.future(), world.near(latestMs)),
  }
  return { args }
}

const analyse: Drafter = (world) => {
  const id = region(world)
  const last = world.driver.get<records.AnalysisRecord>(`fuel/analyses/${id}`)
  return { args: { region: id }, edgeMs: last && last.at.timeMs + setting(world, 'analysisMs') }
}

const registerDispenser: Drafter = (world) => {
  const station = world.some<records.StationRecord>('fuel/stations')
  const instrument = world.maybe(0.25, someInstrument(world, 'active')?.scope.instrument)
  return (
    station && { from: station.owner, args: { dispenser: world.name('pump'), station: station.station, instrument } }
  )
}

const registerVehicle: Drafter = (world) => ({
  args: {
    vehicle: world.name('car'),
    tankMicrolitre: world.between(40 * LITRE, 80 * LITRE),
    sensorClass: world.pick(['obd', 'can', 'flow-meter']),
    key: keyAt('ed25519', world.below(4)).key,
  },
})

export const FUEL: Repertoire = {
  methods: {
    openRegion: [
      1,
      (world) => ({
        args: {
          region: world.mostly(`r${world.below(3)}`, world.name('region')),
          country: world.mostly('br', 'eu', 'xx'),
        },
      }),
    ],
    registerStation: [1, (world) => ({ args: { station: world.name('station'), region: region(world) } })],
    registerDispenser: [2, registerDispenser],
    withdrawDispenser: [
      0.5,
      (world) => {
        const it = someDispenser(world)
        return it && { from: it.owner, args: { dispenser: it.dispenser } }
      },
    ],
    registerVehicle: [2, registerVehicle],
    rotateKey: [
      1,
      (world) => {
        const it = someVehicle(world)
        return it && { from: it.organization, args: { vehicle: it.vehicle, key: keyAt('ed25519', world.below(4)).key } }
      },
    ],
    commit: [9, commit],
    declare: [10, declare],
    reveal: [10, reveal],
    inspect: [2, inspect],
    analyse: [3, analyse],
    ...SURVEYS.methods,
  },
  queries: {
    verdict: (world) => ({ dispenser: dispenserName(world) }),
    ranking: (world) => ({ region: region(world), limit: world.maybe(0.5, 3) }),
    dispenser: (world) => ({ dispenser: dispenserName(world) }),
    vehicle: (world) => ({ vehicle: world.idOf('fuel/vehicles', 'vehicle') }),
    station: (world) => ({ station: world.idOf('fuel/stations', 'station') }),
    refuel: (world) => ({ commitment: world.some<records.RefuelRecord>('fuel/refuels')?.commitment ?? world.hash() }),
    region: (world) => ({ region: region(world) }),
    parameters: () => ({}),
    ...SURVEYS.queries,
  },
}
