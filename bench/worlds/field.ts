import { toHex, utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { DAY_MS } from '../../src/base/units.ts'
import { FUEL_VERSIONS } from '../../src/contracts/fuel/index.ts'
import { type DispenserFinding, type FindingsRecord, OPEN_REFUELS_MAX } from '../../src/contracts/fuel/model.ts'
import { IDENTITY_VERSIONS } from '../../src/contracts/identity/index.ts'
import { PKI_VERSIONS } from '../../src/contracts/pki/index.ts'
import { readingStatement } from '../../src/metrology/rules/fuel/statements.ts'
import type { Role } from '../../src/protocol/types/index.ts'
import { type City, type Refuel, TANK_MICROLITRE } from './city.ts'
import { MemoryLedger, type Organizations, resultOf } from './memory-ledger.ts'
import { ENROLLERS, STATION_DISPENSERS, type World } from './worlds.ts'

/** Number of refuels per block. */
const BATCH = 300
const REGION = 'city'
const SAMPLES = 31

const enroller = (number: number): string => `enroller-${number}`
const dispenserId = (number: number): string => `dispenser-${number}`
const vehicleId = (number: number): string => `vehicle-${number}`

const SIGNATURE = '00'.repeat(64)
const KEY = '11'.repeat(32)

const ORGANIZATIONS: Organizations = [
  ['institute', ['nmi']],
  ['owner', ['owner']],
  ...Array.from({ length: ENROLLERS }, (_, i) => [enroller(i), ['enroller'] as readonly Role[]] as const),
]

/** The fuel contract of one network, with its state in memory. */
export class Field {
  readonly #ledger = new MemoryLedger([...FUEL_VERSIONS, ...IDENTITY_VERSIONS, ...PKI_VERSIONS], '1.0.0', ORGANIZATIONS)
  readonly #world: World
  readonly #sequences: number[]
  /** Number of accepted readings per dispenser. */
  readonly counted: number[]

  constructor(world: World, city: City, anchored: boolean) {
    this.#world = world
    this.#sequences = city.enrollers.map(() => 0)
    this.counted = new Array<number>(world.dispensers).fill(0)
    this.#ledger.timeMs = DAY_MS
    this.#ledger.block([this.#ledger.call('institute', 'openRegion', { region: REGION, country: 'br' }, true)])
    this.#register(world, city)
    if (!anchored) return
    const untilMs = this.#ledger.timeMs + 300 * DAY_MS
    this.#ledger.block(
      [...city.inspected].map((number) => {
        const args = { dispenser: dispenserId(number), errorPpm: 0, uncertaintyPpm: 1_000, passed: true, untilMs }
        return this.#ledger.call('institute', 'inspect', args, true)
      }),
    )
  }

  #register({ dispensers }: World, { enrollers }: City): void {
    const stations = Math.ceil(dispensers / STATION_DISPENSERS)
    this.#ledger.block(
      Array.from({ length: stations }, (_, i) =>
        this.#ledger.call('owner', 'registerStation', { station: `station-${i}`, region: REGION }),
      ),
    )
    this.#ledger.block(
      Array.from({ length: dispensers }, (_, i) =>
        this.#ledger.call('owner', 'registerDispenser', {
          dispenser: dispenserId(i),
          station: `station-${Math.floor(i / STATION_DISPENSERS)}`,
        }),
      ),
    )
    this.#ledger.block(
      enrollers.map((number, i) =>
        this.#ledger.call(enroller(number), 'registerVehicle', {
          vehicle: vehicleId(i),
          tankMicrolitre: TANK_MICROLITRE,
          sensorClass: 'obd',
          key: KEY,
        }),
      ),
    )
  }

  /** Commits, declares and reveals. The refuels of a batch pass each stage in the same block. */
  refuel(refuels: readonly Refuel[], enrollers: readonly number[], stepMs: number): void {
    for (const batch of batchesOf(refuels)) {
      this.#ledger.timeMs += stepMs * batch.length
      const stages = batch.map((refuel) => this.#stages(refuel, enrollers[refuel.vehicle] as number))
      this.#ledger.block(stages.map(({ commit }) => commit))
      this.#ledger.block(stages.map(({ declare }) => declare))
      const revealed = this.#ledger.block(stages.map(({ reveal }) => reveal))
      revealed.forEach(({ result }, i) => {
        const { dispenser } = batch[i] as Refuel
        if (resultOf<{ counting: string }>(result).counting !== 'counted') return
        this.counted[dispenser] = (this.counted[dispenser] ?? 0) + 1
      })
    }
  }

  #stages(refuel: Refuel, organization: number) {
    const { vehicle, dispenser, declaredMicrolitre, measuredMicrolitre, levelAfterPpm } = refuel
    const sequence = (this.#sequences[vehicle] ?? 0) + 1
    this.#sequences[vehicle] = sequence
    const level = levelAfterPpm === undefined ? {} : { levelAfterPpm }
    const reading = { volumeMicrolitre: measuredMicrolitre, samples: SAMPLES, stationary: true, ...level }
    const ids = { vehicle: vehicleId(vehicle), dispenser: dispenserId(dispenser) }
    const nonce = this.#ledger.serial.toString(16).padStart(64, '0')
    const commitment = toHex(nativeSuite.sha256(utf8(readingStatement({ ...ids, sequence, ...reading }, nonce))))
    const from = enroller(organization)
    return {
      commit: this.#ledger.call(from, 'commit', { ...ids, sequence, commitment, signature: SIGNATURE }),
      declare: this.#ledger.call('owner', 'declare', {
        dispenser: ids.dispenser,
        commitment,
        volumeMicrolitre: declaredMicrolitre,
      }),
      reveal: this.#ledger.call(from, 'reveal', { commitment, ...reading, nonce }),
    }
  }

  /** The finding for each dispenser, from a new analysis. */
  analyse(): DispenserFinding[] {
    this.#ledger.timeMs += 60_000
    this.#ledger.block([this.#ledger.call('institute', 'analyse', { region: REGION })])
    const records = [...this.#ledger.state.keys()].filter((key) => key.startsWith('fuel/findings/')).sort()
    const findings = records.flatMap(
      (key) => resultOf<FindingsRecord>(this.#ledger.state.get(key) as Uint8Array).findings as DispenserFinding[],
    )
    if (findings.length !== this.#world.dispensers) throw new Error(`${findings.length} findings`)
    return findings
  }
}

/** Splits a list so that no vehicle has more than `OPEN_REFUELS_MAX` open refuels. */
function batchesOf(refuels: readonly Refuel[]): Refuel[][] {
  const batches: Refuel[][] = []
  let batch: Refuel[] = []
  let under = new Map<number, number>()
  for (const refuel of refuels) {
    const count = (under.get(refuel.vehicle) ?? 0) + 1
    if (batch.length >= BATCH || count > OPEN_REFUELS_MAX) {
      batches.push(batch)
      batch = []
      under = new Map()
    }
    under.set(refuel.vehicle, batch.length === 0 ? 1 : count)
    batch.push(refuel)
  }
  if (batch.length > 0) batches.push(batch)
  return batches
}
