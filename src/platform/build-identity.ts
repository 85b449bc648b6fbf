import { readFileSync } from 'node:fs'
import { compiledFile } from '../base/compiled-file.ts'
import { RELEASE } from '../base/release.ts'

/** Identifies a build of etalon. The program reports it about itself, so it is a claim and not a proof. */
export interface BuildIdentity {
  /** SHA-256 of the list of program files and their hashes, in hex. */
  readonly hash: string
  /** The git commit that was built. Absent if the checkout was modified, or if there was no repository. */
  readonly commit?: string
}

const HASH = /^[0-9a-f]{64}$/
/** A repository names its commits by SHA-1 or by SHA-256. */
const COMMIT = /^(?:[0-9a-f]{40}|[0-9a-f]{64})$/

const matches = (value: unknown, pattern: RegExp): value is string => typeof value === 'string' && pattern.test(value)

/**
 * Returns the identity that the build recorded, or `undefined` if there is none. If etalon is bundled into another
 * program, the path leads to nothing, or to a file of that program.
 */
export function readBuildIdentity(file?: string): BuildIdentity | undefined {
  try {
    const { etalon, hash, commit } = JSON.parse(readFileSync(file ?? compiledFile('build.json'), 'utf8'))
    if (etalon !== RELEASE || !matches(hash, HASH)) return undefined
    return matches(commit, COMMIT) ? { hash, commit } : { hash }
  } catch {
    return undefined
  }
}

/** The build of this process. It is read on loading, because an upgrade may replace the files of a running replica. */
export const BUILD: BuildIdentity | undefined = readBuildIdentity()

/** Number of digits of a commit that are shown to people. */
const COMMIT_DIGITS = 12

export const buildText = ({ hash, commit }: BuildIdentity): string =>
  commit === undefined ? hash : `${hash}, commit ${commit.slice(0, COMMIT_DIGITS)}`
