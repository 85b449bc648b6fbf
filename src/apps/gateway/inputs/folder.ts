import { randomBytes } from 'node:crypto'
import { existsSync, type Stats } from 'node:fs'
import { mkdir, opendir, rename, stat } from 'node:fs/promises'
import { sleep } from '../../../platform/timers.ts'
import { ClockJumpDetector } from '../clock-jumps.ts'
import { DELIVERY_BYTES_MAX, GROUP_SIZE } from '../inbox.ts'
import type { Delivery } from '../store/rows.ts'
import { fileDeliveries } from './file-deliveries.ts'
import type { Input, InputModules } from './input.ts'
import { ReadingNotes, SEVERAL } from './reading-notes.ts'

/**
 * Time for which a gateway waits after an input file last changed, in case it is still being written.
 * @limit ms. Beyond the limit: The file is read.
 */
const SETTLED_MS = 2_000
/**
 * Time a gateway watches a file after reading it, in case its writer only paused.
 * @limit ms. Beyond the limit: The file moves to `done`. Anything appended later is not read.
 */
const WATCHED_MS = 600_000
/**
 * Number of files read per folder scan, oldest first.
 * @bound files. Beyond the limit: Newer ones wait for the next scan.
 */
const SCAN_SIZE = 50_000
/** The files that were already read are checked for changes once in this many scans. */
const SCANS_PER_SWEEP = 10
/**
 * Maximum length of a file's original name, in bytes. Longer names are truncated, so that they still fit in 255 bytes
 * with the prefix from `stamped`.
 */
const NAME_BYTES = 160

/**
 * Number of times that a gateway may die while it reads one file alone.
 * @limit deaths. Beyond the limit: The file moves to `failed`, and the gateway warns until you retry or remove it.
 */
const DEATHS_MAX = 2

/** Matches hidden files, and the temporary names that programs use while they write. */
const TEMPORARY = /^[.~]|(?:~|\.(?:tmp|temp|part|partial|filepart|crdownload|swp))$|^(?:thumbs\.db|desktop\.ini)$/i
/**
 * Matches the name that `stamped` gives a file after it has been read. The parts are the time of reading, the file's
 * size and modification time, a random string (absent in release 0.2.0), and the original name.
 */
const STAMPED = /^(\d+)-(\d+--?\d+)(?:-[\da-f]+)?_(.*)$/s
/** Subfolders that are expected in the input folder, and that the scan for new files skips. */
const EXPECTED = ['taken', 'done', 'failed', 'lost+found']

export interface FolderOptions {
  readonly path: string
  /** These override `SETTLED_MS`, `WATCHED_MS` and `SCAN_SIZE`. */
  readonly settledMs?: number
  readonly watchedMs?: number
  readonly scanSize?: number
}

/** A file in the input folder. Names are raw bytes decoded as Latin-1, because they need not be valid UTF-8. */
interface File {
  /** Path within the folder. */
  readonly at: string
  /** The file's original name. */
  readonly name: string
  readonly stats: Pick<Stats, 'size' | 'mtimeMs' | 'ctimeMs'>
}

/**
 * Returns a string that changes when the file does. The inode is left out, because some file systems change it when a
 * file is renamed.
 */
const versionOf = ({ size, mtimeMs }: File['stats']): string => `${size}-${Math.round(mtimeMs)}`
const identityOf = ({ name, stats }: File): string => `${versionOf(stats)} ${name}`
const displayName = (name: string): string => Buffer.from(name, 'latin1').toString()

const byName = new Intl.Collator('en', { numeric: true }).compare
/**
 * Sorts oldest first. Records that are anchored individually rather than in a batch must be submitted in counter order,
 * which usually matches the order in which their files were written.
 */
const byAge = (a: File, b: File): number => a.stats.mtimeMs - b.stats.mtimeMs || byName(a.name, b.name)

/**
 * Returns a unique name for a file that has been read, so that moving it cannot overwrite another file. If the original
 * name is too long, only its end is kept, starting at a UTF-8 character boundary.
 */
function stamped({ name, stats }: File): string {
  const end = name.length > NAME_BYTES ? name.slice(-NAME_BYTES).replace(/^[\x80-\xbf]{1,3}/, '') : name
  return `${Date.now()}-${versionOf(stats)}-${randomBytes(8).toString('hex')}_${end}`
}

/**
 * Reads the files that appear in a folder. Once a file's content is stored durably, the file moves to `taken`, with its
 * size and modification time added to its name. It is read again if either changes, and otherwise later moves to
 * `done`. No file is ever deleted. The folder is polled, because network shares do not report changes.
 */
export class FolderInput implements Input {
  readonly #path: string
  readonly #settledMs: number
  readonly #watchedMs: number
  readonly #scanSize: number
  readonly #modules: InputModules
  readonly #clock = new ClockJumpDetector()
  readonly #notes: ReadingNotes
  readonly #stop = new AbortController()
  #running: Promise<void> | undefined
  /** The first failure in the current scan. The scan continues, so that one bad file does not block the others. */
  #failure: unknown

  private constructor(
    { path, settledMs = SETTLED_MS, watchedMs = WATCHED_MS, scanSize = SCAN_SIZE }: FolderOptions,
    modules: InputModules,
  ) {
    this.#path = path
    this.#settledMs = settledMs
    this.#watchedMs = watchedMs
    this.#scanSize = scanSize
    this.#modules = modules
    this.#notes = new ReadingNotes(path)
  }

  /** @throws if the folder cannot be created or written */
  static async start(options: FolderOptions, modules: InputModules): Promise<FolderInput> {
    const input = new FolderInput(options, modules)
    await mkdir(input.#full('taken'), { recursive: true })
    await input.#notes.load()
    // A previous run may have left files unread, and those may contain lower counters than the stored records. Records
    // that are anchored individually must be submitted in counter order, so set `waitingFiles`, which holds them back
    // until the first scan is done.
    modules.inbox.waitingFiles = { count: 0, sinceMs: 0 }
    input.#running = input.#run()
    return input
  }

  async close(): Promise<void> {
    this.#stop.abort()
    // The process may exit before the read ends, which is no death.
    this.#noting(() => this.#notes.end())
    await this.#running
  }

  #full(at: string): Buffer {
    return Buffer.concat([Buffer.from(`${this.#path}/`), Buffer.from(at, 'latin1')])
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop
    const { health, inbox } = this.#modules
    for (let scans = 0; !signal.aborted; scans++) {
      this.#failure = undefined
      const isSweep = scans % SCANS_PER_SWEEP === 0
      const isMore = await this.#scan(isSweep).catch((error: unknown) => this.#note(error))
      await this.#reportFailed().catch((error) => this.#noteOfFile(error))
      // Clear `waitingFiles` after a failure too. Otherwise a file that cannot be moved would forever hold back the
      // records that are anchored individually.
      if (isMore !== true || this.#failure !== undefined) inbox.waitingFiles = undefined
      if (this.#failure === undefined) health.clear('folder')
      else if (!signal.aborted) health.report('folder', this.#failure)
      await sleep(this.#settledMs / 2, signal)
    }
  }

  #note(error: unknown): undefined {
    this.#failure ??= error
  }

  /**
   * Records a file error unless it is ENOENT. A file may vanish at any moment, for example when its writer renames it.
   */
  #noteOfFile(error: NodeJS.ErrnoException): undefined {
    if (error.code !== 'ENOENT') this.#note(error)
  }

  /** Changes the reading notes. If that fails, as on a full disk, the files are read anyway. */
  #noting(change: () => void): void {
    try {
      change()
    } catch (error) {
      this.#note(error)
    }
  }

  async #reportFailed(): Promise<void> {
    const { health } = this.#modules
    let first: string | undefined
    let count = 0
    for await (const { name } of existsSync(this.#full('failed')) ? this.#files('failed/') : []) {
      first ??= displayName(name)
      count += 1
    }
    const what = `${this.#path}/failed holds ${count === 1 ? first : `${first} and ${count - 1} more files`}`
    if (count === 0) health.withdraw('failed-file')
    else health.warn('failed-file', `${what}, moved aside because the gateway died twice while reading it`)
  }

  /** Reads the oldest files. @returns whether more files are waiting */
  async #scan(isSweep: boolean): Promise<boolean> {
    const { inbox, logger } = this.#modules
    let files: File[] = []
    const oldest = (): File[] => files.toSorted(byAge).slice(0, this.#scanSize)
    let found = 0
    const add = (file: File): void => {
      found += 1
      files.push(file)
      // Keep only the oldest files, because the folder may have more than fit in memory.
      if (files.length === 2 * this.#scanSize) files = oldest()
    }
    for await (const file of this.#files('')) {
      // Wait longer for an empty file, which has most likely just been created.
      if (this.#isOlder(file, file.stats.size === 0 ? this.#watchedMs : this.#settledMs)) add(file)
    }
    if (found > 0 || isSweep) await mkdir(this.#full('taken'), { recursive: true })
    if (isSweep) await this.#sweep(add)
    if (found === 0) return false
    if (found > GROUP_SIZE) logger.info({ files: found }, 'found unprocessed files in the input folder')
    const waiting = { count: found, sinceMs: inbox.waitingFiles?.sinceMs ?? Date.now() }
    inbox.waitingFiles = waiting
    // After a death among several files, each is read alone, so that the next death shows which one is at fault.
    const isAlone = (file: File): boolean =>
      file.stats.size > DELIVERY_BYTES_MAX || this.#notes.deathsAt(SEVERAL) + this.#notes.deathsAt(identityOf(file)) > 0
    for (const group of groupsOf(oldest(), isAlone)) {
      await this.#takeNoted(group)
      waiting.count -= group.length
    }
    this.#notes.forget(SEVERAL)
    return waiting.count > 0
  }

  /**
   * Returns whether a file has been unchanged for at least `ms`. It uses `ctime`, because a file that was just copied
   * can have its original's old `mtime`. A `ctime` at least `ms` in the future counts as old too, because a network
   * share's clock may be ahead.
   */
  #isOlder({ stats }: File, ms: number): boolean {
    return Math.abs(Date.now() - stats.ctimeMs) >= ms
  }

  async *#files(folder: string): AsyncGenerator<File> {
    for await (const { name } of await opendir(this.#full(folder), { encoding: 'latin1' })) {
      this.#stop.signal.throwIfAborted()
      if (TEMPORARY.test(name)) continue
      const at = folder + name
      const stats = await stat(this.#full(at)).catch((error) => this.#noteOfFile(error))
      if (stats?.isFile() === true) {
        yield { at, name, stats: { size: stats.size, mtimeMs: stats.mtimeMs, ctimeMs: stats.ctimeMs } }
      } else if (stats?.isDirectory() === true && !EXPECTED.includes(at)) {
        this.#modules.health.warn('subfolder', `${this.#path} has subfolders, whose files the gateway does not read`)
      }
    }
  }

  /**
   * Moves the files in `taken` that have been watched long enough to `done`.
   * @param changed called for each file that has changed and must be read again
   */
  async #sweep(changed: (file: File) => void): Promise<void> {
    await mkdir(this.#full('done'), { recursive: true })
    for await (const file of this.#files('taken/')) {
      const [, takenMs, version, name = file.name] = STAMPED.exec(file.name) ?? []
      const isWatched = this.#clock.hasRunSteadilyFor(this.#watchedMs)
      if (version !== versionOf(file.stats)) {
        if (this.#isOlder(file, this.#settledMs)) changed({ ...file, name })
      } else if (isWatched && Math.abs(Date.now() - Number(takenMs)) >= this.#watchedMs) {
        await this.#move(file, `done/${file.name}`)
      }
    }
  }

  /** Takes files in, unless it is a single one on which the gateway has died too often. */
  async #takeNoted(files: readonly File[]): Promise<void> {
    const alone = files.length === 1 ? files[0] : undefined
    const input = alone === undefined ? SEVERAL : identityOf(alone)
    if (alone !== undefined && this.#notes.deathsAt(input) >= DEATHS_MAX) {
      // If the move fails, the notes must stay.
      const isMoved = await mkdir(this.#full('failed'), { recursive: true })
        .then(() => rename(this.#full(alone.at), this.#full(`failed/${stamped(alone)}`)))
        .then(
          () => true,
          (error) => this.#noteOfFile(error),
        )
      if (isMoved === true) this.#notes.forget(input)
      await this.#reportFailed()
      return
    }
    try {
      await this.#take(files, input)
    } finally {
      this.#noting(() => this.#notes.end())
    }
    if (alone !== undefined) this.#notes.forget(input)
  }

  /** Waits for room, and then notes what is being read. A death during the wait is not the input's fault. */
  async #continueWith(input: string): Promise<void> {
    const { signal } = this.#stop
    this.#noting(() => this.#notes.end())
    await this.#modules.inbox.room(signal)
    signal.throwIfAborted()
    this.#noting(() => this.#notes.begin(input))
  }

  /** Stores the content of the files in order, and moves them to `taken` once all of it is durable. */
  async #take(files: readonly File[], input: string): Promise<void> {
    const { inbox } = this.#modules
    const { signal } = this.#stop
    await this.#continueWith(input)
    const contents = await Promise.all(files.map((it) => this.#read(it).catch((error) => this.#noteOfFile(error))))
    signal.throwIfAborted()
    const syncs = new Set<Promise<void>>()
    let count = 0
    for (const delivery of concatenated(contents)) {
      syncs.add(inbox.accept('folder', delivery))
      count += 1
      if (count % (2 * GROUP_SIZE) !== 0) continue
      await Promise.all(syncs)
      syncs.clear()
      await this.#continueWith(input)
    }
    await Promise.all(syncs)
    const read = files.filter((_, index) => contents[index] !== undefined)
    await Promise.all(read.map((file) => this.#move(file, `taken/${stamped(file)}`)))
  }

  async #read({ at, name, stats }: File): Promise<Iterable<Delivery> | undefined> {
    // A file that has changed since the scan found it is left for the next scan.
    if (versionOf(await stat(this.#full(at))) !== versionOf(stats)) return undefined
    return await fileDeliveries(this.#full(at), `file ${displayName(name)}`, stats.size)
  }

  #move({ at }: File, to: string): Promise<void> {
    return rename(this.#full(at), this.#full(to)).catch((error) => this.#noteOfFile(error))
  }
}

/** Splits files into groups that are read together, limited by count and total size. */
function* groupsOf(files: readonly File[], isAlone: (file: File) => boolean): Generator<readonly File[]> {
  let group: File[] = []
  let bytes = 0
  for (const [index, file] of files.entries()) {
    group.push(file)
    bytes += file.stats.size
    const isFull = group.length >= GROUP_SIZE || bytes >= DELIVERY_BYTES_MAX
    const next = files[index + 1]
    if (!isFull && next !== undefined && !isAlone(file) && !isAlone(next)) continue
    yield group
    group = []
    bytes = 0
  }
}

function* concatenated<T>(all: readonly (Iterable<T> | undefined)[]): Generator<T> {
  for (const each of all) yield* each ?? []
}
