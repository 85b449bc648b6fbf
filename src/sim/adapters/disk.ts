import type { Random } from '../../base/random.ts'
import type { LogFile, LogFileSystem } from '../../ledger/index.ts'
import type { SimProcess } from '../process.ts'

/**
 * The behaviour of a machine's disk, which holds both the write-ahead log and the ledger. Faults change these fields.
 */
export interface DiskHealth {
  /** A sync takes `syncMs` plus a random delay of up to `jitterMs`. */
  syncMs: number
  jitterMs: number
  /** While set, every write fails. */
  failing: boolean
  /** Bytes that can still be written. */
  roomBytes: number
}

export const GOOD_DISK: DiskHealth = { syncMs: 1, jitterMs: 1, failing: false, roomBytes: Number.POSITIVE_INFINITY }

/**
 * The points at which a fault can strike. The first five are the stages of a log rewrite: the new file is created,
 * written, synced and renamed, and its folder is synced. `datasync` is an ordinary sync of the live file.
 */
export type DiskStep = 'created' | 'written' | 'new-synced' | 'renamed' | 'replaced' | 'datasync'

/** Suffix of a temporary file. */
const NEW_FILE = '.new'

/** Size of a sector. A write can be torn between any two sectors. */
const SECTOR_BYTES = 512

/** A write that has not been synced yet, along with the content that it overwrote. */
interface Unsynced {
  readonly at: number
  readonly bytes: Uint8Array
  readonly before: Uint8Array
  readonly lengthBefore: number
}

/** A file: its visible content, and the part that a power failure may destroy. */
class Inode {
  #content = Buffer.alloc(4_096)
  #length = 0
  #unsynced: Unsynced[] = []

  get bytes(): Buffer {
    return this.#content.subarray(0, this.#length)
  }

  write(bytes: Uint8Array, at: number): void {
    const before = new Uint8Array(this.bytes.subarray(at, at + bytes.length))
    this.#unsynced.push({ at, bytes: new Uint8Array(bytes), before, lengthBefore: this.#length })
    this.#put(bytes, at)
  }

  truncate(length: number): void {
    const before = new Uint8Array(this.bytes.subarray(length))
    this.#unsynced.push({ at: length, bytes: new Uint8Array(), before, lengthBefore: this.#length })
    this.#length = length
  }

  sync(): void {
    this.#unsynced = []
  }

  /** Copies the content to another file that is fully durable. */
  copy(): Inode {
    const copy = new Inode()
    copy.#put(this.bytes, 0)
    return copy
  }

  #put(bytes: Uint8Array, at: number): void {
    const end = at + bytes.length
    if (end > this.#content.length) {
      const grown = Buffer.alloc(Math.max(end, this.#content.length * 2))
      this.bytes.copy(grown)
      this.#content = grown
    }
    if (at > this.#length) this.#content.fill(0, this.#length, at)
    this.#content.set(bytes, at)
    this.#length = Math.max(this.#length, end)
  }

  /** Simulates a power failure. Any subset of the unsynced sectors may survive, and some may be corrupted. */
  losePower(random: Random): void {
    const lost = this.#unsynced
    this.#unsynced = []
    for (const { at, before, lengthBefore } of [...lost].reverse()) {
      this.#length = lengthBefore
      this.#content.set(before, at)
    }
    for (const write of lost) {
      if (random.chance(0.4)) continue
      if (write.bytes.length === 0) this.#length = Math.min(this.#length, write.at)
      else this.#tear(write, random)
    }
  }

  #tear({ at, bytes }: Unsynced, random: Random): void {
    const whole = random.chance(0.3)
    const end = whole ? bytes.length : random.below(bytes.length + 1)
    const holes = !whole && random.chance(0.3)
    const kept = new Uint8Array(bytes.subarray(0, end))
    for (let sector = at - (at % SECTOR_BYTES); holes && sector < at + end; sector += SECTOR_BYTES) {
      if (random.chance(0.5)) kept.fill(0, Math.max(0, sector - at), Math.min(end, sector - at + SECTOR_BYTES))
    }
    if (end > 0 && random.chance(0.1)) {
      const flipped = random.below(end)
      kept[flipped] = (kept[flipped] as number) ^ (1 << random.below(8))
    }
    this.#put(kept, at)
  }

  /** Flips one bit of the durable content. */
  flipBit(random: Random, at = random.below(this.#length)): void {
    if (at >= this.#length) return
    this.#content[at] = (this.#content[at] as number) ^ (1 << random.below(8))
  }
}

/** A copy of a disk's files, keyed by path. */
export type DiskCopy = ReadonlyMap<string, Inode>

/** The folder of one replica's write-ahead log. It outlives the replica's processes. */
export class SimDisk {
  readonly health: DiskHealth = { ...GOOD_DISK }
  /** Whether a write or sync has failed with `EIO` since the process last started. A full disk does not count. */
  failed = false
  /** Called at each `DiskStep`. A fault may kill the writing process from within this callback. */
  onStep: (step: DiskStep) => void = () => undefined
  readonly #random: Random
  #entries = new Map<string, Inode>()
  #durableEntries = new Map<string, Inode>()

  constructor(random: Random) {
    this.#random = random
  }

  /** Returns the file system through which one process accesses the disk. */
  mount(process: SimProcess): LogFileSystem {
    return {
      read: async (path) => {
        const inode = this.#entries.get(path)
        return inode === undefined ? undefined : new Uint8Array(inode.bytes)
      },
      open: async (path) => {
        const inode = this.#entries.get(path)
        if (inode === undefined) throw new Error(`ENOENT: ${path}`)
        return this.#file(inode, process, false)
      },
      create: async (path) => {
        this.begin()
        const inode = new Inode()
        if (!process.dead) this.#entries.set(path, inode)
        this.onStep('created')
        return this.#file(inode, process, path.endsWith(NEW_FILE))
      },
      rename: async (from, to) => {
        this.begin()
        if (process.dead) return
        const inode = this.#entries.get(from)
        if (inode === undefined) throw new Error(`ENOENT: ${from}`)
        this.health.roomBytes += this.#lengthOf(to)
        this.#entries.delete(from)
        this.#entries.set(to, inode)
        this.onStep('renamed')
      },
      remove: async (path) => {
        this.begin()
        if (process.dead) return
        this.health.roomBytes += this.#lengthOf(path)
        this.#entries.delete(path)
      },
      sizeOf: async (path) => this.#entries.get(path)?.bytes.length,
      syncFolderOf: async () => {
        await this.sync(process)
        if (process.dead) return
        this.#durableEntries = new Map(this.#entries)
        this.onStep('replaced')
      },
    }
  }

  #file(inode: Inode, process: SimProcess, isNew: boolean): LogFile {
    const alive = (action: () => void, step?: DiskStep): void => {
      if (process.dead) return
      action()
      if (step !== undefined) this.onStep(step)
    }
    return {
      write: async (bytes, position) => {
        this.begin()
        alive(() => this.#write(inode, bytes, position), isNew ? 'written' : undefined)
      },
      truncate: async (length) => {
        this.begin()
        alive(() => inode.truncate(length))
      },
      datasync: async () => {
        await this.sync(process)
        alive(() => inode.sync(), isNew ? 'new-synced' : 'datasync')
      },
      close: async () => undefined,
    }
  }

  #lengthOf(path: string): number {
    return this.#entries.get(path)?.bytes.length ?? 0
  }

  /** Writes to a file. If the disk fills up, this writes as much of the data as fits and then throws `ENOSPC`. */
  #write(inode: Inode, bytes: Uint8Array, position: number): void {
    const growth = Math.max(0, position + bytes.length - inode.bytes.length)
    const refused = Math.max(0, growth - this.health.roomBytes)
    inode.write(bytes.subarray(0, bytes.length - refused), position)
    this.take(growth)
  }

  /** Uses up free space for a write. If too little is left, it uses up the rest and throws. @throws Error `ENOSPC` */
  take(bytes: number): void {
    const { roomBytes } = this.health
    this.health.roomBytes = Math.max(0, roomBytes - bytes)
    if (bytes > roomBytes) throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' })
  }

  /** Resolves when the disk has synced; never if the process dies first. */
  async sync(process: SimProcess): Promise<void> {
    this.begin()
    const { syncMs, jitterMs } = this.health
    await process.delay(syncMs + (jitterMs > 0 ? this.#random.below(jitterMs + 1) : 0))
    this.begin()
  }

  /** Called before every write. Throws `EIO` if the disk is failing. */
  begin(): void {
    if (!this.health.failing) return
    this.failed = true
    throw Object.assign(new Error('EIO: the disk failed'), { code: 'EIO' })
  }

  losePower(): void {
    this.#entries = new Map(this.#durableEntries)
    for (const inode of this.#entries.values()) inode.losePower(this.#random)
  }

  /** Flips a bit in one file, at a random position by default. */
  flipBit(path: string, at?: number): void {
    this.#entries.get(path)?.flipBit(this.#random, at)
  }

  /** Returns a copy of the content that is currently visible to readers. */
  copy(): DiskCopy {
    return new Map([...this.#entries].map(([path, inode]) => [path, inode.copy()]))
  }

  /** Replaces the whole content with a copy. */
  restore(copy: DiskCopy): void {
    this.#entries = new Map([...copy].map(([path, inode]) => [path, inode.copy()]))
    this.#durableEntries = new Map(this.#entries)
  }

  /** Deletes everything. */
  clear(): void {
    this.#entries.clear()
    this.#durableEntries.clear()
  }
}
