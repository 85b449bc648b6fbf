import { assert } from '../../base/assert.js'
import type { CryptoSuite } from '../../base/crypto/suite.js'
import type { Ledger, StagedState, StateChange, StateEntry } from '../../protocol/ports.js'
import type { SealedHeader } from '../../protocol/types/index.js'
import { asDamage } from '../corrupt.js'
import type { DamageMarks } from '../damage/marks.js'
import { keyText, stateKey, statePrefixRange } from '../keyspaces.js'
import type { AccessQueue } from '../level/access-queue.js'
import type { RowReader, WriteBatch } from '../level/database.js'
import { openRow } from '../level/rows.js'
import type { LiveJournal } from './live-journal.js'
import { checkValue, proveKey } from './prove-key.js'
import { mergedRows, StagedTree } from './staged-tree.js'
import { StateTree } from './state-tree.js'
import { putValues, StateValues } from './state-values.js'

export interface StateModules {
  readonly sha256: CryptoSuite['sha256']
  readonly access: AccessQueue
  readonly marks: DamageMarks
  readonly journal: LiveJournal
  /** Returns the rows as of the tip. */
  readonly reader: () => RowReader
  readonly treeCacheBytesMax: number | undefined
}

/**
 * The state at the ledger's tip: its values and their Merkle tree.
 *
 * Invariants:
 * - The values, the tree and its journal advance together, once a write has completed.
 * - A read that hits damage marks the state as damaged, and nothing can be staged after that.
 */
export class WrittenState {
  readonly tree: StateTree
  readonly #modules: StateModules
  readonly #values: StateValues

  constructor(modules: StateModules, tip: SealedHeader) {
    const { sha256, journal, reader, treeCacheBytesMax } = modules
    this.#modules = modules
    this.tree = new StateTree({
      sha256,
      root: Buffer.from(tip.header.stateRoot, 'hex'),
      load: (path) => journal.ofTip.load(reader(), path),
      ...(treeCacheBytesMax === undefined ? {} : { cacheBytesMax: treeCacheBytesMax }),
    })
    this.#values = new StateValues(reader, (key, value) => checkValue(sha256, this.tree, key, value))
  }

  get(key: string): Uint8Array | undefined {
    return this.#modules.marks.readingState(() => this.#values.get(key))
  }

  prefetch(keys: readonly string[]): Promise<void> {
    return this.#modules.access.read(this.#values.prefetch(keys))
  }

  async list(prefix: string, limit: number, after?: string): Promise<readonly StateEntry[]> {
    if (limit <= 0) return []
    const { access, marks, reader } = this.#modules
    const { gte, lt } = statePrefixRange(prefix)
    const gt = after === undefined ? undefined : stateKey(after)
    const from = gt === undefined || Buffer.compare(gt, gte) < 0 ? { gte } : { gt }
    const range = { ...from, lt, limit }
    try {
      const rows = await access.read(reader().iterator(range).all())
      return rows.map(([key, value]) => ({ key: keyText(key), value: openRow(key, value) }))
    } catch (error) {
      throw marks.stateReadFailed(asDamage(error))
    }
  }

  prove(key: string): ReturnType<Ledger['prove']> {
    const { marks, reader, sha256 } = this.#modules
    return marks.readingState(() => proveKey(sha256, this.tree, reader(), key))
  }

  stage(changes: readonly StateChange[], on?: StagedState): StagedState {
    // Check for state damage here, because a contract may have caught the error from the failed read.
    this.#modules.marks.refuseDamagedState()
    assert(on === undefined || on instanceof StagedTree, 'a state must be staged on a state from this ledger')
    return this.tree.stage(changes, on)
  }

  /** Adds a run's staged states to its batch. Call `commit` once that batch is written. */
  put(batch: WriteBatch, staged: readonly StagedTree[]): { changes: readonly StateChange[]; commit: () => void } {
    const { journal } = this.#modules
    const rows = mergedRows(staged)
    putValues(batch, rows)
    journal.stage(batch, rows.pages, (path) => this.tree.cached(path))
    const commit = (): void => {
      this.#values.written(rows.changes)
      journal.written()
      this.tree.commit(...staged)
    }
    return { changes: rows.changes, commit }
  }
}
