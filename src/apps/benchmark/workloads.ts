import { createHash, randomBytes, randomInt } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { toHex } from '../../base/bytes.ts'
import { compiledFile } from '../../base/compiled-file.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { type Content, Payloads } from '../../base/payloads.ts'
import { type EncodedTransaction, encodeCall, type Identity } from '../../client/index.ts'
import { createSigner } from '../../node/keys/index.ts'
import type { Member } from '../../protocol/types/index.ts'
import { Fleet, type FleetOrder } from './fleet.ts'
import type { Next, Step, Workload } from './load.ts'

/** The workloads that a benchmark's clients send to a development network. */

export const WORKLOADS = ['order', 'log', 'readings'] as const

/** A built-in workload, or `module` for the user's own. */
export type WorkloadName = (typeof WORKLOADS)[number] | 'module'

/**
 * Path of the contract module that the `order` workload calls. The path also works when the CLI runs from its bundle.
 */
export const ORDERING_CONTRACT = fileURLToPath(compiledFile('src/apps/benchmark/ordering-contract.js'))

/** The organization that registers meters in a development network. */
export const FLEET_MAKER = 'maker'

const VALID_FOR_MS = 50_000

/** Describes who sends the transactions. Client `i` belongs to `organizations[i % organizations.length]`. */
export interface Senders {
  readonly networkId: Uint8Array
  /** The organization of each replica that the clients use. */
  readonly organizations: readonly string[]
  readonly auth: 'signed' | 'vouched'
}

export interface Call {
  readonly contract: string
  readonly method: string
  readonly args: unknown
}

/** Encodes a client's transaction. It is always signed if the organization has no replica to vouch for it. */
export function transactionOf(senders: Senders, organization: string, client: number, call: Call): Next {
  const home = senders.organizations.indexOf(organization)
  const isSigned = senders.auth === 'signed' || home < 0
  const identity = isSigned ? signerOf(organization, client) : { organization, client: 'client' }
  const { contract, method, args } = call
  const valid = { contract, method, args, validUntilMs: Date.now() + VALID_FOR_MS, publishPersonalData: true }
  const transaction = encodeCall({ networkId: senders.networkId, sha256: nativeSuite.sha256 }, identity, valid)
  return { home: Math.max(0, home), isSigned, transaction: transaction as EncodedTransaction }
}

const fromClient = (senders: Senders, client: number, call: Call): Next =>
  transactionOf(senders, senders.organizations[client % senders.organizations.length] as string, client, call)

/** Returns a workload whose transactions each carry a string. @param payload returns the next such string */
export function textWorkload(
  senders: Senders,
  name: 'order' | 'log',
  payload: () => string,
): { next(client: number): Next } {
  const callOf = (client: number): Call =>
    name === 'order'
      ? { contract: 'ordering', method: 'order', args: { payload: payload() } }
      : {
          contract: 'logbook',
          method: 'append',
          args: { category: 'bench', subject: `client-${client}`, payload: payload() },
        }
  return { next: (client) => fromClient(senders, client, callOf(client)) }
}

/**
 * Returns a workload of meter readings. A new fleet first registers and sends one round of readings, so that the state
 * has reached its steady size before the measurement.
 */
export function fleetWorkload(senders: Senders, order: FleetOrder): Workload {
  const fleet = new Fleet(order)
  const reading = (client: number): Next =>
    fromClient(senders, client, { contract: 'pki', method: 'anchor', args: fleet.nextReading() })
  const registration = (index: number): Next => {
    const call = { contract: 'pki', method: 'propose', args: fleet.proposal(fleet.first + index, FLEET_MAKER) }
    return transactionOf({ ...senders, auth: 'vouched' }, FLEET_MAKER, 0, call)
  }
  const preparation: readonly Step[] = [
    { name: 'registration', count: fleet.size, at: registration },
    { name: 'firstReading', count: fleet.size, at: (index) => reading(index % senders.organizations.length) },
  ]
  return { preparation: fleet.isNew ? preparation : [], next: reading, end: () => fleet.save() }
}

/**
 * Returns the client members to put in the genesis, grouped by organization.
 * @param keys each client's organization and number
 */
export function membersOf(keys: readonly (readonly [string, number])[]): Record<string, Member[]> {
  const members: Record<string, Member[]> = {}
  for (const [organization, client] of new Map(keys.map((key) => [key.join(), key])).values()) {
    const publicKey = clientPublicKey(client, organization)
    members[organization] ??= []
    members[organization].push({ name: `bench-${client}`, keyType: 'ed25519', publicKey, kind: 'client' })
  }
  return members
}

/** Caches signers, because deriving a key costs more than all of a client's other work for a transaction. */
const signers = new Map<string, Identity>()

function signerOf(organization: string, client: number): Identity {
  const name = `${organization} ${client}`
  const known = signers.get(name)
  if (known !== undefined) return known
  const { sign } = createSigner(clientSeed(client, organization))
  const signer = { keyType: 'ed25519', publicKey: clientPublicKey(client, organization), sign } as const
  const identity = { organization, signer }
  signers.set(name, identity)
  return identity
}

const payloads = new Payloads(randomInt(2 ** 32), randomBytes)

/** Returns random base64 of that length, or else an invented reading. Each process draws different ones. */
export const randomText = (length: number, content: Content = 'random'): string => payloads.text(content, length)

/**
 * Returns the key seed of a benchmark client. It is not secret, so that both the genesis and the load generator can
 * derive it without a key file.
 */
export const clientSeed = (index: number, organization = ''): Uint8Array =>
  createHash('sha256').update(`etalon bench client ${index} ${organization}`).digest()

export const clientPublicKey = (index: number, organization = ''): string =>
  toHex(ed25519PublicKey(clientSeed(index, organization)))
