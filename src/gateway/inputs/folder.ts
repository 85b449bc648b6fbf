import type { Stats } from 'node:fs'
import { mkdir, opendir, readFile, rename, stat } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { recordFileText } from '../../formats/containers/file-text.js'
import { DELIVERY_BYTES_MAX, GROUP_SIZE, tooLarge } from '../inbox.js'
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
/** Files that one look at the folder considers. */
const SCAN_SIZE = 10_000
/** Looks at the folder for each look at the files that were read. */
const SCANS_PER_SWEEP = 10
/** Leaves room for the stamp within the 255 bytes of a name. */
const NAME_BYTES = 160

/** Hidden files, and the names that programs use while they write. */
const TEMPORARY = /^[.~]|(?:~|\.(?:tmp|temp|part|partial|filepart|crdownload|swp))$|^(?:thumbs\.db|desktop\.ini)$/i
/** A file that was read: when, as which version, and its own name. */
const STAMPED = /^(\d+)-([^_]+)_(.*)$/s

export interface FolderOptions {
  readonly path: string
  /** Replace `SETTLED_MS` and `WATCHED_MS`. */
  readonly settledMs?: number
  readonly watchedMs?: number
}

/** Names are bytes in Latin-1, because they need not be UTF-8. */
interface File {
  /** Path within the folder. */
  readonly at: string
  /** Name that its writer gave it. */
  readonly name: string
  readonly stats: Stats
}

/** Some file systems number a file anew when it is renamed, so its number does not count. */
const versionOf = ({ size, mtimeMs }: Stats): string => `${size}-${Math.round(mtimeMs)}`
const shown = (name: string): string => Buffer.from(name, 'latin1').toString()

/**
 * Reads the files that appear in a folder. A file whose content is safe moves to `taken`, with its size and time in its
 * name. It is read again if these change, and otherwise moves on to `done`. No file is deleted. The folder is polled,
 * because network shares report no changes.
 */
export class FolderInput implements Input {
  readonly #path: string
  readonly #settledMs: number
  readonly #watchedMs: number
  readonly #modules: InputModules
  readonly #stop = new AbortController()
  #running: Promise<void> | undefined
  /** First failure of the current look. One bad file does not hold back the others. */
  #failure: unknown

  private constructor({ path, settledMs = SETTLED_MS, watchedMs = WATCHED_MS }: FolderOptions, modules: InputModules) {
    this.#path = path
    this.#settledMs = settledMs
    this.#watchedMs = watchedMs
    this.#modules = modules
  }

  /** @throws if the folder cannot be created or written */
  static async start(options: FolderOptions, modules: InputModules): Promise<FolderInput> {
    const input = new FolderInput(options, modules)
    await mkdir(input.#full('taken'), { recursive: true })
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
    const { trouble } = this.#modules
    for (let scans = 0; !signal.aborted; scans++) {
      this.#failure = undefined
      await this.#look(scans % SCANS_PER_SWEEP === 0).catch((error: unknown) => this.#note(error))
      if (this.#failure === undefined) trouble.clear('folder')
      else if (!signal.aborted) trouble.report('folder', this.#failure)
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

  async #look(isSweep: boolean): Promise<void> {
    const files: File[] = []
    for await (const file of this.#files('')) {
      // An empty file has most likely just been created.
      const isSettled = this.#isOlder(file, file.stats.size === 0 ? this.#watchedMs : this.#settledMs)
      if (isSettled && files.push(file) === SCAN_SIZE) break
    }
    if (files.length > 0 || isSweep) await mkdir(this.#full('taken'), { recursive: true })
    if (isSweep) files.push(...(await this.#sweep()))
    // Single records must be anchored in the order of their counters, which is most likely that of their files.
    await this.#take(files.sort((a, b) => a.stats.mtimeMs - b.stats.mtimeMs))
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
      if (stats?.isFile() === true) yield { at, name, stats }
    }
  }

  /** Moves the files on that were watched long enough. @returns those that have changed since they were read */
  async #sweep(): Promise<readonly File[]> {
    const changed: File[] = []
    await mkdir(this.#full('done'), { recursive: true })
    for await (const file of this.#files('taken/')) {
      const [, takenMs, version, name = file.name] = STAMPED.exec(file.name) ?? []
      if (version !== versionOf(file.stats)) {
        if (this.#isOlder(file, this.#settledMs) && changed.push({ ...file, name }) === SCAN_SIZE) break
      } else if (Date.now() - Number(takenMs) >= this.#watchedMs) await this.#move(file, `done/${file.name}`)
    }
    return changed
  }

  async #take(files: readonly File[]): Promise<void> {
    let group: File[] = []
    let bytes = 0
    for (const [index, file] of files.entries()) {
      bytes += file.stats.size
      if (group.push(file) < GROUP_SIZE && bytes < DELIVERY_BYTES_MAX && index < files.length - 1) continue
      await this.#modules.inbox.room(this.#stop.signal)
      this.#stop.signal.throwIfAborted()
      await Promise.all(group.map((it) => this.#takeOne(it).catch((error) => this.#noteOfFile(error))))
      group = []
      bytes = 0
    }
  }

  async #takeOne(file: File): Promise<void> {
    const { at, name, stats } = file
    const source = `file ${shown(name)}`
    // A file that has changed while it waited for its turn is left for the next look.
    if (versionOf(await stat(this.#full(at))) !== versionOf(stats)) return
    const delivery =
      stats.size > DELIVERY_BYTES_MAX
        ? tooLarge(source, stats.size)
        : { source, receivedMs: Date.now(), text: recordFileText(await readFile(this.#full(at))) }
    await this.#modules.inbox.accept('folder', delivery)
    await this.#move(file, `taken/${Date.now()}-${versionOf(stats)}_${name.slice(-NAME_BYTES)}`)
  }

  #move({ at }: File, to: string): Promise<void> {
    return rename(this.#full(at), this.#full(to)).catch((error) => this.#noteOfFile(error))
  }
}
