import { existsSync, readFileSync, rmSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { damagedLogsOf, intactWritesIn } from '../../../ledger/level/damaged-logs.ts'
import { firstSequenceOf, readLog } from '../../../ledger/level/log-records.ts'
import { eraseTornBytes } from '../../../ledger/level/torn-bytes.ts'
import { syncFolderOf } from '../../../platform/files.ts'
import { replaceFile } from '../../../platform/replace-file.ts'

/** Exists from before a damaged log is cut until its later writes are salvaged. It lists the logs kept earlier. */
const SALVAGE_NOTE = 'SALVAGING'

/** The damaged logs that a gateway's LevelDB keeps (ADR 24). */
export class KeptLogs {
  readonly #folder: string
  readonly #note: string

  /** @param folder the database's own */
  constructor(folder: string) {
    this.#folder = folder
    this.#note = join(folder, SALVAGE_NOTE)
  }

  get paths(): readonly string[] {
    return damagedLogsOf(this.#folder)
  }

  /** Whether the kept logs have records that the store lacks. */
  get isSalvageDue(): boolean {
    return statSync(this.#note, { throwIfNoEntry: false }) !== undefined
  }

  beginSalvage(): void {
    if (!this.isSalvageDue) replaceFile(this.#note, this.paths.map((path) => `${basename(path)}\n`).join(''))
  }

  /** Returns the intact writes behind the hole, in order. */
  laterWrites(): readonly Buffer[] {
    const earlier = readFileSync(this.#note, 'utf8').split('\n')
    const paths = this.paths.filter((path) => !earlier.includes(basename(path)))
    const logOf = (path = ''): string | undefined => basename(path).split('.')[1]
    const writes = paths.flatMap((path) =>
      logOf(path) === logOf(paths[0]) ? readLog(readFileSync(path)).after : intactWritesIn(path),
    )
    // An interrupted start may have kept a log twice.
    const bySequence = new Map(writes.map((write) => [firstSequenceOf(write), write]))
    return [...bySequence].sort(([a], [b]) => a - b).map(([, write]) => write)
  }

  endSalvage(): void {
    rmSync(this.#note)
    syncFolderOf(this.#note)
  }

  /** Removes the logs' content and torn bytes, which may include erased records. The empty logs keep the warning alive. */
  empty(): void {
    eraseTornBytes(this.#folder)
    if (this.isSalvageDue) return
    for (const path of this.paths) if (existsSync(path) && statSync(path).size > 0) replaceFile(path, '')
  }
}
