import { readFileSync } from 'node:fs'
import { rename, writeFile } from 'node:fs/promises'
import Type from 'typebox'
import { Value } from 'typebox/value'
import { errorCode } from '../../../../base/thrown.ts'
import type { Checkpoint } from '../../../../contracts/log/records.ts'
import { syncFolderInBackground } from '../../../../platform/files.ts'
import { OWNER_ONLY } from '../../../../platform/private-files.ts'
import type { Logger } from '../../../../protocol/ports.ts'
import { textOf } from '../../error-text.ts'

const Hash = Type.String({ pattern: '^[0-9a-f]{64}$' })
const Listed = Type.Object({ height: Type.Integer(), hash: Hash, root: Hash, size: Type.Integer() })
const Content = Type.Record(Type.String(), Type.Array(Listed))

/**
 * A file that lists, for each log, the newest checkpoints that its service has saved since its state was last replaced.
 * It describes the service's database and not the ledger, so it must stay out of the replica's backups.
 */
export class SavedList {
  readonly #path: string
  readonly #lists: Map<string, readonly Checkpoint[]>
  /** The text that is on disk, once `#writing` has resolved. */
  #written: string
  #writing: Promise<unknown> = Promise.resolve()

  constructor(path: string, logger: Logger) {
    this.#path = path
    this.#lists = new Map(Object.entries(read(path, logger)))
    this.#written = this.#text()
  }

  /** @returns `undefined` if the file has nothing about the log */
  get(log: string): readonly Checkpoint[] | undefined {
    return this.#lists.get(log)
  }

  /** Resolves once the list is durable. */
  set(log: string, checkpoints: readonly Checkpoint[]): Promise<void> {
    this.#lists.set(log, checkpoints)
    const written = this.#writing.then(() => this.#write())
    this.#writing = written.catch(() => undefined)
    return written
  }

  async close(): Promise<void> {
    await this.#writing
  }

  #text(): string {
    return JSON.stringify(Object.fromEntries(this.#lists))
  }

  async #write(): Promise<void> {
    const text = this.#text()
    if (text === this.#written) return
    await writeFile(`${this.#path}.new`, text, { mode: OWNER_ONLY, flush: true })
    await rename(`${this.#path}.new`, this.#path)
    await syncFolderInBackground(this.#path)
    this.#written = text
  }
}

function read(path: string, logger: Logger): Readonly<Record<string, readonly Checkpoint[]>> {
  try {
    const content: unknown = JSON.parse(readFileSync(path, 'utf8'))
    Value.Assert(Content, content)
    return content
  } catch (error) {
    if (errorCode(error) !== 'ENOENT')
      logger.warn({ path, problem: textOf(error) }, 'the list of saved checkpoints is damaged, and is being rebuilt')
    return {}
  }
}
