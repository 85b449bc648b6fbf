import { stateKeyHash } from '../../base/crypto/sparse-merkle.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { isDamage } from '../../base/damage.ts'
import type { Damage } from '../../protocol/ports.ts'
import { BlockStore, missing } from '../blocks/block-store.ts'
import { corrupt } from '../corrupt.ts'
import { describeKey, keyText, stateHashKey, stateKey } from '../keyspaces.ts'
import type { RowReader } from '../level/database.ts'
import { openRow, readRow } from '../level/rows.ts'
import type { Databases } from '../level/storage.ts'
import { PageJournal } from '../state/page-journal.ts'
import { checkValue } from '../state/prove-key.ts'
import { StateTree } from '../state/state-tree.ts'
import type { DamageMarks } from './marks.ts'
import type { LiveLedger } from './stored-block.ts'

/**
 * Checks the rows that are not part of a block (state, tree, index and metadata) for one scrub step.
 *
 * Invariant: state rows and tree pages are read from the same snapshot, so a concurrent write is never mistaken for
 * damage.
 */
export class RowCheck {
  readonly #damage: Damage[]
  readonly #marks: DamageMarks
  readonly #sha256: CryptoSuite['sha256']
  readonly #snapshot: RowReader
  readonly #blocks: BlockStore
  readonly #index: LiveLedger['index']
  #journal = PageJournal.EMPTY
  #tree: StateTree | undefined

  /** @param damage receives the findings */
  constructor(databases: Databases, snapshot: RowReader, { sha256, index, journal }: LiveLedger, damage: Damage[]) {
    this.#damage = damage
    this.#marks = databases.marks
    this.#index = index
    this.#sha256 = sha256
    this.#snapshot = snapshot
    this.#blocks = new BlockStore(databases, sha256, () => snapshot)
    this.#attempt(() => {
      this.#journal = journal(this.#blocks.tip()?.height)
    })
  }

  row(key: Buffer, value: Buffer): void {
    switch (describeKey(key).space) {
      case undefined:
      // Skip unknown keys, and the `content` and `fetched` rows. Contents are checked along with their block, and
      // fetched blocks are checked when they are used.
      case 'content':
      case 'fetched':
        return
      case 'index': {
        const detail = this.#index().rowProblem(key)
        if (detail !== undefined) this.#damage.push({ detail, isIndex: true })
        return
      }
      case 'state':
        this.#attempt(() => this.#state(keyText(key), openRow(key, value)))
        return
      case 'stateHash':
        this.#attempt(() => this.#stateHash(openRow(key, value).toString('utf8')))
        return
      default:
        this.#attempt(() => openRow(key, value))
    }
  }

  #attempt(check: () => void): void {
    try {
      check()
    } catch (error) {
      if (!isDamage(error)) throw error
      this.#marks.markState(error.message)
      this.#damage.push({ detail: error.message })
    }
  }

  #state(key: string, value: Uint8Array): void {
    const keyHash = stateKeyHash(this.#sha256, key)
    checkValue(this.#sha256, this.#stateTree(), key, value, keyHash)
    const indexed = readRow(this.#snapshot, stateHashKey(keyHash))
    if (indexed?.toString('utf8') !== key)
      throw corrupt(`the state row "${key}" is missing from the index of key hashes.`)
  }

  #stateHash(key: string): void {
    if (readRow(this.#snapshot, stateKey(key)) === undefined) {
      throw corrupt(`the state row "${key}" is missing.`)
    }
  }

  /** Returns the state tree as of this scrub step. Every page on the path to a row is verified against its hash. */
  #stateTree(): StateTree {
    if (this.#tree !== undefined) return this.#tree
    const tip = this.#blocks.tip()
    const sealed = tip && this.#blocks.header(tip.height)
    if (sealed === undefined) throw missing('header', tip?.height ?? 0)
    this.#tree = new StateTree({
      sha256: this.#sha256,
      root: Buffer.from(sealed.header.stateRoot, 'hex'),
      load: (path) => this.#journal.load(this.#snapshot, path),
    })
    return this.#tree
  }
}
