import { createHash, randomBytes } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { toHex } from '../../base/bytes.js'
import { compiledFile } from '../../base/compiled-file.js'
import { nativeSuite } from '../../base/crypto/native.js'
import { ed25519PublicKey } from '../../base/crypto/native-keys.js'
import { type EncodedTransaction, encodeCall, type Identity } from '../../client/index.js'
import { createSigner } from '../../node/keys/signer.js'
import type { Member } from '../../protocol/types/index.js'
import { Fleet, type FleetOrder } from './fleet.js'
import type { Next, Step, Workload } from './load.js'

/** What the clients of a development network send. */

export const WORKLOADS = ['order', 'log', 'readings'] as const

/** One of those, or the user's own. */
export type WorkloadName = (typeof WORKLOADS)[number] | 'module'

/** The module of the contract that the workload `order` calls. The path is the same from the bundle. */
export const ORDERING_CONTRACT = fileURLToPath(compiledFile('src/apps/benchmark/ordering-contract.js'))

/** Organization of a development network that registers meters. */
export const FLEET_MAKER = 'maker'

const VALID_FOR_MS = 50_000

/** Who sends the transactions. Client `i` belongs to the organization of replica `i`, modulo their number. */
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

/** Returns the transaction of a client. An organization without a replica signs it. */
export function transactionOf(senders: Senders, organization: string, client: number, call: Call): Next {
  const home = senders.organizations.indexOf(organization)
  const isSigned = senders.auth === 'signed' || home < 0
  const identity = isSigned ? signerOf(organization, client) : { organization, client: 'client' }
  const { contract, method, args } = call
  const valid = { contract, method, args, validUntilMs: Date.now() + VALID_FOR_MS }
  const transaction = encodeCall({ networkId: senders.networkId, sha256: nativeSuite.sha256 }, identity, valid)
  return { home: Math.max(0, home), isSigned, transaction: transaction as EncodedTransaction }
}

const fromClient = (senders: Senders, client: number, call: Call): Next =>
  transactionOf(senders, senders.organizations[client % senders.organizations.length] as string, client, call)

/** @param payload returns the next payload */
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

/** A new fleet is registered and sends one round of readings first, so that the state has its lasting size. */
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

/** Returns the members that a genesis needs, by organization. @param keys the organization and the number of each client */
export function membersOf(keys: readonly (readonly [string, number])[]): Record<string, Member[]> {
  const members: Record<string, Member[]> = {}
  for (const [organization, client] of new Map(keys.map((key) => [key.join(), key])).values()) {
    const publicKey = clientPublicKey(client, organization)
    members[organization] ??= []
    members[organization].push({ name: `bench-${client}`, keyType: 'ed25519', publicKey, kind: 'client' })
  }
  return members
}

/** Deriving a key costs more than the rest of a client's work for a transaction, so each key is derived once. */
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

/** A call for random bytes would cost a tenth of a client's CPU time, so payloads are cut from a longer text. */
let supply = ''

/** Returns a text that LevelDB cannot compress. */
export function randomText(length: number): string {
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
