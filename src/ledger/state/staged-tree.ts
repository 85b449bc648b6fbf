import { assert } from '../../base/assert.ts'
import { toHex } from '../../base/bytes.ts'
import type { StagedState, StateChange } from '../../protocol/ports.ts'
import type { Digest } from '../../protocol/types/index.ts'
import type { StatePage } from './state-page.ts'

export interface MovedKey {
  readonly key: string
  readonly keyHash: Uint8Array
  readonly present: boolean
}

/** The difference between the rows of two states. */
interface StateRows {
  readonly changes: readonly StateChange[]
  /** Pages to write, by path; `undefined` removes a page. */
  readonly pages: ReadonlyMap<string, StatePage | undefined>
  /** Added and removed keys, with their hashes. */
  readonly moved: readonly MovedKey[]
}

export type ValueRows = Omit<StateRows, 'pages'>

/**
 * An uncommitted version of the state tree: a new root, and the pages that differ from the state it builds on. That is
 * either the written state or another staged one.
 *
 * Invariant: its root never changes. It holds its rows and its parent until `release`, after which reading the rows is
 * an error.
 */
export class StagedTree implements StagedState, StateRows {
  readonly root: Digest
  readonly rootHash: Uint8Array
  /** Root hash of the state that this staged tree builds on. */
  readonly baseHash: Uint8Array
  #rows: StateRows | undefined
  #below: StagedTree | undefined

  constructor(rootHash: Uint8Array, baseHash: Uint8Array, rows: StateRows, below: StagedTree | undefined) {
    this.root = toHex(rootHash)
    this.rootHash = rootHash
    this.baseHash = baseHash
    this.#rows = rows
    this.#below = below
  }

  get below(): StagedTree | undefined {
    return this.#below
  }

  /** True once its rows have been written. States built on it then read those rows from the stored tree. */
  get isReleased(): boolean {
    return this.#rows === undefined
  }

  get changes(): readonly StateChange[] {
    return this.#held().changes
  }

  get pages(): StateRows['pages'] {
    return this.#held().pages
  }

  get moved(): readonly MovedKey[] {
    return this.#held().moved
  }

  addedKeys(): ReadonlySet<string> {
    return new Set(this.moved.filter(({ present }) => present).map(({ key }) => key))
  }

  #held(): StateRows {
    assert(this.#rows !== undefined, "a staged state's rows must not be read after they were written")
    return this.#rows
  }

  /** Releases its rows and its parent, so that a chain of staged states does not grow without bound. */
  release(): void {
    this.#rows = undefined
    this.#below = undefined
  }
}

/** Merges the changed values of consecutive staged states. Omits those that a later state overwrites. */
export function mergedValues(run: readonly ValueRows[]): ValueRows {
  const [only] = run
  if (run.length === 1 && only !== undefined) return only
  const changes = new Map<string, StateChange>()
  const moved = new Map<string, MovedKey>()
  for (const rows of run) {
    for (const change of rows.changes) changes.set(change.key, change)
    for (const move of rows.moved) moved.set(move.key, move)
  }
  return { changes: [...changes.values()], moved: [...moved.values()] }
}
