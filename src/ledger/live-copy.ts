import { closeSync, existsSync, fstatSync, openSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../base/errors.js'
import { createPrivateFolder, writeNewSynced } from '../platform/private-files.js'
import { LOG, tableLink } from './checkpoint.js'
import { copyBytes } from './copy-bytes.js'
import { corrupt } from './corrupt.js'
import { DAMAGE_NOTE, notesIn } from './damage/notes.js'
import { type LevelManifest, readManifest } from './level-manifest.js'
import { MARKER_FILE } from './storage.js'
import { CONTENTS_FOLDER } from './tables/table-list.js'

/** Rounds of copying after which the ledger counts as changing too fast. */
const COPY_ROUNDS_MAX = 32
/** Tables of one database that the last round holds open. */
const HELD_TABLES_MAX = 128

/** An open file remains readable when LevelDB deletes it. */
interface HeldFile {
  readonly name: string
  readonly descriptor: number
  readonly bytes: number
}

/** A database at one moment: its manifest, its logs, and the tables that are not copied yet. */
interface Moment {
  readonly manifest: LevelManifest
  readonly files: readonly HeldFile[]
}

/**
 * Copies a ledger that another process may be writing (ADR 18). It only reads files, and takes no lock and no snapshot.
 * The copy is what a crash at one moment would have left, unless the oldest blocks were pruned in that moment. The
 * caller must check that, and may then copy again.
 * @param to an empty folder, or none; only the owner can read the copy, and it is synced
 * @throws EtalonError `backup/too-busy`, `ledger/corrupt`, or an error of the file system
 */
export function copyLiveLedger(from: string, to: string): void {
  const main = new DatabaseCopy(from, to)
  const contents = new DatabaseCopy(join(from, CONTENTS_FOLDER), join(to, CONTENTS_FOLDER))
  for (let round = 0; round < COPY_ROUNDS_MAX; round++) {
    try {
      // The main database comes last here, because it replaces its tables more often.
      contents.copyTables()
      main.copyTables()
      // A content is written before the main database refers to it, so a later moment has all that are needed (ADR 17).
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

/** Copies one LevelDB database in the same way. */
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

  /** Copies the tables that are new since the last call. This takes long, and some are deleted meanwhile. */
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

  /** LevelDB deletes a file only after its manifest says so. If that has not grown, no needed file is missing. */
  hold(): Moment | undefined {
    const manifest = this.#manifest()
    if (manifest === undefined) return undefined
    const lacking = this.#lacking(manifest)
    if (lacking.length > HELD_TABLES_MAX) return undefined
    const tables = lacking.map(([name, bytes]) => this.#holdTable(manifest, name, bytes))
    // Of two logs, the older one is complete. An obsolete one may be gone.
    const logs = readdirSync(this.#from).flatMap((name) => (LOG.test(name) ? (this.#hold(name) ?? []) : []))
    if (!this.#isCurrent(manifest)) return undefined
    return { manifest, files: [...tables.flatMap((table) => table ?? []), ...logs] }
  }

  finish({ manifest, files }: Moment): void {
    for (const name of this.#copied) if (!manifest.tables.has(name)) rmSync(join(this.#to, name))
    for (const file of files) this.#copy(file)
    writeNewSynced(join(this.#to, manifest.name), manifest.bytes)
    writeNewSynced(join(this.#to, 'CURRENT'), `${manifest.name}\n`)
  }

  release(): void {
    for (const descriptor of this.#open.splice(0)) closeSync(descriptor)
  }

  /** Returns nothing if a starting replica has just replaced the manifest. */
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

  /** Returns nothing if the table is gone, and the manifest is outdated. */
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
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
      throw error
    }
  }

  #copy({ name, descriptor, bytes }: HeldFile): void {
    const copied = copyBytes(descriptor, bytes, join(this.#to, name))
    if (copied < bytes) throw corrupt(`${join(this.#from, name)} has only ${copied} of its ${bytes} bytes.`)
  }
}
