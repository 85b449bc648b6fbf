import { assert } from '../../base/assert.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { Ledger, StagedState, StateChange, StateEntry } from '../../protocol/ports.ts'
import type { SealedHeader } from '../../protocol/types/index.ts'
import { asDamage } from '../corrupt.ts'
import type { DamageMarks } from '../damage/marks.ts'
import { keyText, stateKey, statePrefixRange } from '../keyspaces.ts'
import type { AccessQueue } from '../level/access-queue.ts'
import type { RowReader, WriteBatch } from '../level/database.ts'
import { openRow } from '../level/rows.ts'
import type { LiveJournal } from './live-journal.ts'
import { checkValue, proveKey } from './prove-key.ts'
import { mergedValues, StagedTree } from './staged-tree.ts'
import { StateTree } from './state-tree.ts'
import { putValues, StateValues } from './state-values.ts'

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

  getTextOrBytes(key: string): string | Uint8Array | undefined {
    return this.#modules.marks.readingState(() => this.#values.getTextOrBytes(key))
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
    const rows = mergedValues(staged)
    putValues(batch, rows)
    journal.stage(
      batch,
      staged.map(({ pages }) => pages),
    )
    const commit = (): void => {
      this.#values.written(rows.changes)
      journal.written()
      this.tree.commit(...staged)
    }
    return { changes: rows.changes, commit }
  }
}
