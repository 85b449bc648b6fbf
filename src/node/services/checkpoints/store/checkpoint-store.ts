import { isDiskFull } from '../../../../base/disk-full.ts'
import { EtalonError } from '../../../../base/errors.ts'
import type { Runtime } from '../../../../contracts/index.ts'
import { type Checkpoint, isSameCheckpoint } from '../../../../contracts/log/records.ts'
import type { Clock, Counters, Disk, Logger, StateReader } from '../../../../protocol/ports.ts'
import type { Digest, Height } from '../../../../protocol/types/index.ts'
import {
  type CheckpointSource,
  FREE_BYTES_MIN,
  type Replica,
  type ServedCheckpoint,
} from '../../../../replica/index.ts'
import { textOf } from '../../error-text.ts'
import type { CheckpointContent, CheckpointFiles, HeldCheckpoint } from '../files.ts'
import { attestedIn, stableIn } from '../log-state.ts'
import { ChunkFolder, nameOf, type Tagged, taggedBuffer, withTag } from './chunk-folder.ts'
import { type ChunkNames, Collector, type Pin } from './collector.ts'
import { cut } from './cut.ts'
import {
  CHUNK_BYTES,
  CHUNK_TAG,
  type ChunkLengths,
  decodeHead,
  decodeNames,
  encodeHead,
  encodeNames,
  headBytesOf,
  indexBytesOf,
  lengthsOf,
} from './format.ts'
import { Repairer } from './repairer.ts'
import { SavedList } from './saved-list.ts'

/** The folder of the chunks, inside the data folder. */
export const CHECKPOINTS_FOLDER = 'checkpoints'

export interface CheckpointStoreOptions {
  /** The folder of the chunks. The list of saved checkpoints has the same path, with `.json` added. */
  readonly path: string
  readonly organization: string
  readonly diskFreeBytesMin?: number | undefined
  /** For tests only, because it changes the roots. */
  readonly chunkBytes?: number
}

export interface CheckpointStoreModules {
  readonly clock: Clock
  readonly counters: Counters
  readonly disk: Disk
  readonly ledger: StateReader
  readonly logger: Logger
  readonly replica: Pick<Replica, 'backfillAbove' | 'fetchChunks' | 'hasLane' | 'staleness'>
  readonly runtime: Pick<Runtime, 'logs'>
}

/**
 * Stores the checkpoints of a replica's services, fetches missing ones, and lets the replica serve them.
 *
 * Invariant: every chunk is verified against its name whenever it is read.
 */
export class CheckpointStore implements CheckpointFiles, CheckpointSource {
  readonly #modules: CheckpointStoreModules
  readonly #organization: string
  readonly #chunkBytes: number
  readonly #logs: readonly string[]
  readonly #folder: ChunkFolder
  readonly #collector: Collector
  readonly #closing = new AbortController()
  readonly #repairer: Repairer
  readonly #saved: SavedList

  constructor(options: CheckpointStoreOptions, modules: CheckpointStoreModules) {
    const { clock, disk, logger, replica, runtime } = modules
    this.#modules = modules
    this.#organization = options.organization
    this.#chunkBytes = options.chunkBytes ?? CHUNK_BYTES
    this.#logs = [...new Set(runtime.logs.filter((it) => it.checkpointEvery !== undefined).map(({ name }) => name))]
    this.#folder = new ChunkFolder(options.path, disk, options.diskFreeBytesMin ?? FREE_BYTES_MIN)
    this.#saved = new SavedList(`${options.path}.json`, logger)
    this.#collector = new Collector({
      clock,
      logger,
      folder: this.#folder,
      listed: () => this.#listed().map(({ root }) => root),
      isCurrent: () => replica.staleness() === undefined,
      isSuperseded: (root) => this.#isSuperseded(root),
      namesOf: (root) => this.#namesOf(root),
    })
    const { signal } = this.#closing
    const complete = async (content: CheckpointContent): Promise<void> => (await this.fetch(content, signal)).release()
    this.#repairer = new Repairer({ clock, logger, signal, complete, promised: () => this.#promised() })
    // Without the logs' definitions, the replica cannot tell which checkpoints are still needed.
    if (this.#logs.length === 0) return
    this.#collector.start()
    this.#repairer.start()
  }

  save(bytes: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<HeldCheckpoint> {
    return this.#collector.pinning(async (pin) => {
      const scratch = taggedBuffer(CHUNK_BYTES)
      const store = async (tagged: Tagged): Promise<Digest> => {
        const name = await nameOf(tagged)
        await pin([name])
        if (!(await this.#isIntact(name, scratch))) await this.#folder.write(name, tagged)
        return name
      }
      const { names, size } = await cut(bytes, this.#chunkBytes, signal, store)
      const index = await cut([encodeNames(names)], this.#chunkBytes, signal, store)
      const root = await store(withTag(encodeHead({ size, index: index.names })))
      await this.#folder.sync()
      return this.#held({ root, size }, names)
    })
  }

  fetch({ root, size }: CheckpointContent, signal: AbortSignal): Promise<HeldCheckpoint> {
    return this.#collector.pinning(async (pin) => {
      try {
        const names = await this.#fetchIndex({ root, size }, pin, signal)
        await this.#complete(root, lengthsOf(names, size, this.#chunkBytes), pin, signal)
        await this.#folder.sync()
        return this.#held({ root, size }, names)
      } catch (error) {
        // The next attempt reuses the chunks, even if it fetches a newer checkpoint.
        this.#collector.linger(root)
        if (!isDiskFull(error) && !(error instanceof EtalonError && error.code === 'replica/disk-full')) throw error
        const problem = `the disk has no room for a checkpoint of ${size} bytes: ${textOf(error)}`
        const remedy = 'Free disk space. The service keeps trying.'
        throw new EtalonError('checkpoint/unavailable', problem, { cause: error, remedy })
      }
    })
  }

  has({ root }: CheckpointContent): boolean {
    return this.#folder.has(root)
  }

  saved(log: string): readonly Checkpoint[] {
    const noted = this.#saved.get(log)
    if (noted !== undefined) return noted
    // Without the list, take this disk's attested checkpoints. A right one shows that the state was right by then.
    const { ledger } = this.#modules
    const stable = stableIn(ledger, log)
    const attested = attestedIn(ledger, log, this.#organization)
    const right = attested.findLastIndex((own) => stable.some((it) => isSameCheckpoint(it, own)))
    return attested.slice(right + 1).filter((it) => this.has(it))
  }

  async noteSaved(log: string, checkpoints: readonly Checkpoint[]): Promise<void> {
    this.#closing.signal.throwIfAborted()
    await this.#saved.set(log, checkpoints)
  }

  backfillAbove(height: Height): () => void {
    return this.#modules.replica.backfillAbove(height)
  }

  async open(root: Digest): Promise<ServedCheckpoint | undefined> {
    if (this.#closing.signal.aborted || !this.#listed().some((it) => it.root === root)) return undefined
    if ((await this.#readOrRepair(root, root)) === undefined) return undefined
    return { read: (name) => this.#readOrRepair(root, name), release: this.#collector.hold(root) }
  }

  /** Deletes the chunks that are no longer needed. This also happens periodically. */
  collect(): Promise<void> {
    return this.#collector.collect()
  }

  /** Ends the background work. Call it before the ledger closes. */
  async close(): Promise<void> {
    this.#closing.abort(new EtalonError('replica/stopping', 'the node has stopped'))
    await Promise.all([this.#collector.close(), this.#repairer.close(), this.#saved.close()])
  }

  #listed(): readonly Checkpoint[] {
    const { ledger } = this.#modules
    return this.#logs.flatMap((log) => [...stableIn(ledger, log), ...attestedIn(ledger, log, this.#organization)])
  }

  /** Returns whether the ledger lists a checkpoint only as an attestation that can no longer become stable. */
  #isSuperseded(root: Digest): boolean {
    const { ledger } = this.#modules
    const isUseful = (log: string): boolean => {
      const stable = stableIn(ledger, log)
      const newest = stable.at(-1)?.height ?? 0
      const open = attestedIn(ledger, log, this.#organization).filter(({ height }) => height > newest)
      return [...stable, ...open].some((it) => it.root === root)
    }
    return this.#listed().some((it) => it.root === root) && !this.#logs.some(isUseful)
  }

  /** Returns the stable checkpoints that this replica has attested, newest first within each log. */
  #promised(): readonly Checkpoint[] {
    const { ledger } = this.#modules
    return this.#logs.flatMap((log) => {
      const attested = attestedIn(ledger, log, this.#organization)
      return stableIn(ledger, log)
        .filter((stable) => attested.some((it) => isSameCheckpoint(it, stable)))
        .reverse()
    })
  }

  /** Holds a checkpoint whose chunks are all on disk. */
  #held({ root, size }: CheckpointContent, names: readonly Digest[]): HeldCheckpoint {
    const release = this.#collector.hold(root)
    return {
      root,
      size,
      read: () => this.#stream({ root, size }, names),
      release: () => {
        release()
        if (this.#closing.signal.aborted || !this.#modules.replica.hasLane()) return
        // Its attestation may still be on its way into the ledger.
        if (!this.#listed().some((it) => it.root === root)) this.#collector.linger(root)
      },
    }
  }

  async *#stream({ root, size }: CheckpointContent, names: readonly Digest[]): AsyncGenerator<Uint8Array> {
    const lengths = lengthsOf(names, size, this.#chunkBytes)
    for (const name of names) {
      const chunk = await this.#folder.read(name)
      if (chunk instanceof Uint8Array) yield chunk
      else yield await this.#collector.pinning((pin) => this.#obtain(root, name, lengths, pin, this.#closing.signal))
    }
  }

  /** Returns the names of the state's chunks, in order. */
  async #fetchIndex({ root, size }: CheckpointContent, pin: Pin, signal: AbortSignal): Promise<readonly Digest[]> {
    const chunkBytes = this.#chunkBytes
    const bytes = await this.#obtain(root, root, new Map([[root, headBytesOf(size, chunkBytes)]]), pin, signal)
    const head = decodeHead(bytes, chunkBytes)
    if (head?.size !== size)
      throw new EtalonError('checkpoint/unavailable', `${root} is not the root of a state of ${size} bytes`)
    const lengths = lengthsOf(head.index, indexBytesOf(size, chunkBytes), chunkBytes)
    const pages: Digest[][] = []
    for (const name of head.index) pages.push(decodeNames(await this.#obtain(root, name, lengths, pin, signal)))
    return pages.flat()
  }

  /** Returns a chunk, which it fetches first if necessary. */
  async #obtain(root: Digest, name: Digest, lengths: ChunkLengths, pin: Pin, signal: AbortSignal): Promise<Uint8Array> {
    await this.#complete(root, new Map([[name, lengths.get(name) ?? 0]]), pin, signal)
    const chunk = await this.#folder.read(name)
    if (chunk instanceof Uint8Array) return chunk
    throw new EtalonError('checkpoint/unavailable', `chunk ${name} is ${chunk} again, just after it was written`)
  }

  /** Fetches those of the chunks that are missing or damaged. */
  async #complete(root: Digest, lengths: ChunkLengths, pin: Pin, signal: AbortSignal): Promise<void> {
    await pin(lengths.keys())
    const scratch = taggedBuffer(CHUNK_BYTES)
    const names: Digest[] = []
    for (const name of lengths.keys()) {
      signal.throwIfAborted()
      if (!(await this.#isIntact(name, scratch))) names.push(name)
    }
    if (names.length === 0) return
    const put = async (name: Digest, chunk: Uint8Array): Promise<boolean> => {
      if (chunk.length !== lengths.get(name)) return false
      const tagged = scratch.subarray(0, CHUNK_TAG.length + chunk.length)
      tagged.set(CHUNK_TAG)
      tagged.set(chunk, CHUNK_TAG.length)
      if ((await nameOf(tagged)) !== name) return false
      await this.#folder.write(name, tagged)
      return true
    }
    await this.#modules.replica.fetchChunks({ root, names, put }, signal)
  }

  async #isIntact(name: Digest, scratch: Tagged): Promise<boolean> {
    const chunk = await this.#folder.read(name, scratch)
    if (chunk === 'damaged') {
      this.#modules.counters.add('checkpoint.chunks-damaged')
      this.#modules.logger.warn({ chunk: name }, 'a chunk of a checkpoint was damaged, and is being replaced')
    }
    return chunk instanceof Uint8Array
  }

  async #namesOf(root: Digest): Promise<ChunkNames> {
    const bytes = await this.#readOrRepair(root, root)
    const index = bytes && decodeHead(bytes, this.#chunkBytes)?.index
    if (index === undefined) return { names: [root], isComplete: false }
    const pages: (Uint8Array | undefined)[] = []
    for (const name of index) pages.push(await this.#readOrRepair(root, name))
    const names = [root, ...index, ...pages.flatMap((page) => (page === undefined ? [] : decodeNames(page)))]
    return { names, isComplete: !pages.includes(undefined) }
  }

  /** Reads a chunk. If it is damaged, its checkpoint is repaired in the background. */
  async #readOrRepair(root: Digest, name: Digest): Promise<Uint8Array | undefined> {
    const chunk = await this.#folder.read(name)
    if (chunk instanceof Uint8Array) return chunk
    if (chunk === 'missing' || this.#closing.signal.aborted) return undefined
    const content = this.#listed().find((it) => it.root === root)
    if (content !== undefined) this.#repairer.repair(content)
    return undefined
  }
}
