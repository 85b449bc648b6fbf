import { hash } from 'node:crypto'
import { stat } from 'node:fs/promises'
import { EtalonError } from '../../../base/errors.ts'
import { fileText } from '../../../base/file-text.ts'
import { errorCode } from '../../../base/thrown.ts'
import { BEARER_TOKEN, readSecretText } from '../../../node/keys/index.ts'
import { readBounded, SETUP_FILE_BYTES_MAX } from '../../../platform/bounded-file.ts'
import { sleep } from '../../../platform/timers.ts'
import type { Logger } from '../../../protocol/ports.ts'
import type { Health } from '../health.ts'

/** Interval at which a gateway checks its token files for changes, in ms. A change applies at the second check. */
const CHECK_MS = 1_000

/** Read errors that say nothing about the file, such as a process that has run out of file descriptors. */
const PASSING_ERRORS = ['EMFILE', 'ENFILE', 'ENOMEM', 'EIO']

const linesOf = (text: string): readonly string[] => text.split(/\r\n?|\n/).map((line) => line.trim())

/** Tokens are compared by their hashes, so that the time of a lookup reveals nothing about them. */
const digestOf = (token: string): string => hash('sha256', token)

const FINGERPRINT_LENGTH = 8
/**
 * Maximum number of added or removed tokens that the log names at a gateway's reload.
 * @limit tokens. Beyond the limit: The others are not named.
 */
const CHANGES_LOGGED_MAX = 32

/** Names a token in the logs by the start of its SHA-256 hash. */
export const fingerprintOf = (token: string): string => digestOf(token).slice(0, FINGERPRINT_LENGTH)

/**
 * The bearer tokens in a file, one per line. Blank lines and lines that start with `#` are ignored.
 *
 * Invariant: a token is accepted only if it was read from the file while that was private, and is still in it.
 */
export class TokenFile {
  readonly path: string
  #digests: ReadonlySet<string> = new Set()
  /** What is wrong with the file, if anything. It never quotes the file's content. */
  #problem: string | undefined
  /** The file's metadata at the last check, and at the last successful read. */
  #seen: string | undefined
  #loaded: string | undefined

  /** @throws EtalonError `keys/unreadable`, `keys/too-open`, `keys/invalid` */
  constructor(path: string) {
    this.path = path
    this.#load()
    // A file with nothing usable in it is probably the wrong one. An empty one has revoked its tokens.
    if (this.#problem !== undefined && this.#digests.size === 0) {
      throw new EtalonError('keys/invalid', `${path} contains no bearer token`, {
        remedy: 'Create one with `etalon keys token`.',
      })
    }
  }

  get size(): number {
    return this.#digests.size
  }

  /** The hashes of the tokens. A reload replaces the set, and never changes it. */
  get digests(): ReadonlySet<string> {
    return this.#digests
  }

  get problem(): string | undefined {
    if (this.#problem !== undefined || this.size > 0) return this.#problem
    return `${this.path} has no tokens, so it grants no access`
  }

  has(token: string): boolean {
    return this.#digests.has(digestOf(token))
  }

  /**
   * Reads the file again if it has changed, and has been left alone since the previous check. Waiting for that keeps a
   * file that is being written from revoking tokens for a moment.
   * @returns whether the set of tokens has changed
   */
  async check(): Promise<boolean> {
    const metadata = await stat(this.path, { bigint: true }).then(
      ({ ino, size, mtimeNs, ctimeNs }) => `${ino} ${size} ${mtimeNs} ${ctimeNs}`,
      () => 'unavailable',
    )
    const isSettled = metadata === this.#seen
    this.#seen = metadata
    if (!isSettled || metadata === this.#loaded) return false
    const before = this.#digests
    try {
      this.#load()
      this.#loaded = metadata
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      this.#loaded = undefined
      this.#revokeMissing()
      this.#problem = `${error.message}, so ${this.size === 0 ? 'it grants no access' : 'tokens added to it are ignored'}`
    }
    return before.size !== this.size || [...before].some((digest) => !this.#digests.has(digest))
  }

  /** Applies only the removals, for a file that cannot be trusted to add tokens. One that is gone has no tokens. */
  #revokeMissing(): void {
    try {
      const listed = new Set(linesOf(fileText(readBounded(this.path, SETUP_FILE_BYTES_MAX))).map(digestOf))
      this.#digests = new Set([...this.#digests].filter((digest) => listed.has(digest)))
    } catch (error) {
      if (!PASSING_ERRORS.includes(errorCode(error) ?? '')) this.#digests = new Set()
    }
  }

  /** Applies the valid lines even if others are not, because a typo must not keep a leaked token alive. */
  #load(): void {
    const lines = linesOf(readSecretText(this.path))
    const invalid = lines.findIndex((line) => line !== '' && !line.startsWith('#') && !BEARER_TOKEN.test(line))
    this.#digests = new Set(lines.filter((line) => BEARER_TOKEN.test(line)).map(digestOf))
    this.#problem = invalid < 0 ? undefined : `line ${invalid + 1} of ${this.path} is not a token, and is ignored`
  }
}

/** Returns the fingerprints of the tokens that only the first set has. */
const onlyIn = (digests: ReadonlySet<string>, others: ReadonlySet<string>): string =>
  [...digests]
    .filter((digest) => !others.has(digest))
    .slice(0, CHANGES_LOGGED_MAX)
    .map((digest) => digest.slice(0, FINGERPRINT_LENGTH))
    .join(' ')

/** Keeps token files up to date until the signal aborts, and reports their changes and problems. */
export async function watchTokenFiles(
  files: readonly TokenFile[],
  { health, logger }: { readonly health: Health; readonly logger: Logger },
  signal: AbortSignal,
  checkMs = CHECK_MS,
): Promise<void> {
  while (files.length > 0 && !signal.aborted) {
    for (const file of files) {
      const before = file.digests
      if (!(await file.check())) continue
      const changes = { added: onlyIn(file.digests, before), removed: onlyIn(before, file.digests) }
      logger.info({ file: file.path, tokens: file.size, ...changes }, 'reloaded a token file')
    }
    const problems = files.flatMap((file) => file.problem ?? [])
    if (problems.length > 0) health.warn('token-file', problems.join('; '))
    else health.withdraw('token-file')
    await sleep(checkMs, signal)
  }
}
