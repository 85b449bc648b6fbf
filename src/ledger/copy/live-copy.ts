import { closeSync, existsSync, fstatSync, openSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { errorCode } from '../../base/thrown.ts'
import { createPrivateFolder, writeNewSynced } from '../../platform/private-files.ts'
import { corrupt } from '../corrupt.ts'
import { DAMAGE_NOTE, notesIn } from '../damage/notes.ts'
import { LOG, tableLink } from '../level/checkpoint.ts'
import { CLEAN_STOP_FILE, readCleanStop } from '../level/clean-stop.ts'
import { KEPT_LOG } from '../level/kept-logs.ts'
import { type LevelManifest, readManifest } from '../level/level-manifest.ts'
import { MARKER_FILE } from '../level/storage.ts'
import { keptFilesOf } from '../tables/kept-files.ts'
import { CONTENTS_FOLDER } from '../tables/table-list.ts'
import { copyBytes } from './copy-bytes.ts'

/** Maximum number of copy rounds before giving up because the ledger is changing too fast. */
const COPY_ROUNDS_MAX = 32
/** Maximum number of table files per database that the final round holds open. */
const HELD_TABLES_MAX = 128

/** A file that is held open, so that it stays readable even if LevelDB deletes it. */
interface HeldFile {
  readonly name: string
  readonly descriptor: number
  readonly bytes: number
}

/** A consistent snapshot of a database's files: its manifest, its logs, and the tables not copied yet. */
interface FileSnapshot {
  readonly manifest: LevelManifest
  readonly files: readonly HeldFile[]
  /** The mark of a clean stop, without which the copy would take a damaged last write for a torn one. */
  readonly cleanStop: Buffer | undefined
}

/**
 * Copies a ledger while another process may be writing to it (ADR 18). It only reads files, and takes no lock or
 * LevelDB snapshot.
 *
 * The copy is crash-consistent, unless old blocks were being pruned at that instant. The caller must check for that,
 * and can then retry.
 * @param to an empty or nonexistent folder. The copy is synced, and readable only by its owner
 * @throws EtalonError `backup/too-busy`, `ledger/corrupt`, or a file system error
 */
export function copyLiveLedger(from: string, to: string): void {
  const main = new DatabaseCopy(from, to)
  const contents = new DatabaseCopy(join(from, CONTENTS_FOLDER), join(to, CONTENTS_FOLDER))
  // Copy these first. If the replica deletes one meanwhile, its blocks are in the databases that are captured below.
  copyKeptFiles(from, to)
  for (let round = 0; round < COPY_ROUNDS_MAX; round++) {
    try {
      // Copy the main database last, because its tables are replaced more often.
      contents.copyTables()
      main.copyTables()
      // Capture the main database first. A block's contents are written before the main database refers to them, so the
      // later capture of the contents includes every block that the main database needs (ADR 17).
      const ofMain = main.hold()
      const ofContents = ofMain && contents.hold()
      if (ofMain === undefined || ofContents === undefined) continue
      main.finish(ofMain)
      contents.finish(ofContents)
      if (existsSync(join(from, MARKER_FILE)))
        writeNewSynced(join(to, MARKER_FILE), readFileSync(join(from, MARKER_FILE)))
      const marks = notesIn(from).read(DAMAGE_NOTE)
      if ('blocks' in marks) writeNewSynced(join(to, DAMAGE_NOTE), `${JSON.stringify(marks)}\n`)
      return
    } finally {
      main.release()
      contents.release()
    }
  }
  throw tooBusy(from)
}

/**
 * Copies the files that repairs have kept, because they may hold the only copy of a block. One that cannot be read is
 * left out, so that it does not prevent every backup. Its blocks are then marked as damaged in the copy.
 */
function copyKeptFiles(from: string, to: string): void {
  for (const { name } of [...keptFilesOf(from, ''), ...keptFilesOf(from, CONTENTS_FOLDER)]) {
    let bytes: Buffer
    try {
      bytes = readFileSync(join(from, name))
    } catch {
      continue
    }
    createPrivateFolder(dirname(join(to, name)))
    writeNewSynced(join(to, name), bytes)
  }
}

/** Like `copyLiveLedger`, for a single LevelDB database. */
export function copyLiveDatabase(from: string, to: string): void {
  const copy = new DatabaseCopy(from, to)
  for (let round = 0; round < COPY_ROUNDS_MAX; round++) {
    try {
      copy.copyTables()
      const moment = copy.hold()
      if (moment === undefined) continue
      copy.finish(moment)
      return
    } finally {
      copy.release()
    }
  }
  throw tooBusy(from)
}

const tooBusy = (from: string): EtalonError =>
  new EtalonError('backup/too-busy', `the files in ${from} change faster than they can be copied`)

/**
 * Copies one live LevelDB database incrementally: first most of its tables, then a consistent snapshot of the rest.
 *
 * Invariants: table files are immutable, so none is copied twice. `CURRENT` is written last, after everything that it
 * refers to.
 */
class DatabaseCopy {
  readonly #from: string
  readonly #to: string
  readonly #copied = new Set<string>()
  readonly #open: number[] = []

  constructor(from: string, to: string) {
    this.#from = from
    this.#to = to
    createPrivateFolder(to)
  }

  /**
   * Copies the tables added since the last call. This is slow, so LevelDB may delete some in the meantime. Those are
   * skipped.
   */
  copyTables(): void {
    const manifest = this.#manifest()
    if (manifest === undefined) return
    for (const [name, bytes] of this.#lacking(manifest)) {
      const table = this.#holdTable(manifest, name, bytes)
      if (table === undefined) continue
      this.#copy(table)
      this.#copied.add(name)
      this.release()
    }
  }

  /**
   * Opens all files that are not copied yet. Returns `undefined` if there are too many, or if the manifest changed
   * meanwhile. LevelDB deletes a file only after recording that in the manifest, so an unchanged manifest means that
   * none was missed.
   */
  hold(): FileSnapshot | undefined {
    // Read the mark first. One that appears later would vouch for more than is held here.
    const cleanStop = readCleanStop(this.#from)
    const manifest = this.#manifest()
    if (manifest === undefined) return undefined
    const lacking = this.#lacking(manifest)
    if (lacking.length > HELD_TABLES_MAX) return undefined
    const tables = lacking.map(([name, bytes]) => this.#holdTable(manifest, name, bytes))
    // Hold every log. If there are two, the older one is no longer being written. If a log has vanished since the
    // listing, try again, because it may have been missing only for a moment.
    const logs = readdirSync(this.#from)
      .filter((name) => LOG.test(name) || KEPT_LOG.test(name))
      .map((name) => this.#hold(name))
    if (logs.includes(undefined)) return undefined
    if (!this.#isCurrent(manifest)) return undefined
    return { manifest, cleanStop, files: [...tables, ...logs].flatMap((file) => file ?? []) }
  }

  finish({ manifest, files, cleanStop }: FileSnapshot): void {
    for (const name of this.#copied) if (!manifest.tables.has(name)) rmSync(join(this.#to, name))
    for (const file of files) this.#copy(file)
    writeNewSynced(join(this.#to, manifest.name), manifest.bytes)
    if (cleanStop !== undefined) writeNewSynced(join(this.#to, CLEAN_STOP_FILE), cleanStop)
    writeNewSynced(join(this.#to, 'CURRENT'), `${manifest.name}\n`)
  }

  release(): void {
    for (const descriptor of this.#open.splice(0)) closeSync(descriptor)
  }

  /** Reads the current manifest. Returns `undefined` if a replica that is starting up has just replaced it. */
  #manifest(): LevelManifest | undefined {
    const name = this.#currentName()
    try {
      return readManifest(this.#from)
    } catch (error) {
      if (this.#currentName() === name) throw error
      return undefined
    }
  }

  #currentName(): string {
    return readFileSync(join(this.#from, 'CURRENT'), 'utf8').trim()
  }

  #isCurrent({ name, bytes }: LevelManifest): boolean {
    const size = statSync(join(this.#from, name), { throwIfNoEntry: false })?.size
    return size === bytes.length && this.#currentName() === name
  }

  #lacking({ tables }: LevelManifest): readonly (readonly [string, number])[] {
    return [...tables].filter(([name]) => !this.#copied.has(name))
  }

  /** Opens a table file. Returns `undefined` if it was deleted after this manifest was read. */
  #holdTable(manifest: LevelManifest, name: string, bytes: number): HeldFile | undefined {
    const table = this.#hold(name) ?? this.#hold(tableLink(name) ?? name)
    if (table !== undefined) return { ...table, name, bytes }
    if (this.#isCurrent(manifest)) throw corrupt(`${join(this.#from, name)} is missing.`)
    return undefined
  }

  #hold(name: string): HeldFile | undefined {
    try {
      const descriptor = openSync(join(this.#from, name), 'r')
      this.#open.push(descriptor)
      return { name, descriptor, bytes: fstatSync(descriptor).size }
    } catch (error) {
      if (errorCode(error) === 'ENOENT') return undefined
      throw error
    }
  }

  #copy({ name, descriptor, bytes }: HeldFile): void {
    const copied = copyBytes(descriptor, bytes, join(this.#to, name))
    if (copied < bytes) throw corrupt(`${join(this.#from, name)} has only ${copied} of its ${bytes} bytes.`)
  }
}
