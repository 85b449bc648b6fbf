import type { SnapshotManifest, WholeBlock } from '../../protocol/codec/snapshot.ts'
import type { Ledger, NewBlock, ScrubOptions, StagedState, StateChange } from '../../protocol/ports.ts'
import {
  type Digest,
  type Height,
  type HeightRange,
  type HeightRanges,
  heightsFrom,
  intersection,
  type ViewLink,
} from '../../protocol/types/index.ts'

/** Receives the heights that a ledger holds, and those among them that are marked as damaged. */
export type OnHeld = (held: HeightRanges, damaged: HeightRanges) => void

/**
 * A ledger that reports each appended block once it is durable. It also reports which blocks it holds, after opening
 * and after each append, fill, adoption or pruning.
 */
export class ObservedLedger implements Ledger {
  readonly #ledger: Ledger
  readonly #onBlock: (block: NewBlock) => void
  readonly #onHeld: OnHeld

  constructor(ledger: Ledger, onBlock: (block: NewBlock) => void, onHeld: OnHeld) {
    this.#ledger = ledger
    this.#onBlock = onBlock
    this.#onHeld = onHeld
    this.#reportHeld()
  }

  #reportHeld = (): void =>
    this.#onHeld(intersection(this.held(), heightsFrom(1, this.tip().header.height)), this.damaged())

  async append(run: readonly NewBlock[]): Promise<void> {
    await this.#ledger.append(run)
    for (const block of run) this.#onBlock(block)
    this.#reportHeld()
  }

  tip = () => this.#ledger.tip()
  get = (key: string) => this.#ledger.get(key)
  prefetch = (keys: readonly string[]) => this.#ledger.prefetch(keys)
  stage = (changes: readonly StateChange[], on?: StagedState) => this.#ledger.stage(changes, on)
  header = (height: Height) => this.#ledger.header(height)
  receipts = (height: Height) => this.#ledger.receipts(height)
  finality = (height: Height) => this.#ledger.finality(height)
  certificate = (height: Height) => this.#ledger.certificate(height)
  record = (height: Height) => this.#ledger.record(height)
  locate = (transaction: Digest, from?: Height) => this.#ledger.locate(transaction, from)
  list = (prefix: string, limit: number, after?: string) => this.#ledger.list(prefix, limit, after)
  pin = () => this.#ledger.pin()
  prove = (key: string) => this.#ledger.prove(key)
  path = (keyHash: Uint8Array) => this.#ledger.path(keyHash)
  executedFrom = () => this.#ledger.executedFrom()
  oldest = () => this.#ledger.oldest()
  held = () => this.#ledger.held()
  floor = () => this.#ledger.floor()
  setFloor = (floor: Height) => this.#ledger.setFloor(floor)
  fill = (descending: readonly WholeBlock[]) => this.#ledger.fill(descending).then(this.#reportHeld)
  logNotes = () => this.#ledger.logNotes()
  saveLogNotes = (notes: Uint8Array) => this.#ledger.saveLogNotes(notes)
  peerNotes = () => this.#ledger.peerNotes()
  savePeerNotes = (notes: Uint8Array) => this.#ledger.savePeerNotes(notes)
  viewLinks = () => this.#ledger.viewLinks()
  recoveries = () => this.#ledger.recoveries()
  recover = (link: ViewLink) => this.#ledger.recover(link)
  whole = (height: Height) => this.#ledger.whole(height)
  snapshot = () => this.#ledger.snapshot()
  adopt = (manifest: SnapshotManifest, first: Height) => this.#ledger.adopt(manifest, first).then(this.#reportHeld)
  prune = (below: Height) => this.#ledger.prune(below).then(this.#reportHeld)
  scrub = (rows: number, options?: ScrubOptions) => this.#ledger.scrub(rows, options)
  scrubTimes = () => this.#ledger.scrubTimes()
  damaged = () => this.#ledger.damaged()
  takeDamage = () => this.#ledger.takeDamage()
  recheck = (range: HeightRange) => this.#ledger.recheck(range)
  repair = (height: Height, block: WholeBlock) => this.#ledger.repair(height, block)
  expectedHash = (height: Height) => this.#ledger.expectedHash(height)
  close = () => this.#ledger.close()

  get staging() {
    return this.#ledger.staging
  }
}
