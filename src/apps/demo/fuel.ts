import { randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import type { Random } from '../../base/random.ts'
import type { MemberKey } from '../../client/index.ts'
import { createSigner } from '../../node/keys/index.ts'
import { commitArguments, commitReading, revealArguments } from '../fuel/index.ts'
import type { Scene, Stage } from './stage.ts'

/** The stations of the analysed region, and those of a second region where an inspection found under-delivery. */
const STATIONS = ['airport', 'bridge', 'harbour', 'market']
const INSPECTED_STATIONS = ['valley']
const DISPENSERS_PER_STATION = 2
/** The largest under-delivery that Brazilian regulations permit, in ppm. */
const SHORTAGE_PPM_MAX = 5_000
/** The organizations that enroll vehicles. The dispensers' owner is not one of them. */
const ENROLLERS = ['nmi', 'notified', 'maker']
const VEHICLES_PER_ENROLLER = 6
const PAUSE_MS = 1_000
const YEAR_MS = 365 * 24 * 3_600_000

/**
 * The next three constants are fractions. `SHORTAGE` is the share of the declared volume that the cheating dispenser
 * withholds. The other two are the standard deviations of the sensor error, per vehicle and per refuel.
 */
const SHORTAGE = 0.08
const VEHICLE_DEVIATION = 0.03
const REFUEL_DEVIATION = 0.04

const TANK_MICROLITRE = 60_000_000
/** Smallest refuel. The largest is twice as large. */
const VOLUME_MICROLITRE_MIN = 20_000_000
const SAMPLES = 31

interface Vehicle {
  readonly id: string
  readonly organization: string
  readonly key: Pick<MemberKey, 'signer'>['signer']
  /** The constant relative error of the vehicle's sensor. */
  readonly bias: number
}

/** A region where one of eight dispensers delivers less than it declares, which the vehicles' readings reveal. */
export const fuelScene: Scene = {
  name: 'fuel',
  mark: 'fuel/regions/south',
  async play(stage) {
    const [, failing] = await openRegion(stage, 'south', INSPECTED_STATIONS)
    await inspect(stage, failing as string, -21_000)
    const region = 'north'
    const dispensers = await openRegion(stage, region, STATIONS)
    const cheating = dispensers.at(-1) as string
    await inspect(stage, dispensers[0] as string, 1_200)
    await inspect(stage, dispensers[3] as string, -400)
    const vehicles = await enroll(stage)
    for (let round = 0; round < dispensers.length; round++) {
      const refuels = vehicles.map(async (vehicle, i) => {
        const number = (i + round) % dispensers.length
        const dispenser = dispensers[number] as string
        if (dispenser === cheating) await refuel(stage, vehicle, dispenser, round + 1, SHORTAGE)
        // Some dispensers have few customers, so their estimates are less certain.
        else if (!stage.random.chance(number / 10)) await refuel(stage, vehicle, dispenser, round + 1, 0)
      })
      await allFinished(refuels)
      await stage.step('pause', () => setTimeout(PAUSE_MS))
    }
    await stage.submit('notified', 'fuel', 'analyse', { region })
  },
}

/** Creates a region with its stations, and returns the ids of their dispensers. */
async function openRegion(stage: Stage, region: string, stations: readonly string[]): Promise<readonly string[]> {
  await stage.submit('nmi', 'fuel', 'openRegion', { region, country: 'br' })
  const dispensers: string[] = []
  for (const station of stations) {
    await stage.submit('utility', 'fuel', 'registerStation', { station, region })
    for (let number = 1; number <= DISPENSERS_PER_STATION; number++) {
      const dispenser = `${station}-${number}`
      await stage.submit('utility', 'fuel', 'registerDispenser', { dispenser, station })
      dispensers.push(dispenser)
    }
  }
  return dispensers
}

const inspect = (stage: Stage, dispenser: string, errorPpm: number) =>
  stage.submit('notified', 'fuel', 'inspect', {
    dispenser,
    errorPpm,
    uncertaintyPpm: 500,
    passed: errorPpm >= -SHORTAGE_PPM_MAX,
    untilMs: Date.now() + YEAR_MS,
  })

function enroll(stage: Stage): Promise<readonly Vehicle[]> {
  const vehicles = ENROLLERS.flatMap((organization) =>
    Array.from({ length: VEHICLES_PER_ENROLLER }, async (_, i) => {
      const id = `car-${organization}-${i + 1}`
      const bias = VEHICLE_DEVIATION * normal(stage.random)
      const seed = Buffer.from(await stage.step('key', () => toHex(randomBytes(32))), 'hex')
      const publicKey = toHex(ed25519PublicKey(seed))
      const vehicle = { vehicle: id, tankMicrolitre: TANK_MICROLITRE, sensorClass: 'obd', key: publicKey } as const
      await stage.step(id, (submit) => submit(organization, 'fuel', 'registerVehicle', vehicle))
      return { id, organization, key: { keyType: 'ed25519', publicKey, ...createSigner(seed) } as const, bias }
    }),
  )
  return allFinished(vehicles)
}

/** The vehicle commits to its reading, the dispenser declares the volume, and the vehicle reveals the reading. */
async function refuel(stage: Stage, vehicle: Vehicle, dispenser: string, sequence: number, shortage: number) {
  const declared = VOLUME_MICROLITRE_MIN + stage.random.below(VOLUME_MICROLITRE_MIN)
  const error = vehicle.bias + REFUEL_DEVIATION * normal(stage.random)
  const volumeMicrolitre = Math.round(declared * (1 - shortage) * (1 + error))
  const reading = { vehicle: vehicle.id, dispenser, sequence, volumeMicrolitre, samples: SAMPLES, stationary: true }
  const opening = commitReading(nativeSuite, reading)
  const { commitment } = opening
  await stage.step(`refuel of ${vehicle.id} at ${dispenser}`, async (submit) => {
    await submit(vehicle.organization, 'fuel', 'commit', await commitArguments(opening, vehicle.key))
    await submit('utility', 'fuel', 'declare', { dispenser, commitment, volumeMicrolitre: declared })
    await submit(vehicle.organization, 'fuel', 'reveal', revealArguments(opening))
  })
}

/** Like `Promise.all`, but waits for all steps to settle before it rejects. */
async function allFinished<T>(steps: readonly Promise<T>[]): Promise<readonly T[]> {
  await Promise.allSettled(steps)
  return Promise.all(steps)
}

/** Returns an approximately standard normal value, computed from the sum of twelve uniform ones. */
function normal(random: Random): number {
  const steps = 1_000_000
  const sum = Array.from({ length: 12 }, () => random.below(steps)).reduce((total, value) => total + value, 0)
  return sum / steps - 6
}
