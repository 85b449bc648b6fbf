import { hash, randomBytes } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { opendir } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { errorCode } from '../../../base/thrown.ts'

/**
 * Finds out what a gateway was reading when its process died. While it reads, an empty hidden file names the input, the
 * machine and the process. A note whose process no longer exists stands for one death.
 *
 * Gateways may share a folder, and only on its own machine can a gateway tell a dead process from a busy one. So each
 * machine counts its own deaths.
 */

/** What a note names if several files are read together. */
export const SEVERAL = 'several'
/** A note of another machine is deleted at this age. */
const FOREIGN_NOTE_MS = 30 * 86_400_000
const NOTE = /^\.reading-(\w+)-(\w+)-(\d+)-(\d+)-\w+$/

const shortHash = (text: string): string => hash('sha256', text).slice(0, 16)
/** The notes of this process. In a container, an earlier process had the same id. */
const ownNotes = new Set<string>()

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return errorCode(error) === 'EPERM'
  }
}

export class ReadingNotes {
  readonly #folder: string
  readonly #machine = shortHash(hostname())
  /** The notes of dead processes, by input. */
  readonly #deaths = new Map<string, string[]>()
  #current: string | undefined

  constructor(folder: string) {
    this.#folder = folder
  }

  /** Reads the notes that dead processes have left. */
  async load(): Promise<void> {
    for await (const { name } of await opendir(this.#folder)) {
      const [, input, machine, pid, timeMs] = NOTE.exec(name) ?? []
      if (input === undefined) continue
      if (machine !== this.#machine) {
        if (Date.now() - Number(timeMs) > FOREIGN_NOTE_MS) this.#remove(name)
      } else if (Number(pid) === process.pid ? !ownNotes.has(name) : !isRunning(Number(pid))) {
        this.#deaths.getOrInsert(input, []).push(name)
      }
    }
  }

  deathsAt(input: string): number {
    return this.#deaths.get(shortHash(input))?.length ?? 0
  }

  forget(input: string): void {
    for (const name of this.#deaths.get(shortHash(input)) ?? []) this.#remove(name)
    this.#deaths.delete(shortHash(input))
  }

  /** The note is not synced: it survives the death of the process, and a power cut is no file's fault. */
  begin(input: string): void {
    const parts = [shortHash(input), this.#machine, process.pid, Date.now(), randomBytes(4).toString('hex')]
    const name = `.reading-${parts.join('-')}`
    ownNotes.add(name)
    this.#current = name
    writeFileSync(join(this.#folder, name), '')
  }

  end(): void {
    const name = this.#current
    if (name === undefined) return
    this.#current = undefined
    ownNotes.delete(name)
    this.#remove(name)
  }

  #remove(name: string): void {
    rmSync(join(this.#folder, name), { force: true })
  }
}
