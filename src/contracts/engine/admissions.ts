import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { StateReader } from '../../protocol/ports.ts'
import type { Height, Transaction } from '../../protocol/types/index.ts'
import { BlockState, readText } from './block-state.ts'
import { authorized, examine, invalidArguments, type Prepared } from './call-checks.ts'
import { Callers, type RuntimeRefusal } from './callers.ts'
import type { Caller } from './contract.ts'
import type { Registered, Registry } from './registry.ts'
import type { SystemContracts } from './system-contracts.ts'
import { aheadOf, type TransactionAhead } from './task.ts'
import type { Versions } from './versions.ts'

/** Caches the state lookups needed to admit transactions at one height. */
interface Admission {
  readonly reader: StateReader
  readonly height: Height
  readonly contracts: Map<string, Registered | undefined>
  readonly callers: Callers
}

/** The result of a transaction's stateless checks, and the contract version that they were run against. */
interface Judged {
  readonly by: Registered | undefined
  readonly prepared: Prepared
}

/** Checks transactions before they are ordered, and keeps the results that their execution can reuse. */
export class Admissions {
  readonly #identity: SystemContracts['identity']
  readonly #registry: Registry
  readonly #versions: Versions
  readonly #suite: CryptoSuite
  /**
   * Results of the stateless checks, by transaction. They are kept only for methods that have a task. For the others,
   * keeping the parsed arguments would cost more than parsing them again.
   */
  readonly #judged = new WeakMap<Transaction, Judged>()
  #admission: Admission | undefined

  constructor(identity: SystemContracts['identity'], registry: Registry, versions: Versions, suite: CryptoSuite) {
    this.#suite = suite
    this.#identity = identity
    this.#registry = registry
    this.#versions = versions
  }

  /** Clears the cached state lookups. */
  forget(): void {
    this.#admission = undefined
  }

  ahead(transactions: readonly Transaction[], reader: StateReader, height: Height): readonly TransactionAhead[] {
    const found: TransactionAhead[] = []
    for (const transaction of transactions) {
      if (!this.#registry.hasAhead(transaction.contract, transaction.method)) continue
      let by: Registered | undefined
      try {
        by = this.#contractFor(transaction.contract, this.#admissionAt(reader, height))
      } catch {
        // A missing contract or damaged state is reported later, when execution reaches it.
        break
      }
      const prepared = this.#prepareAndKeep(transaction, by)
      const ahead = 'code' in prepared ? undefined : aheadOf(transaction, prepared, this.#suite)
      if (ahead !== undefined) found.push(ahead)
    }
    return found
  }

  admit(transaction: Transaction, reader: StateReader, height: Height): RuntimeRefusal | undefined {
    const by = this.#contractFor(transaction.contract, this.#admissionAt(reader, height))
    const hasTask = this.#registry.hasAhead(transaction.contract, transaction.method)
    const prepared = hasTask ? this.#prepareAndKeep(transaction, by) : examine(transaction, by)
    if ('code' in prepared) return prepared
    const problem = prepared.entry.earlyProblem?.(prepared.args, transaction.args.length)
    if (problem !== undefined) return invalidArguments(problem)
    const { definition } = prepared.entry
    let caller = authorized(definition, this.#admissionAt(reader, height).callers.of(transaction))
    if ('code' in caller) {
      // The cache may be stale, so confirm the refusal with a fresh lookup.
      this.#admission = undefined
      caller = authorized(definition, this.#admissionAt(reader, height).callers.of(transaction))
    }
    return 'code' in caller ? caller : undefined
  }

  callerOf(transaction: Transaction, reader: StateReader, height: Height): Caller | undefined {
    const caller = this.#admissionAt(reader, height).callers.of(transaction, false)
    return 'code' in caller ? undefined : caller
  }

  #admissionAt(reader: StateReader, height: Height): Admission {
    const known = this.#admission
    if (known?.reader === reader && known.height === height) return known
    const state = new BlockState(reader)
    const callers = new Callers(this.#identity, (key) => state.text(key))
    this.#admission = { reader, height, contracts: new Map(), callers }
    return this.#admission
  }

  #contractFor(name: string, { reader, height, contracts }: Admission): Registered | undefined {
    if (contracts.has(name)) return contracts.get(name)
    const registered = this.#versions.inForce(name, height, (key) => readText(reader, key))
    // Do not cache unknown names, because clients can send any number of them.
    if (registered !== undefined) contracts.set(name, registered)
    return registered
  }

  #prepareAndKeep(transaction: Transaction, by: Registered | undefined): Prepared {
    const prepared = this.prepare(transaction, by)
    this.#judged.set(transaction, { by, prepared })
    return prepared
  }

  /** Runs a transaction's stateless checks, or reuses an earlier result if it is for the same contract version. */
  prepare(transaction: Transaction, by: Registered | undefined): Prepared {
    const judged = this.#judged.get(transaction)
    return judged !== undefined && judged.by === by ? judged.prepared : examine(transaction, by)
  }
}
