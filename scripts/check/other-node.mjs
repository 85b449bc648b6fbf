// Installs another version of Node from the npm registry, for the old side of an upgrade and for comparisons.
// `node scripts/check/other-node.mjs VERSION` prints the path of its executable.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { releasesFolder } from '../release/releases.mjs'

/**
 * Returns the path of a Node executable. Installs it the first time.
 * @param {string} version such as `24` or `26.12.0`
 * @returns {string}
 */
export function otherNode(version) {
  const executable = join(releasesFolder, `node-${version}`)
  if (existsSync(executable)) return executable
  mkdirSync(releasesFolder, { recursive: true })
  // Tests that run at once may install the same version.
  const folder = mkdtempSync(`${executable}-`)
  try {
    const name = `node-${process.platform}-${process.arch}`
    const options = ['--prefix', folder, '--no-save', '--no-bin-links', '--no-audit', '--no-fund', '--loglevel=error']
    execFileSync('npm', ['install', ...options, `${name}@${version}`], { stdio: ['ignore', 'ignore', 2] })
    renameSync(join(folder, 'node_modules', name, 'bin/node'), executable)
  } finally {
    rmSync(folder, { recursive: true })
  }
  return executable
}

if (import.meta.main) process.stdout.write(`${otherNode(process.argv[2])}\n`)
