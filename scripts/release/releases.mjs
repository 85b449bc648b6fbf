// Builds released commits of this repository from its git history, each with its own lock file and scripts.
// `node scripts/release/releases.mjs` builds all of them and prints their folders; with `--newest`, only the last one.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Oldest first. docs/reference/compatibility.md describes them. */
export const RELEASES = [
  '138621a',
  '1e5742b',
  '33160e8',
  'f2da1a4',
  '26fc2e1',
  '7129efe',
  '5a07349',
  '7b6623d',
  '86d0d8d',
  'f575f63',
  '63e3b76',
]

/**
 * Returns a release and all later ones.
 * @param {string} commit
 */
export function releasesSince(commit) {
  if (!RELEASES.includes(commit)) throw new Error(`${commit} is not a release`)
  return RELEASES.slice(RELEASES.indexOf(commit))
}

/** Folder of all builds. */
export const releasesFolder = resolve(process.env.ETALON_RELEASES ?? join(root, '.releases'))

/** @param {string} commit */
function sourcesOf(commit) {
  try {
    return execFileSync('git', ['archive', commit], { cwd: root, maxBuffer: 2 ** 30, stdio: ['ignore', 'pipe', 2] })
  } catch (cause) {
    throw new Error(`the git history lacks the release ${commit}; run \`git fetch --unshallow\``, { cause })
  }
}

/**
 * Writes the files of a release into a folder, and builds nothing.
 * @param {string} commit
 * @param {string} folder
 */
export function unpackRelease(commit, folder) {
  const input = sourcesOf(commit)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  execFileSync('tar', ['-x', '-C', folder], { input })
}

/**
 * Returns the folder of a built release. Builds it the first time.
 * @param {string} commit
 * @returns {string}
 */
export function releasedBuild(commit) {
  const folder = join(releasesFolder, commit)
  const stamp = join(folder, '.built')
  if (existsSync(stamp)) return folder
  process.stderr.write(`building the release ${commit}\n`)
  unpackRelease(commit, folder)
  // The types of a release were checked when it was made.
  const build = "import('./scripts/setup.mjs').then(({ setup }) => setup({ checkTypes: false }))"
  execFileSync(process.execPath, ['--eval', build], { cwd: folder, stdio: ['ignore', 2, 2] })
  writeFileSync(stamp, '')
  return folder
}

if (import.meta.main) {
  const commits = process.argv[2] === '--newest' ? RELEASES.slice(-1) : RELEASES
  for (const commit of commits) process.stdout.write(`${releasedBuild(commit)}\n`)
}
