import type { ContractVersion, Member, Role } from '../../protocol/types/index.ts'
import type { Contract, Method, Query, RefusalEntry, Refusals } from './contract.ts'
import { plainSchema } from './schema.ts'

/**
 * Describes a contract set as plain data. The OpenAPI document, the CLI help and the documentation are generated from
 * this description.
 */

/** A JSON Schema. */
export type JsonSchema = Readonly<Record<string, unknown>>

/** A stable code or name with its meaning. */
export interface Meaning {
  /** The refusal's code, or the event's name. */
  readonly code: string
  /** The meaning of the refusal or event, for display. */
  readonly text: string
}

/** A refusal with its meaning and what the caller can do. */
export interface RefusalMeaning extends Meaning {
  /** What the caller can do. */
  readonly remedy: string
}

/** Description of a query. `args` is a JSON Schema. */
export interface QueryDescription {
  /** Name within the contract. */
  readonly name: string
  /** What the method or query does. */
  readonly summary: string
  readonly args: JsonSchema
  readonly refusals: readonly RefusalMeaning[]
}

/** Description of a method, including who may call it. */
export interface MethodDescription extends QueryDescription {
  /** Roles that may call the method. Empty means any organization. */
  readonly roles: readonly Role[]
  /** Member kinds that may call the method. Empty means any member. */
  readonly kinds: readonly Member['kind'][]
  /** Whether a call must be signed with the member's own key. */
  readonly signed: boolean
  /** A call's cost in units. For deployed code, each unit buys 10,000 fuel. */
  readonly cost?: number
  readonly events: readonly Meaning[]
}

/** Description of a contract. */
export interface ContractDescription extends Pick<ContractVersion, 'name' | 'version'> {
  /** Present only for code deployed from the ledger. */
  readonly deployed?: Pick<Required<ContractVersion>, 'engine'> & {
    /** SHA-256 of the file. */
    readonly code: string
  }
  /** What the contract is for. */
  readonly summary: string
  /** Other contracts whose state it may read. */
  readonly reads: readonly string[]
  readonly methods: readonly MethodDescription[]
  readonly queries: readonly QueryDescription[]
}

export function describeContracts(contracts: readonly Contract[]): readonly ContractDescription[] {
  return contracts.map((contract) => ({
    name: contract.name,
    version: contract.version,
    summary: contract.summary,
    reads: contract.reads,
    methods: Object.entries(contract.methods).map(([name, method]) => describeMethod(contract, name, method)),
    queries: Object.entries(contract.queries).map(([name, query]) => describeQuery(contract, name, query)),
  }))
}

function describeMethod(contract: Contract, name: string, method: Method): MethodDescription {
  return {
    ...describeQuery(contract, name, method),
    roles: method.roles === 'any' ? [] : method.roles,
    kinds: method.kinds ?? [],
    signed: method.signed === true,
    cost: method.cost ?? 1,
    events: meanings(method.events, contract.events),
  }
}

function describeQuery(contract: Contract, name: string, query: Query | Method): QueryDescription {
  return {
    name,
    summary: query.summary,
    args: plainSchema(query.args),
    refusals: query.refusals.flatMap((code) => refusalMeaning(code, contract.refusals[code])),
  }
}

function meanings(codes: readonly string[], texts: Readonly<Record<string, string>>): readonly Meaning[] {
  return codes.map((code) => ({ code, text: texts[code] ?? '' }))
}

function refusalMeaning(code: string, refusal: RefusalEntry | undefined): readonly RefusalMeaning[] {
  return refusal === undefined ? [] : [{ code, text: `${refusal.title}.`, remedy: refusal.remedy }]
}

/** Converts a map of refusals to a list of their codes, meanings and remedies. */
export const refusalMeanings = (refusals: Refusals): readonly RefusalMeaning[] =>
  Object.entries(refusals).flatMap(([code, refusal]) => refusalMeaning(code, refusal))

/** Refusals by the runtime, possible for every contract. */
export const RUNTIME_REFUSALS = {
  'runtime/unknown-contract': {
    title: 'The network has no contract with this name',
    remedy: 'Run `etalon contracts` to list the contracts.',
  },
  'runtime/unknown-method': {
    title: 'The contract has no method with this name',
    remedy: 'Run `etalon contracts CONTRACT` to list the methods.',
  },
  'runtime/unknown-query': {
    title: 'The contract has no query with this name',
    remedy: 'Run `etalon contracts CONTRACT` to list the queries.',
  },
  'runtime/invalid-arguments': {
    title: 'The arguments do not match the schema. The detail gives the path and the expected value',
    remedy: 'Correct the argument named in the detail.',
  },
  'runtime/signature-required': {
    title: "The method requires a signature from the member's own key",
    remedy: 'Submit with a member key (`--key`), not a token.',
  },
  'runtime/contract-fault': {
    title: 'The contract failed in the same way on every replica. Nothing was changed',
    remedy: "Send the cause to the contract's author. It is in the replica's log, and `etalon up` prints it.",
  },
  'runtime/answer-too-large': {
    title: 'The answer to the query is too large',
    remedy: 'Ask for a smaller page, usually with the argument `limit`.',
  },
  'identity/unknown-organization': {
    title: 'No organization with this id is enrolled',
    remedy: 'Check the id with `etalon org list`.',
  },
  'identity/organization-expelled': {
    title: 'The organization was expelled by vote. Nobody can act for it any more',
    remedy: 'Submit as another organization.',
  },
  'identity/keys-frozen': {
    title: 'A vote gave the organization a new admin. No key can be enrolled or rotated until the takeover',
    remedy:
      'Wait for the new admin. If you did not ask for one, have the others vote on `etalon org propose keep-admins`.',
  },
  'identity/unknown-key': {
    title: 'The key is not enrolled, or it is retired',
    remedy: 'Use another key, or have an admin enroll this one.',
  },
  'identity/wrong-organization': {
    title: 'The key does not belong to the organization named in the transaction',
    remedy: "Name the key's organization.",
  },
  'identity/invalid-client': {
    title: "The vouched client's name is empty or too long",
    remedy: 'Choose a client name of 1 to 64 characters.',
  },
  'identity/not-authorized': {
    title: 'The caller lacks the role or kind that the method requires, or is limited to other calls',
    remedy:
      "Run `etalon contracts CONTRACT METHOD` to see who may call the method, `etalon org show ORG --members` for a member's limits, and `etalon doctor` at its replica for a token's.",
  },
} as const satisfies Refusals

export type RuntimeRefusalCode = keyof typeof RUNTIME_REFUSALS
