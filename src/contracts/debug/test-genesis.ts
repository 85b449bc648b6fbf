import { assert } from '../../base/assert.ts'
import { toHex, utf8 } from '../../base/bytes.ts'
import { nobleSuite } from '../../base/crypto/noble.ts'
import { EtalonError } from '../../base/errors.ts'
import { DEVELOPMENT_ORGANIZATIONS } from '../../metrology/rules/development-organizations.ts'
import { DEFAULT_PARAMETERS, networkIdOf } from '../../protocol/codec/genesis.ts'
import {
  decodeTransaction,
  encodeTransaction,
  encodeTransactionBody,
  isRefused,
} from '../../protocol/codec/transaction.ts'
import type { Authentication, Genesis, Member, Role, TimeMs, Transaction } from '../../protocol/types/index.ts'
import { BUILT_IN_CONTRACTS } from '../built-in.ts'
import type { Contract } from '../engine/contract.ts'
import { newestVersions } from '../engine/next-version.ts'
import { refuseTakenNames } from '../taken-names.ts'

/** How a test network is founded. */
export interface TestGenesisOptions {
  /**
   * The network's organizations, each with a replica and therefore a vote. Defaults to those of `etalon up`: `nmi`,
   * `notified`, `maker` and `utility`.
   */
  readonly organizations?: readonly { readonly id: string; readonly roles: readonly Role[] }[]
  /** The initial time. Defaults to the start of 2026 (UTC). */
  readonly timeMs?: TimeMs
  /**
   * The initial version of each contract, keyed by name. Defaults to the newest. `null` leaves a contract that has
   * `byVotes` out of the genesis, so that it must be added by vote.
   */
  readonly versions?: Readonly<Record<string, string | null>>
}

/**
 * Who makes a test call: an organization id (its admin signs), an organization's member of a given kind (who signs), or
 * a client that the organization's replica vouches for.
 */
export type TestCaller =
  | string
  | { readonly organization: string; readonly kind: Member['kind'] }
  | { readonly organization: string; readonly client: string }

const START_MS = 1_767_225_600_000
const KINDS: readonly Member['kind'][] = ['admin', 'operator', 'client']
const { sha256 } = nobleSuite

/** Derives a placeholder public key. The test network does not verify signatures, so any 32 bytes will do. */
const keyOf = (organization: string, holder: string): Pick<Member, 'keyType' | 'publicKey'> => ({
  keyType: 'ed25519',
  publicKey: toHex(sha256(utf8(`${organization} ${holder}`))),
})

/** Returns the genesis of a test network, in which each organization has one member of each kind. */
export function genesisOf(contracts: readonly Contract[], options: TestGenesisOptions): Genesis {
  const { organizations = DEVELOPMENT_ORGANIZATIONS, timeMs = START_MS, versions } = options
  // Other taken names only cause a warning, so that the contracts of a network that was founded with one can be tested.
  const identities = contracts.filter(({ name }) => name === 'identity')
  refuseTakenNames(identities, BUILT_IN_CONTRACTS)
  const newest = newestVersions(contracts).toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const named = Object.entries({ ...Object.fromEntries(newest.map((it) => [it.name, it.version])), ...versions })
  return {
    format: 'etalon-genesis-1',
    network: 'test',
    createdMs: timeMs,
    organizations: organizations.map((organization) => ({
      name: organization.id,
      ...organization,
      members: KINDS.map((kind) => ({ name: kind, kind, ...keyOf(organization.id, kind) })),
    })),
    replicas: organizations.map(({ id: organization }, id) => ({
      id,
      organization,
      consensusKey: keyOf(organization, 'replica').publicKey,
      peerId: organization,
      addresses: [],
    })),
    parameters: DEFAULT_PARAMETERS,
    contracts: Object.fromEntries(named.filter((entry): entry is [string, string] => entry[1] !== null)),
  }
}

/** Returns a test network's time after a step forward. */
export function advanced(timeMs: TimeMs, ms: number): TimeMs {
  assert(Number.isSafeInteger(ms) && ms >= 0, `expected a whole number of ms that is not negative, got ${ms}`)
  return timeMs + ms
}

/** Makes the transactions of a test network's members. They are not signed. */
export class TestMembers {
  readonly founders: readonly string[]
  readonly #networkId: Uint8Array

  constructor(genesis: Genesis) {
    this.founders = genesis.organizations.map(({ id }) => id)
    this.#networkId = networkIdOf(sha256, genesis)
  }

  /** Encodes and decodes a call, so that the limits of a real transaction apply. @param seed makes its id unique */
  transactionOf(
    caller: TestCaller,
    call: Pick<Transaction, 'contract' | 'method' | 'args' | 'validUntilMs'>,
    seed: string,
  ): Transaction {
    const who = typeof caller === 'string' ? ({ organization: caller, kind: 'admin' } as const) : caller
    const { organization } = who
    if ('kind' in who && !this.founders.includes(organization)) {
      const remedy = `Call as one of ${this.founders.join(', ')}, or pass the option \`organizations\`.`
      throw EtalonError.reported('identity/unknown-key', `the test network has no keys of ${organization}`, remedy)
    }
    const authentication: Authentication =
      'client' in who ? { mode: 'vouched', client: who.client } : { mode: 'signed', ...keyOf(organization, who.kind) }
    const nonce = sha256(utf8(seed))
    const body = encodeTransactionBody(this.#networkId, { organization, authentication, ...call, nonce })
    const signature = new Uint8Array('client' in who ? 0 : 64)
    const transaction = decodeTransaction({ networkId: this.#networkId, sha256 }, encodeTransaction(body, signature))
    if (isRefused(transaction)) throw new EtalonError(transaction.refused, transaction.detail)
    return transaction
  }
}
