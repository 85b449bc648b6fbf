import { Compile } from 'typebox/compile'
import { assert } from '../../base/assert.ts'
import { toHex, utf8 } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import {
  CONTRACT_NAME,
  CONTRACT_VERSION,
  CONTRACT_VERSIONS_MAX,
  type ContractVersion,
  type Digest,
  VERSION_LENGTH_MAX,
} from '../../protocol/types/index.ts'
import { encodeCanonical } from './canonical.ts'
import type { Contract, Json, Method, Query, RefusalEntry, Refusals } from './contract.ts'
import { RUNTIME_REFUSALS } from './describe.ts'
import { keywordProblem, type SchemaUse } from './keywords.ts'
import { refinementsIn } from './refine.ts'
import { assertBounded, explain, rulesOf } from './schema.ts'
import type { Schema } from './type.ts'

/** Runs a piece of contract code, possibly under supervision. */
export type RunCode = <T>(code: () => T) => T

/** Returns the runner for a contract's code. @param name a method name, a query name, or `genesis` */
export type RunnerOf = (contract: Contract, name: string) => RunCode

export const runDirectly: RunCode = (code) => code()

/** A method or query with its compiled schema. */
export interface Entry<D extends Method | Query> {
  readonly contract: Contract
  readonly code: Digest
  readonly name: string
  readonly definition: D
  readonly refusals: ReadonlySet<string>
  readonly run: RunCode
  fits(value: unknown): boolean
  /**
   * Present only for deployed code, where `fits` always returns true. Describes an argument mismatch that the code
   * itself is certain to reject.
   */
  earlyProblem?(args: unknown, bytes: number): string | undefined
}

/** Fixed code hashes of contract versions, keyed by `<name>@<version>`. */
export type CodeHashes = Readonly<Record<string, Digest>>

export interface Registered {
  readonly contract: Contract
  /** The version's fixed code hash if it has one, and otherwise the SHA-256 of its declaration. */
  readonly code: Digest
  /** The number of the sandbox engine. Present only for deployed code, where `code` is the SHA-256 of the file. */
  readonly engine?: number
  readonly methods: ReadonlyMap<string, Entry<Method>>
  readonly queries: ReadonlyMap<string, Entry<Query>>
  /** The runner for the contract's `genesis`. */
  readonly run: RunCode
}

export const versionOf = ({ contract: { name, version }, code, engine }: Registered): ContractVersion => ({
  name,
  version,
  code,
  ...(engine === undefined ? {} : { engine }),
})

/** A node's installed contracts, by name and version. An invalid definition is a bug, and fails an assertion. */
export class Registry {
  readonly #contracts: ReadonlyMap<string, readonly Registered[]>
  readonly names: readonly string[]

  constructor(
    contracts: readonly Contract[],
    suite: CryptoSuite,
    codeHashes: CodeHashes,
    runnerOf: RunnerOf = () => runDirectly,
  ) {
    assert(
      contracts.length <= CONTRACT_VERSIONS_MAX,
      `expected at most ${CONTRACT_VERSIONS_MAX} versions of contracts, got ${contracts.length}`,
    )
    const byName = new Map<string, Registered[]>()
    for (const contract of contracts) {
      assertCurrentForm(contract)
      assertContract(contract)
      const versions = byName.get(contract.name) ?? []
      const known = versions.some(({ contract: { version } }) => version === contract.version)
      assert(!known, `duplicate contract ${contract.name} ${contract.version}`)
      const code = codeHashes[`${contract.name}@${contract.version}`] ?? declarationHash(contract, suite)
      const methods = entries(contract, code, contract.methods, 'method', runnerOf)
      const queries = entries(contract, code, contract.queries, 'query', runnerOf)
      byName.set(contract.name, [...versions, { contract, code, methods, queries, run: runnerOf(contract, 'genesis') }])
    }
    for (const { name, reads, writes = [] } of contracts) {
      for (const other of [...reads, ...writes])
        assert(byName.has(other), `${name} reads or writes the unknown contract ${other}`)
    }
    this.#contracts = byName
    this.names = [...byName.keys()]
  }

  /** Returns a contract's versions in registration order. */
  versions(contract: string): readonly Registered[] {
    return this.#contracts.get(contract) ?? []
  }

  get(contract: string, version: string): Registered | undefined {
    return this.versions(contract).find((known) => known.contract.version === version)
  }

  /** Returns whether any version of a method has work that can run ahead of time. */
  hasAhead(contract: string, method: string): boolean {
    return this.versions(contract).some(({ methods }) => methods.get(method)?.definition.ahead !== undefined)
  }

  /** Looks up a refusal code in the runtime's refusals, and then in the contract's versions, newest first. */
  explain(code: string): RefusalEntry | undefined {
    const runtime: Refusals = RUNTIME_REFUSALS
    const versions = this.versions(code.slice(0, code.indexOf('/')))
    return runtime[code] ?? versions.findLast(({ contract }) => code in contract.refusals)?.contract.refusals[code]
  }

  /**
   * Returns the SHA-256 of a contract set. It covers each installed contract's declaration without its descriptions,
   * and each deployed contract's name, code hash and engine.
   */
  hash(suite: CryptoSuite, contracts: readonly Registered[]): Digest {
    const set = contracts.map(({ contract, code, engine }) =>
      engine === undefined ? declarationText(contract) : encodeCanonical({ name: contract.name, code, engine }),
    )
    return toHex(suite.sha256(utf8(`etalon contract set 1\n[${set.join(',')}]`)))
  }
}

const declarationTexts = new WeakMap<Contract, string>()

/** Returns a contract's declaration as canonical JSON. The result is cached, because encoding takes milliseconds. */
function declarationText(contract: Contract): string {
  const text = declarationTexts.get(contract) ?? encodeCanonical(declarationOf(contract))
  declarationTexts.set(contract, text)
  return text
}

function declarationOf(contract: Contract): Json {
  const { name, version, follows, reads, writes, methods, settings, genesisWhenAdded, checkpointEvery } = contract
  return {
    name,
    version,
    ...(follows === undefined ? {} : { follows }),
    ...(genesisWhenAdded === true ? { genesisWhenAdded } : {}),
    ...(checkpointEvery === undefined ? {} : { checkpointEvery }),
    reads,
    ...(writes === undefined ? {} : { writes }),
    methods: Object.fromEntries(Object.entries(methods).map(([method, it]) => [method, declaration(it)])),
    ...(settings === undefined
      ? {}
      : { parameters: { schema: rulesOf(settings.schema), defaults: settings.defaults } }),
  }
}

/** Computes the code hash for a version that has no fixed one. */
export const declarationHash = (contract: Contract, suite: CryptoSuite): Digest =>
  toHex(suite.sha256(utf8(`etalon contract 1\n${declarationText(contract)}`)))

function declaration(method: Method): Json {
  const { args, roles, kinds, signed, events, refusals, cost = 1, unlisted, takesCommands } = method
  const declared = {
    args: rulesOf(args),
    roles,
    kinds: kinds ?? 'any',
    signed: signed === true,
    events,
    refusals,
    cost,
    ...(takesCommands === true ? { takesCommands } : {}),
  }
  return unlisted === true ? { ...declared, unlisted } : declared
}

function entries<D extends Method | Query>(
  contract: Contract,
  code: Digest,
  definitions: Readonly<Record<string, D>>,
  kind: string,
  runnerOf: RunnerOf,
): ReadonlyMap<string, Entry<D>> {
  const byName = new Map<string, Entry<D>>()
  for (const [name, definition] of Object.entries(definitions)) {
    const where = `${contract.name} ${kind} ${name}`
    assertSchema(definition.args, where, 'arguments')
    for (const code of definition.refusals)
      assert(code in contract.refusals, `${where}: the contract does not describe the refusal ${code}`)
    byName.set(name, {
      contract,
      code,
      name,
      definition,
      refusals: new Set(definition.refusals),
      run: runnerOf(contract, name),
      fits: checkOf(definition.args),
    })
  }
  return byName
}

function assertSchema(schema: Schema, where: string, use: SchemaUse): void {
  assertBounded(schema, where)
  const problem = keywordProblem(schema, where, use)
  assert(problem === undefined, `${problem}`)
}

type Check = (value: unknown) => boolean

/** Cache of validators, keyed by schema. All nodes in a process share it. */
const CHECKS = new WeakMap<Schema, Check>()

/**
 * Returns a validator that compiles its schema on first use, because a replica never calls most methods and queries.
 */
function checkOf(schema: Schema): Check {
  const known = CHECKS.get(schema)
  if (known !== undefined) return known
  let compiled: Check | undefined
  const check = (value: unknown): boolean => {
    compiled ??= compile(schema)
    return compiled(value)
  }
  CHECKS.set(schema, check)
  return check
}

function compile(schema: Schema): Check {
  const keywords = Compile(schema)
  const refinements = refinementsIn(schema, checkOf)
  return (value) => keywords.Check(value) && refinements?.(value) !== false
}

/** Names that no contract may have, because the state uses them as key prefixes. `lanes` holds the lane heads. */
const RESERVED: readonly string[] = ['lanes']

/** Returns whether `code` is a valid refusal or event code for this contract. */
export const isCodeOf = (contract: string, code: string): boolean =>
  code.startsWith(`${contract}/`) && /^[a-z0-9/-]{1,64}$/.test(code)

/**
 * Refuses two forms that a JavaScript module can use unnoticed by a compiler. A contract whose `parameters` were ignored
 * would run without its settings, and compute other results.
 */
function assertCurrentForm(contract: Contract): void {
  const where = `${contract.name} ${contract.version}`
  assert(!('parameters' in contract), `${where}: \`parameters\` is not supported; rename it to \`settings\``)
  for (const [code, refusal] of Object.entries(contract.refusals))
    assert(typeof refusal !== 'string', `${where}: the refusal ${code} is a string; write it as { title, remedy }`)
}

function assertContract({ name, version, events, refusals, methods, queries, settings }: Contract): void {
  assert(CONTRACT_NAME.test(name), `invalid name of a contract: ${name}`)
  assert(!RESERVED.includes(name), `reserved name of a contract: ${name}`)
  assert(
    CONTRACT_VERSION.test(version) && version.length <= VERSION_LENGTH_MAX,
    `${name}: expected a version of the form 1.0.0, got ${version}`,
  )
  for (const id of [...Object.keys(events), ...Object.keys(refusals)])
    assert(isCodeOf(name, id), `${name}: expected the form ${name}/…, got ${id}`)
  for (const method of Object.values(methods)) {
    for (const event of method.events)
      assert(event in events, `${name}: the contract does not describe the event ${event}`)
  }
  if (settings !== undefined) {
    assertSchema(settings.schema, `${name} settings`, 'settings')
    const problem = explain(settings.schema, settings.defaults)
    assert(problem === undefined, `${name}: invalid defaults of the settings: ${problem}`)
  }
  const used = new Set([...Object.values(methods), ...Object.values(queries)].flatMap(({ refusals: codes }) => codes))
  for (const code of Object.keys(refusals))
    assert(used.has(code), `${name}: no method or query lists the refusal ${code}`)
}
