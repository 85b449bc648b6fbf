import { createHash } from 'node:crypto'
import type { Workload } from '../src/apps/benchmark/load.ts'
import { type Senders, transactionOf } from '../src/apps/benchmark/workloads.ts'
import { toHex } from '../src/base/bytes.ts'
import { nativeSuite } from '../src/base/crypto/native.ts'
import { ed25519PublicKey } from '../src/base/crypto/native-keys.ts'
import { commitArguments, commitReading, revealArguments } from '../src/entries/client.ts'
import { createSigner } from '../src/node/keys/signer.ts'

/**
 * Organizations that enrol the vehicles and own the dispensers. They must differ, since vehicles of the owner do not
 * count.
 */
export interface Parties {
  readonly enroller: string
  readonly owner: string
}

/** One call of the contract fuel, and the organization that sends it. */
export interface FuelCall {
  readonly from: string
  readonly method: string
  readonly args: Readonly<Record<string, unknown>>
}

const TANK_MICROLITRE = 60_000_000
const DISPENSERS = 100
const SAMPLES = 31

const vehicleId = (index: number): string => `bench-car-${index}`
const dispenserId = (index: number): string => `bench-pump-${index}`
/** Not secret. For benchmarks only. */
const vehicleSeed = (index: number): Uint8Array => createHash('sha256').update(`etalon bench car ${index}`).digest()

/** Registrations that are required before vehicles can refuel, in a valid order. */
export function registrations({ enroller, owner }: Parties, vehicles: number): FuelCall[][] {
  const list = (count: number, make: (index: number) => FuelCall): FuelCall[] =>
    Array.from({ length: count }, (_, index) => make(index))
  return [
    [{ from: enroller, method: 'openRegion', args: { region: 'bench', country: 'br' } }],
    [{ from: owner, method: 'registerStation', args: { station: 'bench', region: 'bench' } }],
    list(DISPENSERS, (index) => ({
      from: owner,
      method: 'registerDispenser',
      args: { dispenser: dispenserId(index), station: 'bench' },
    })),
    list(vehicles, (index) => ({
      from: enroller,
      method: 'registerVehicle',
      args: {
        vehicle: vehicleId(index),
        tankMicrolitre: TANK_MICROLITRE,
        sensorClass: 'obd',
        key: toHex(ed25519PublicKey(vehicleSeed(index))),
      },
    })),
  ]
}

/** Consecutive refuels of one vehicle, each at the next dispenser. */
export class Refuelling {
  readonly #parties: Parties
  readonly #index: number
  readonly #signer
  #sequence = 0

  constructor(parties: Parties, index: number) {
    this.#parties = parties
    this.#index = index
    const { sign } = createSigner(vehicleSeed(index))
    this.#signer = { keyType: 'ed25519' as const, publicKey: toHex(ed25519PublicKey(vehicleSeed(index))), sign }
  }

  /** The three calls of the next refuel, in order. */
  async next(): Promise<readonly [FuelCall, FuelCall, FuelCall]> {
    const sequence = ++this.#sequence
    const dispenser = dispenserId((this.#index * 7 + sequence) % DISPENSERS)
    const declared = 30_000_000 + ((sequence * 7_919) % 10_000_000)
    const opening = commitReading(nativeSuite, {
      vehicle: vehicleId(this.#index),
      dispenser,
      sequence,
      volumeMicrolitre: Math.round(declared * 0.99),
      samples: SAMPLES,
      stationary: true,
    })
    const { commitment } = opening
    const { enroller, owner } = this.#parties
    return [
      { from: enroller, method: 'commit', args: await commitArguments(opening, this.#signer) },
      { from: owner, method: 'declare', args: { dispenser, commitment, volumeMicrolitre: declared } },
      { from: enroller, method: 'reveal', args: revealArguments(opening) },
    ]
  }
}

/** Organizations of a development network that have the required roles. */
export const REFUEL_PARTIES = { enroller: 'nmi', owner: 'utility' } as const

/** Every client is a vehicle. Its registration is vouched in every mode. */
export function refuelWorkload(senders: Senders, vehicles: number): Workload {
  const cars = Array.from({ length: vehicles }, (_, index) => new Refuelling(REFUEL_PARTIES, index))
  /** The remaining calls of each vehicle's current refuel. */
  const waiting = new Map<number, FuelCall[]>()
  const from = (of: Senders, client: number, { from: organization, method, args }: FuelCall) =>
    transactionOf(of, organization, client, { contract: 'fuel', method, args })
  return {
    preparation: registrations(REFUEL_PARTIES, vehicles).map((calls) => ({
      count: calls.length,
      at: (index) => from({ ...senders, auth: 'vouched' }, 0, calls[index] as FuelCall),
    })),
    async next(client) {
      const remaining = waiting.get(client) ?? []
      const [call, ...rest] = remaining.length > 0 ? remaining : await (cars[client] as Refuelling).next()
      waiting.set(client, rest)
      return from(senders, client, call as FuelCall)
    },
    failed(client, { kind }) {
      if (kind !== 'lost') waiting.delete(client)
    },
  }
}
