import { createHash, randomBytes } from 'node:crypto'
import { toHex } from '../src/base/bytes.js'
import type { Identity } from '../src/client/index.js'
import { ed25519PublicKey } from '../src/crypto/native-keys.js'
import { createSigner } from '../src/node/signer.js'
import { Fleet, type FleetOrder } from './fleet.js'
import { type FuelCall, Refuelling, registrations } from './refuels.js'

/** Options of the process that runs the clients. */
export interface LoadOrder {
  readonly genesis: string
  readonly replicas: readonly { readonly organization: string; readonly url: string; readonly token: string }[]
  readonly auth: 'signed' | 'vouched'
  /**
   * `append`: clients append logbook entries. `refuel`: every client is a vehicle that commits, waits for the
   * declaration, and reveals. `fleet`: clients anchor the readings of all meters in turn.
   */
  readonly workload: 'append' | 'refuel' | 'fleet'
  readonly fleet?: FleetOrder | undefined
  /** Transactions per second of all clients together. As many as possible by default. */
  readonly rate?: number | undefined
  readonly clients: number
  readonly payloadBytes: number
  /** Send random text, which LevelDB cannot compress, instead of one repeated letter. */
  readonly randomPayload: boolean
  readonly measureMs: number
  /** Measure from the first transaction on, instead of waiting for the message `measure`. */
  readonly atOnce: boolean
}

/** The next transaction of a client, and the index in `replicas` of the organization that sends it. */
export interface Next {
  readonly home: number
  readonly identity: Identity
  readonly call: { readonly contract: string; readonly method: string; readonly args: unknown }
}

/** Transactions that must be final before the load, in any order. */
export interface Step {
  /** A step with a name is measured. */
  readonly name?: string
  readonly count: number
  at(index: number): Next
}

/** What the clients of a benchmark send. */
export interface Workload {
  preparation?(): readonly Step[]
  next(client: number): Next | Promise<Next>
  /** The last transaction of a client was refused. */
  startAnew?(client: number): void
  /** The load is over. */
  end?(): void
}

export function workloadOf(order: LoadOrder): Workload {
  if (order.fleet !== undefined) return fleetClients(order, new Fleet(order.fleet))
  return order.workload === 'refuel' ? new RefuelClients(order) : appendingClients(order)
}

function appendingClients(order: LoadOrder): Workload {
  const same = 'm'.repeat(order.payloadBytes)
  return {
    next(index) {
      const payload = order.randomPayload ? randomText(order.payloadBytes) : same
      const args = { category: 'bench', subject: `client-${index}`, payload }
      return fromClient(order, index, { contract: 'logbook', method: 'append', args })
    },
  }
}

/** Organization of a development network that registers meters. */
export const FLEET_MAKER = 'maker'

/** A new fleet is registered and sends one round of readings first, so that the state has its lasting size. */
function fleetClients(order: LoadOrder, fleet: Fleet): Workload {
  // Without a replica of its own, the manufacturer signs.
  const home = order.replicas.findIndex(({ organization }) => organization === FLEET_MAKER)
  const maker = { home: Math.max(0, home), identity: identityIn(home < 0 ? 'signed' : 'vouched', FLEET_MAKER, 0) }
  const reading = (index: number): Next =>
    fromClient(order, index, { contract: 'pki', method: 'anchor', args: fleet.nextReading() })
  const registration = (index: number): Next => ({
    ...maker,
    call: { contract: 'pki', method: 'propose', args: fleet.proposal(index, FLEET_MAKER) },
  })
  const steps: readonly Step[] = [
    { name: 'registration', count: fleet.size, at: registration },
    { name: 'firstReading', count: fleet.size, at: (index) => reading(index % order.clients) },
  ]
  return { preparation: () => (fleet.isNew ? steps : []), next: reading, end: () => fleet.save() }
}

const fromClient = (order: LoadOrder, index: number, call: Next['call']): Next => ({
  home: index % order.replicas.length,
  identity: identityOf(order, index),
  call,
})

const vouched = (organization: string): Identity => ({ organization, client: 'client' })

function homeOf({ replicas }: LoadOrder, from: string): number {
  const home = replicas.findIndex(({ organization }) => organization === from)
  if (home < 0) throw new Error(`this load needs a replica of ${from}`)
  return home
}

/**
 * Vehicles, each with the remaining calls of its current refuel. The first permitted organization enrols them, and
 * another one owns the dispensers.
 */
class RefuelClients implements Workload {
  readonly #order: LoadOrder
  readonly #cars: readonly Refuelling[]
  readonly #waiting = new Map<number, FuelCall[]>()

  constructor(order: LoadOrder) {
    this.#order = order
    this.#cars = Array.from({ length: order.clients }, (_, index) => new Refuelling(REFUEL_PARTIES, index))
  }

  /** Vouched in every mode: each organization has one client with a token. */
  preparation(): readonly Step[] {
    return registrations(REFUEL_PARTIES, this.#order.clients).map((calls) => ({
      count: calls.length,
      at: (index) => this.#nextOf(calls[index] as FuelCall, vouched((calls[index] as FuelCall).from)),
    }))
  }

  async next(index: number): Promise<Next> {
    let calls = this.#waiting.get(index) ?? []
    if (calls.length === 0) {
      calls = [...(await (this.#cars[index] as Refuelling).next())]
      this.#waiting.set(index, calls)
    }
    const call = calls.shift() as FuelCall
    return this.#nextOf(call, identityIn(this.#order.auth, call.from, index))
  }

  startAnew(index: number): void {
    this.#waiting.delete(index)
  }

  #nextOf({ from, method, args }: FuelCall, identity: Identity): Next {
    return { home: homeOf(this.#order, from), identity, call: { contract: 'fuel', method, args } }
  }
}

/** Organizations of a development network that have the required roles. */
export const REFUEL_PARTIES = { enroller: 'nmi', owner: 'utility' } as const

function identityOf({ auth, replicas }: LoadOrder, index: number): Identity {
  const { organization } = replicas[index % replicas.length] as { organization: string }
  return identityIn(auth, organization, index)
}

/** Deriving a key costs more than the rest of a client's work for a transaction, so each key is derived once. */
const identities = new Map<string, Identity>()

function identityIn(auth: LoadOrder['auth'], organization: string, index: number): Identity {
  if (auth === 'vouched') return vouched(organization)
  const name = `${organization} ${index}`
  const known = identities.get(name)
  if (known !== undefined) return known
  const { sign } = createSigner(clientSeed(index, organization))
  const signer = { keyType: 'ed25519', publicKey: clientPublicKey(index, organization), sign } as const
  const identity = { organization, signer }
  identities.set(name, identity)
  return identity
}

/** A call for random bytes would cost a tenth of a client's CPU time, so payloads are cut from a longer text. */
let supply = ''

function randomText(length: number): string {
  if (supply.length < length) supply = randomBytes(48 * 1024).toString('base64')
  const text = supply.slice(0, length)
  supply = supply.slice(length)
  return text
}

/** Seed of the key of a benchmark client. It is not secret, so that genesis and load can derive it without a file. */
export const clientSeed = (index: number, organization = ''): Uint8Array =>
  createHash('sha256').update(`etalon bench client ${index} ${organization}`).digest()

export const clientPublicKey = (index: number, organization = ''): string =>
  toHex(ed25519PublicKey(clientSeed(index, organization)))
