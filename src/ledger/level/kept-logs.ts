import { readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode } from '../../base/thrown.ts'
import { syncFolderOf } from '../../platform/files.ts'
import { LOG } from './checkpoint.ts'
import { isMissing, linkOrCopy } from './keep-file.ts'
import { usableManifest } from './level-manifest.ts'
import { lastSequenceIn } from './log-records.ts'

/** The second name of a log. LevelDB ignores it. */
export const KEPT_LOG = /^[0-9]+\.log\.kept$/

/** What LevelDB writes to its info log when it skips all or part of a log because of a read error. */
const IGNORED_ERROR = /ignoring error.*?(IO error: .*)/i

/**
 * Protects the logs of a database, which hold its newest writes, while LevelDB opens it (ADR 24). LevelDB ignores a
 * read error in a log, and then deletes the log. Each log therefore has a second name until LevelDB has read it.
 *
 * Invariant: a log is put back only if the database has no later write, which replaying the log would undo.
 */
export class KeptLogs {
  readonly #folder: string

  constructor(folder: string) {
    this.#folder = folder
  }

  /** Keeps the logs that LevelDB will replay. */
  keep(): void {
    const first = usableManifest(this.#folder)?.logNumber ?? 0
    const kept = this.#numbers(KEPT_LOG)
    for (const number of this.#numbers(LOG)) {
      if (number < first || kept.includes(number)) continue
      if (statSync(this.#log(number)).size > 0) linkOrCopy(this.#log(number), this.#kept(number))
    }
  }

  /**
   * Returns why the open that has just ended may have missed writes, or `undefined` if it read every kept log.
   * @param needsProof whether a missing or empty info log counts as a problem
   */
  problem(needsProof: boolean): string | undefined {
    const kept = this.#numbers(KEPT_LOG)
    if (kept.length === 0) return undefined
    const info = this.#info()
    if (info === '' && !needsProof) return undefined
    const lines = info.split(/\r?\n/)
    const skipped = kept.find((number) => !lines.some((line) => line.endsWith(`Recovering log #${number}`)))
    return IGNORED_ERROR.exec(info)?.[1] ?? (skipped === undefined ? undefined : `it skipped ${this.#log(skipped)}`)
  }

  release(): void {
    for (const number of this.#numbers(KEPT_LOG)) rmSync(this.#kept(number), { force: true })
  }

  /**
   * Makes the next open replay the kept logs that LevelDB is done with. They get new numbers in the same order, and
   * replaying them all again gives the same result as replaying them once. The database must be closed.
   */
  putBack(): void {
    const kept = this.#numbers(KEPT_LOG)
    const manifest = kept.length === 0 ? undefined : usableManifest(this.#folder)
    if (manifest === undefined) return
    const live = this.#numbers(LOG).filter((number) => number >= manifest.logNumber)
    const done = kept.filter((number) => !live.includes(number))
    const lastIn = (paths: readonly string[]): number =>
      Math.max(0, ...paths.map((path) => lastSequenceIn(readFileSync(path))))
    const written = Math.max(manifest.lastSequence, lastIn(live.map((number) => this.#log(number))))
    if (written <= lastIn(done.map((number) => this.#kept(number)))) {
      const next = Math.max(manifest.logNumber, ...live, ...kept) + 1
      for (const [i, number] of done.entries()) {
        renameSync(this.#kept(number), this.#log(next + i))
        syncFolderOf(this.#log(next + i))
      }
    }
    this.release()
  }

  #info(): string {
    try {
      return readFileSync(join(this.#folder, 'LOG'), 'utf8')
    } catch (error) {
      // Windows may refuse to read a file that LevelDB has open.
      if (isMissing(error) || errorCode(error) === 'EBUSY') return ''
      throw error
    }
  }

  #numbers(pattern: RegExp): readonly number[] {
    return readdirSync(this.#folder)
      .filter((name) => pattern.test(name))
      .map((name) => Number.parseInt(name, 10))
      .sort((a, b) => a - b)
  }

  #log(number: number): string {
    return join(this.#folder, `${String(number).padStart(6, '0')}.log`)
  }

  #kept(number: number): string {
    return `${this.#log(number)}.kept`
  }
}
