import { setImmediate } from 'node:timers/promises'
import { assert } from '../../base/assert.ts'
import { EtalonError } from '../../base/errors.ts'
import { decodeReceipt } from '../../protocol/codec/block.ts'
import { LOG_METHOD } from '../../protocol/codec/commands.ts'
import { type Digest, type Height, hasHeight, type SealedHeader, type Transaction } from '../../protocol/types/index.ts'
import type { ReplicaEvent } from '../../replica/index.ts'
import { executedCalls, prunedError } from '../embedded/index.ts'
import type { ServiceModules } from './modules.ts'
import { isAttestation } from './registry/log-registry.ts'
import type { LogPosition } from './types.ts'

/**
 * Maximum size of the final commands that wait in memory for one service's `apply`.
 * @bound bytes. Beyond the limit: The service reads further blocks from the ledger.
 */
export const BUFFERED_BYTES_MAX = 16 * 1024 * 1024
/** Size charged for each buffered block and transaction, besides its commands, to cap their number. */
const OVERHEAD_BYTES = 512
/** Interval at which a service checks whether backfill has fetched its next block, in ms. */
const BACKFILL_POLL_MS = 200

/** A transaction that a log has accepted. `args` is a private copy of its packed commands. */
export type LogEntry = Pick<Transaction, 'id' | 'organization' | 'authentication' | 'args'>

/** A final block with its entries of one log, if it has any. */
export interface LogSegment {
  readonly sealed: SealedHeader
  readonly entries: readonly LogEntry[]
  /** Whether this block, and any that were skipped before it, had nothing but attestations of checkpoints. */
  readonly isIdle: boolean
}

const sizeOf = ({ entries }: LogSegment): number =>
  entries.reduce((bytes, { args }) => bytes + args.length + OVERHEAD_BYTES, OVERHEAD_BYTES)

const entryOf = ({ id, organization, authentication, args }: Transaction): LogEntry => ({
  id,
  organization,
  authentication,
  args: new Uint8Array(args),
})

/**
 * Reads a log's entries block by block. It takes a block from memory if it saw that block become final and had room for
 * it, and otherwise from the ledger, where it skips the blocks that are known to have no commands.
 *
 * Invariants:
 * - The blocks that it returns belong to one hash chain, which continues the block that it started after.
 * - They are written, so this replica's disk proves them in a recovery, and the ledger's state includes them.
 */
export class LogReader {
  readonly #modules: ServiceModules
  readonly #log: string
  readonly #mayLoad: () => boolean
  readonly #buffered = new Map<Height, LogSegment>()
  #bufferedBytes = 0
  /** The last block that was read. Only the genesis needs no hash. */
  #last: { readonly height: Height; readonly hash?: Digest }
  #wake: (() => void) | undefined
  #isClosed = false
  #waitsFor: string | undefined

  /** @param mayLoad whether a checkpoint can replace a missing block, which is faster than waiting for backfill */
  constructor(modules: ServiceModules, log: string, after: LogPosition | undefined, mayLoad: () => boolean) {
    this.#mayLoad = mayLoad
    this.#modules = modules
    this.#log = log
    this.#last = after ?? { height: 0 }
  }

  /** Why the reader cannot continue, unless it only waits for a new block. */
  get waitsFor(): string | undefined {
    return this.#waitsFor
  }

  /** Must be called with every replica event that changes the chain, or ends it. */
  observe(event: ReplicaEvent): void {
    this.#wake?.()
    if (event.kind !== 'final' || this.#bufferedBytes >= BUFFERED_BYTES_MAX) return
    const { sealed, executed, receipts } = event.staged
    if (sealed.header.height <= this.#last.height) return
    const isEntry = (transaction: Transaction, index: number): boolean =>
      this.#isToLog(transaction) && decodeReceipt(receipts[index] as Uint8Array)?.status === 'done'
    const segment = { sealed, entries: executed.filter(isEntry).map(entryOf), isIdle: executed.every(isAttestation) }
    this.#buffered.set(sealed.header.height, segment)
    this.#bufferedBytes += sizeOf(segment)
  }

  /** Makes `start` and `next` throw, now and in the future. */
  close(): void {
    this.#isClosed = true
    this.#buffered.clear()
    this.#wake?.()
  }

  /**
   * Waits until the ledger has every block that was acknowledged anywhere before now.
   * @throws EtalonError `replica/halted`
   */
  async catchUp(): Promise<void> {
    this.#waitsFor = 'its replica is catching up'
    await this.#awaitWritten(await this.#currentUnless(() => false))
    this.#waitsFor = undefined
  }

  /**
   * Waits for the block that the reader starts after, and verifies its hash.
   * @throws EtalonError `block/left-behind`, `block/pruned`, `replica/halted`
   */
  async start(): Promise<void> {
    const { height, hash } = this.#last
    if (hash === undefined) return
    const { ledger } = this.#modules
    await this.#awaitFinal(height)
    await this.#awaitWritten(height)
    for (;;) {
      this.#assertOpen()
      // A snapshot may begin right after the block.
      const actual = ledger.header(height)?.hash ?? ledger.header(height + 1)?.header.previous
      this.#waitsFor = undefined
      if (actual === hash) return
      if (actual !== undefined) throw this.#leftBehind(`the network's block ${height} has the hash ${actual}`)
      await this.#awaitBackfill(height + 1)
    }
  }

  /**
   * Returns the next block, as soon as it is written.
   * @param until the reader may skip blocks without commands, but not this one
   * @throws EtalonError `block/pruned`, `ledger/corrupt`, `replica/halted`
   */
  async next(until: Height): Promise<LogSegment> {
    const { logs, replica } = this.#modules
    const height = this.#last.height + 1
    // Yield to the event loop before each past block, so that a long replay does not starve the replica.
    if (height <= replica.finalHeight) await setImmediate()
    while (height > replica.finalHeight) await this.#change()
    await this.#awaitWritten(height)
    const segment = this.#takeBuffered(height) ?? this.#skip(height, until) ?? (await this.#readWritten(height))
    const { hash, header } = segment.sealed
    const follows = header.height > height || header.previous === (this.#last.hash ?? header.previous)
    assert(follows, 'each block must follow the one before it')
    if (segment.entries.length === 0) logs.noteQuiet(this.#log, header.height)
    this.#last = { height: header.height, hash }
    this.#waitsFor = undefined
    return segment
  }

  /** Returns the last of the blocks from a height on that are known to have no commands. It needs only its header. */
  #skip(height: Height, until: Height): LogSegment | undefined {
    const { ledger, logs, tip } = this.#modules
    this.#assertOpen()
    const last = Math.min(logs.nextUnquiet(this.#log, height - 1) - 1, tip.height, until)
    // Reading a single block also tells whether it was idle.
    if (last < height || (last === height && hasHeight(ledger.held(), height))) return undefined
    const sealed = ledger.header(last)
    if (sealed === undefined) return undefined
    for (const buffered of this.#buffered.keys()) if (buffered <= last) this.#takeBuffered(buffered)
    return { sealed, entries: [], isIdle: false }
  }

  #isToLog({ contract, method }: Transaction): boolean {
    return contract === this.#log && method === LOG_METHOD
  }

  #takeBuffered(height: Height): LogSegment | undefined {
    const segment = this.#buffered.get(height)
    if (segment === undefined) return undefined
    this.#buffered.delete(height)
    this.#bufferedBytes -= sizeOf(segment)
    return segment
  }

  async #readWritten(height: Height): Promise<LogSegment> {
    const { ledger } = this.#modules
    while (!hasHeight(ledger.held(), height)) await this.#awaitBackfill(height)
    this.#assertOpen()
    const { sealed, calls } = executedCalls(this.#modules, height)
    const accepted = calls.filter(({ transaction, receipt }) => this.#isToLog(transaction) && receipt.status === 'done')
    const isIdle = calls.every(({ transaction }) => isAttestation(transaction))
    return { sealed, entries: accepted.map(({ transaction }) => entryOf(transaction)), isIdle }
  }

  /** Waits until a height is final here, or a quorum has confirmed that it is not final anywhere. */
  async #awaitFinal(height: Height): Promise<void> {
    const { replica } = this.#modules
    if (height <= replica.finalHeight) return
    this.#waitsFor = `its replica has not reached block ${height}`
    const current = await this.#currentUnless(() => height <= replica.finalHeight)
    if (height > current) throw this.#leftBehind(`the network's newest block is ${current}`)
  }

  /** Returns the final height once a quorum has confirmed that it is current, or a condition holds. */
  async #currentUnless(isDone: () => boolean): Promise<Height> {
    const { replica } = this.#modules
    let isCurrent = false
    const cancel = replica.awaitFresh((refusal) => {
      isCurrent = refusal === undefined
      this.#wake?.()
    })
    try {
      while (!isCurrent && !isDone()) await this.#change()
    } finally {
      cancel()
    }
    return replica.finalHeight
  }

  async #awaitWritten(height: Height): Promise<void> {
    const { replica, tip } = this.#modules
    if (height > tip.height) replica.flush()
    while (height > tip.height) await this.#change()
  }

  /** Pauses while backfill may still fetch a missing block. @throws EtalonError `block/pruned` if it will not */
  async #awaitBackfill(height: Height): Promise<void> {
    const { clock, ledger, replica } = this.#modules
    this.#assertOpen()
    if (!replica.mayBackfill(height) || this.#mayLoad()) throw prunedError(ledger, height)
    this.#waitsFor = `its replica is fetching block ${height}`
    const cancel = clock.after(BACKFILL_POLL_MS, () => this.#wake?.())
    await this.#change().finally(cancel)
  }

  /** Waits until something may have changed. @throws EtalonError `replica/halted` */
  async #change(): Promise<void> {
    const { replica } = this.#modules
    this.#assertOpen()
    const { health, problem } = replica.isRunning() ? { health: 'running', problem: '' } : replica.status()
    if (health === 'halted') throw new EtalonError('replica/halted', `its replica has halted: ${problem}`)
    await new Promise<void>((resolve) => {
      this.#wake = resolve
    })
    this.#wake = undefined
    this.#assertOpen()
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new EtalonError('replica/stopping', 'the service has stopped')
  }

  #leftBehind(reason: string): EtalonError {
    const { height, hash } = this.#last
    const remedy =
      'The state belongs to another network, or to blocks that a recovery abandoned. Restore an earlier copy of it, or start with an empty state and without `after`.'
    return new EtalonError('block/left-behind', `\`after\` is block ${height} with the hash ${hash}, but ${reason}`, {
      remedy,
    })
  }
}
