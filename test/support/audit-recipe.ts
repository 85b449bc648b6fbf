import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

/** Runs the auditor's command from docs/how-to/install.md in an installed package, and returns the hash. */
export function auditedHash(folder: string): string {
  const [command] = /^find .*sha256sum$/m.exec(readFileSync('docs/how-to/install.md', 'utf8')) ?? []
  if (command === undefined) throw new Error('install.md has no command that computes the hash')
  return execFileSync('sh', ['-c', command], { cwd: folder, encoding: 'utf8' }).slice(0, 64)
}
