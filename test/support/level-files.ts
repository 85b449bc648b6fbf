import { hash } from 'node:crypto'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Returns the path of a database's newest log. */
export function logOf(folder: string): string {
  const logs = readdirSync(folder).filter((name) => /^\d+\.log$/.test(name))
  return join(folder, logs.sort().at(-1) ?? '')
}

/** Overwrites a part of a file with zeros, and returns its new content. */
export function zero(path: string, from: number, length = 512): Buffer {
  const bytes = readFileSync(path).fill(0, from, from + length)
  writeFileSync(path, bytes)
  return bytes
}

/** Describes every entry below a folder. It opens no empty file, because closing a lock file would release the lock. */
export function filesBelow(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .sort()
    .map((name) => {
      const stats = statSync(join(folder, name))
      const content = stats.isFile() && stats.size > 0 ? hash('sha256', readFileSync(join(folder, name))) : ''
      return `${name} ${stats.ino} ${stats.isFile() ? stats.mtimeMs : ''} ${content}`
    })
}
