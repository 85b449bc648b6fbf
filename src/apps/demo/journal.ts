import { existsSync, readFileSync } from 'node:fs'
import { replaceFile } from '../../platform/replace-file.ts'

/** Records the demo's finished steps and their results in a file, so that a later run can resume the same demo. */
export class Journal {
  readonly #path: string
  readonly #results: Map<string, unknown>

  constructor(path: string) {
    this.#path = path
    this.#results = new Map(existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : [])
  }

  /** Returns whether any finished step has a name that starts with this prefix. */
  hasAny(prefix: string): boolean {
    return [...this.#results.keys()].some((step) => step.startsWith(prefix))
  }

  /** Runs a step unless it has already finished, and returns its result, which must be JSON-serializable. */
  async once<T>(step: string, run: () => T | Promise<T>): Promise<T> {
    if (this.#results.has(step)) return this.#results.get(step) as T
    const result = await run()
    this.#results.set(step, result)
    // Results include private keys, so the file keeps the default owner-only mode.
    replaceFile(this.#path, JSON.stringify([...this.#results]))
    return result
  }
}
