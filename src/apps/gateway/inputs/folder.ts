import { randomBytes } from 'node:crypto'
import type { Stats } from 'node:fs'
import { mkdir, opendir, rename, stat } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { ClockJumpDetector } from '../clock-jumps.js'
import { DELIVERY_BYTES_MAX, GROUP_SIZE } from '../inbox.js'
import type { Delivery } from '../store/rows.js'
import { fileDeliveries } from './file-deliveries.js'
import type { Input, InputModules } from './input.js'

/**
 * Time for which a file in the folder of a gateway must be unchanged.
 * @limit ms: Until then, the file is not read.
 */
const SETTLED_MS = 2_000
/**
 * Time for which a gateway watches a file after reading it, in case that its writer had only paused.
 * @limit ms: The file moves to `done`. What is appended later is not read.
 */
const WATCHED_MS = 600_000
/**
 * Files that a gateway takes after one look at its folder, oldest first.
 * @limit files: Newer ones wait for the next look.
 */
const SCAN_SIZE = 50_000
/** Looks at the folder for each look at the files that were read. */
const SCANS_PER_SWEEP = 10
/** Leaves room for the stamp within the 255 bytes of a name. */
const NAME_BYTES = 160

/** Hidden files, and the names that programs use while they write. */
const TEMPORARY = /^[.~]|(?:~|\.(?:tmp|temp|part|partial|filepart|crdownload|swp))$|^(?:thumbs\.db|desktop\.ini)$/i
/** A file that was read: when, as which version, a random part that 0.2.0 did not write, and its own name. */
const STAMPED = /^(\d+)-(\d+--?\d+)(?:-[\da-f]+)?_(.*)$/s
/** Subfolders that hold no new records. */
const EXPECTED = ['taken', 'done', 'lost+found']

export interface FolderOptions {
  readonly path: string
  /** Replace `SETTLED_MS`, `WATCHED_MS` and `SCAN_SIZE`. */
  readonly settledMs?: number
  readonly watchedMs?: number
  readonly scanSize?: number
}

/** Names are bytes in Latin-1, because they need not be UTF-8. */
interface File {
  /** Path within the folder. */
  readonly at: string
  /** Name that its writer gave it. */
  readonly name: string
  readonly stats: Pick<Stats, 'size' | 'mtimeMs' | 'ctimeMs'>
}

/** Some file systems number a file anew when it is renamed, so its number does not count. */
const versionOf = ({ size, mtimeMs }: File['stats']): string => `${size}-${Math.round(mtimeMs)}`
const shown = (name: string): string => Buffer.from(name, 'latin1').toString()

const byName = new Intl.Collator('en', { numeric: true }).compare
/** Single records must be anchored in the order of their counters, which is most likely that of their files. */
const byAge = (a: File, b: File): number => a.stats.mtimeMs - b.stats.mtimeMs || byName(a.name, b.name)

/** Returns a name that no other file has, because a move replaces its target. A long name is cut between characters. */
function stamped({ name, stats }: File): string {
  const end = name.length > NAME_BYTES ? name.slice(-NAME_BYTES).replace(/^[\x80-\xbf]{1,3}/, '') : name
  return `${Date.now()}-${versionOf(stats)}-${randomBytes(8).toString('hex')}_${end}`
}

/**
 * Reads the files that appear in a folder. A file whose content is safe moves to `taken`, with its size and time in its
 * name. It is read again if these change, and otherwise moves on to `done`. No file is deleted. The folder is polled,
 * because network shares report no changes.
 */
export class FolderInput implements Input {
  readonly #path: string
  readonly #settledMs: number
  readonly #watchedMs: number
  readonly #scanSize: number
  readonly #modules: InputModules
  readonly #clock = new ClockJumpDetector()
  readonly #stop = new AbortController()
  #running: Promise<void> | undefined
  /** First failure of the current look. One bad file does not hold back the others. */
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
  }

  /** @throws if the folder cannot be created or written */
  static async start(options: FolderOptions, modules: InputModules): Promise<FolderInput> {
    const input = new FolderInput(options, modules)
    await mkdir(input.#full('taken'), { recursive: true })
    // An earlier start may have read only a part of the files.
    modules.inbox.waitingFiles = { files: 0, sinceMs: 0 }
    input.#running = input.#run()
    return input
  }

  async close(): Promise<void> {
    this.#stop.abort()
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
      const isMore = await this.#look(scans % SCANS_PER_SWEEP === 0).catch((error: unknown) => this.#note(error))
      // Files that cannot be moved must not hold single records back for ever.
      if (isMore !== true || this.#failure !== undefined) inbox.waitingFiles = undefined
      if (this.#failure === undefined) health.clear('folder')
      else if (!signal.aborted) health.report('folder', this.#failure)
      await sleep(this.#settledMs / 2, undefined, { signal }).catch(() => undefined)
    }
  }

  #note(error: unknown): undefined {
    this.#failure ??= error
  }

  /** A file may vanish at any moment, for example when its writer renames it. */
  #noteOfFile(error: NodeJS.ErrnoException): undefined {
    if (error.code !== 'ENOENT') this.#note(error)
  }

  /** Takes the oldest files. @returns whether others are left */
  async #look(isSweep: boolean): Promise<boolean> {
    const { inbox, logger } = this.#modules
    const files: File[] = []
    let found = 0
    const add = (file: File): void => {
      found += 1
      if (files.push(file) === 2 * this.#scanSize) files.sort(byAge).length = this.#scanSize
    }
    for await (const file of this.#files('')) {
      // An empty file has most likely just been created.
      if (this.#isOlder(file, file.stats.size === 0 ? this.#watchedMs : this.#settledMs)) add(file)
    }
    if (found > 0 || isSweep) await mkdir(this.#full('taken'), { recursive: true })
    if (isSweep) await this.#sweep(add)
    if (found === 0) return false
    if (found > GROUP_SIZE) logger.info({ files: found }, 'found files that wait in the folder')
    const waitingFiles = { files: found, sinceMs: inbox.waitingFiles?.sinceMs ?? Date.now() }
    inbox.waitingFiles = waitingFiles
    for (const group of groupsOf(files.sort(byAge).slice(0, this.#scanSize))) {
      await this.#take(group)
      waitingFiles.files -= group.length
    }
    return waitingFiles.files > 0
  }

  /** Copies keep the time of the content, but not that of the last change. The clock of a share may be ahead. */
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

  /** Moves the files on that were watched long enough. @param changed receives those that must be read again */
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

  /** Stores the content of files in their order, and moves them when all of it is safe. */
  async #take(files: readonly File[]): Promise<void> {
    const { inbox } = this.#modules
    const { signal } = this.#stop
    await inbox.room(signal)
    const contents = await Promise.all(files.map((it) => this.#read(it).catch((error) => this.#noteOfFile(error))))
    signal.throwIfAborted()
    const syncs = new Set<Promise<void>>()
    let count = 0
    for (const delivery of concatenated(contents)) {
      syncs.add(inbox.accept('folder', delivery))
      if (++count % (2 * GROUP_SIZE) !== 0) continue
      await Promise.all(syncs)
      syncs.clear()
      await inbox.room(signal)
      signal.throwIfAborted()
    }
    await Promise.all(syncs)
    await Promise.all(files.map((file, at) => contents[at] && this.#move(file, `taken/${stamped(file)}`)))
  }

  async #read({ at, name, stats }: File): Promise<Iterable<Delivery> | undefined> {
    // A file that has changed while it waited for its turn is left for the next look.
    if (versionOf(await stat(this.#full(at))) !== versionOf(stats)) return undefined
    return await fileDeliveries(this.#full(at), `file ${shown(name)}`, stats.size)
  }

  #move({ at }: File, to: string): Promise<void> {
    return rename(this.#full(at), this.#full(to)).catch((error) => this.#noteOfFile(error))
  }
}

/** Yields the files that are read together. */
function* groupsOf(files: readonly File[]): Generator<readonly File[]> {
  let group: File[] = []
  let bytes = 0
  for (const [index, file] of files.entries()) {
    bytes += file.stats.size
    if (group.push(file) < GROUP_SIZE && bytes < DELIVERY_BYTES_MAX && index < files.length - 1) continue
    yield group
    group = []
    bytes = 0
  }
}

function* concatenated<T>(all: readonly (Iterable<T> | undefined)[]): Generator<T> {
  for (const each of all) yield* each ?? []
}
