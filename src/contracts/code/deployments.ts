import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { Digest, Height } from '../../protocol/types/index.ts'
import { StateUnreadable } from '../engine/block-state.ts'
import { encodeCanonical } from '../engine/canonical.ts'
import type { Json, Method, Query } from '../engine/contract.ts'
import { type Entry, type Registered, runDirectly } from '../engine/registry.ts'
import { explain } from '../engine/schema.ts'
import { type DeployedCode, type ReadText, stateOf } from '../engine/system-contracts.ts'
import { hashText } from '../engine/text.ts'
import { type Deployment, deployedNow, GOVERNANCE, inForceAt } from '../governance/model.ts'
import { readCodeFile, structureOf } from './code-file.ts'
import { deployedContract } from './deployed-contract.ts'
import { codeText } from './store.ts'

/**
 * The host validates arguments only if the schema's size times the arguments' size is at most this value. No fuel pays
 * for that work, so it must be bounded.
 */
const COMPARED_MAX = 500_000
const LIST_KEY = `${GOVERNANCE}/${deployedNow.key}`
const NONE: readonly never[] = []

/** Looks up the contracts deployed at a given height in the `governance` state, without running their code. */
export class Deployments implements DeployedCode {
  readonly #suite: CryptoSuite
  /** The deployment list as last read from the state, cached both as JSON and parsed. */
  #text: string | undefined
  #list: readonly Deployment[] = NONE
  /** The deployments that are in effect once every approved change has reached its activation height. */
  #newest: readonly Deployment[] = NONE
  readonly #contracts = new Map<Digest, Registered>()

  constructor(suite: CryptoSuite) {
    this.#suite = suite
  }

  inForce(height: Height, read: ReadText): readonly Registered[] {
    return this.#deploymentsAt(height, read).map(({ code }) => this.#registered(code as Digest, read))
  }

  addedAt(height: Height, read: ReadText): readonly Registered[] {
    const added = this.#deploymentsAt(height, read).filter(({ from, isFirst }) => isFirst && from === height)
    return added.map(({ code }) => this.#registered(code as Digest, read))
  }

  known(): Iterable<Registered> {
    return this.#contracts.values()
  }

  #deploymentsAt(height: Height, read: ReadText): readonly Deployment[] {
    const text = read(LIST_KEY)
    if (text === undefined) return NONE
    if (text !== this.#text) {
      this.#list = deployedNow.get(stateOf(() => text, GOVERNANCE))
      this.#newest = inForceAt(this.#list, Number.MAX_SAFE_INTEGER)
      this.#text = text
      for (const hash of this.#contracts.keys()) {
        if (!this.#list.some(({ code }) => code === hash)) this.#contracts.delete(hash)
      }
    }
    const isNewest = height >= (this.#list.at(-1)?.from ?? 0)
    return isNewest ? this.#newest : inForceAt(this.#list, height)
  }

  /** @throws StateUnreadable if the state refers to a code file that it does not contain */
  #registered(hash: Digest, read: ReadText): Registered {
    const known = this.#contracts.get(hash)
    if (known !== undefined) return known
    const text = codeText(stateOf(read, GOVERNANCE), hash) ?? ''
    const declaration = readCodeFile(text)
    if (hashText(this.#suite, text) !== hash || 'problem' in declaration || declaration.kind !== 'contract')
      throw new StateUnreadable(`the state lacks the deployed code ${hash}`)
    const contract = deployedContract(declaration, { hash, text: () => text })
    const entries = <D extends Method | Query>(definitions: Readonly<Record<string, D>>) =>
      new Map(Object.entries(definitions).map(([name, it]) => [name, entryOf({ contract, code: hash, name }, it)]))
    const registered: Registered = {
      contract,
      code: hash,
      engine: declaration.engine,
      methods: entries(contract.methods),
      queries: entries(contract.queries),
      run: runDirectly,
    }
    this.#contracts.set(hash, registered)
    return registered
  }
}

/**
 * Creates the registry entry for a deployed method or query. The code validates its own arguments and pays for that
 * with its fuel. The host's early check only saves a client from submitting a transaction that is certain to fail.
 */
function entryOf<D extends Method | Query>(
  names: Pick<Entry<D>, 'contract' | 'code' | 'name'>,
  definition: D,
): Entry<D> {
  const structure = structureOf(definition.args as Json)
  const size = encodeCanonical(structure as Json).length
  return {
    ...names,
    definition,
    refusals: new Set(definition.refusals),
    run: runDirectly,
    fits: () => true,
    earlyProblem: (args, bytes) => (size * bytes > COMPARED_MAX ? undefined : explain(structure, args)),
  }
}
