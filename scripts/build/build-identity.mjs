// Records the build's hash and commit in build.json. Uses nothing but Node and git, as setup.mjs does.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, realpathSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Any file in these folders may end up in the program, even one that git ignores. */
const SOURCES = ['src', 'dashboard', 'scripts']
/** Git sets these for its hooks. They would point to the repository of whoever started the build. */
const OTHER_REPOSITORY = /^GIT_(DIR|WORK_TREE|INDEX_FILE|COMMON_DIR|OBJECT_DIRECTORY)$/

/**
 * Returns the commit whose files are in a folder. There is none if the checkout is modified, if the folder is not the
 * top of a repository, or if git is missing.
 * @param {string} root
 * @returns {string | undefined}
 */
export function cleanCommit(root) {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OTHER_REPOSITORY.test(name)))
  /** @type {(...args: string[]) => string} */
  const git = (...args) =>
    execFileSync('git', ['--no-optional-locks', ...args], { cwd: root, env, encoding: 'utf8', stdio: 'pipe' }).trim()
  try {
    if (realpathSync.native(git('rev-parse', '--show-toplevel')) !== realpathSync.native(root)) return undefined
    if (git('status', '--porcelain', '--untracked-files=no') !== '') return undefined
    // Every other tag than H is an untracked file, or one whose changes git was told to overlook.
    if (/^[^H]/m.test(git('ls-files', '-v', '--cached', '--others', '--', ...SOURCES))) return undefined
    return git('rev-parse', '--verify', 'HEAD')
  } catch {
    return undefined
  }
}

/** @type {(folder: string) => string | undefined} */
const identityText = (folder) =>
  existsSync(join(folder, 'build.json')) ? readFileSync(join(folder, 'build.json'), 'utf8') : undefined

/**
 * @param {string} folder with build.json
 * @returns {string | undefined}
 */
export const recordedCommit = (folder) => /"commit": "(\w+)"/.exec(identityText(folder) ?? '')?.[1]

/**
 * Writes build.json beside SHA256SUMS, unless it is up to date.
 * @param {string} folder
 * @param {{ version: string, commit: string | undefined }} build
 * @returns {void}
 */
export function recordIdentity(folder, { version, commit }) {
  const hash = createHash('sha256')
    .update(readFileSync(join(folder, 'SHA256SUMS')))
    .digest('hex')
  const text = `${JSON.stringify({ etalon: version, hash, commit }, undefined, 2)}\n`
  if (identityText(folder) === text) return
  // A replica may be starting, and must not read half of the file.
  const draft = join(folder, `.build-${process.pid}`)
  writeFileSync(draft, text)
  renameSync(draft, join(folder, 'build.json'))
}
