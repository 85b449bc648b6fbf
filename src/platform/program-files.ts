import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { portablePath } from './files.ts'

/**
 * Computes the build hash: the SHA-256 of a list that has the SHA-256 of each program file, as `sha256sum` prints it.
 * The build and `etalon doctor` share this code. All paths are relative to the root of the package.
 */

/** The list, as the build wrote it. */
export const SUMS_FILE = 'dist/SHA256SUMS'

/** Every file in these folders is a program file. In dist/src, a checkout has more modules than the package. */
export const PROGRAM_FOLDERS: readonly string[] = ['dist/bundle', 'dist/dashboard', 'dist/kernel', 'dist/sandbox']

/** The hash of each file, by its path. */
export type Sums = ReadonlyMap<string, string>

const sha256 = (content: string | Uint8Array): string => createHash('sha256').update(content).digest('hex')

/** Returns the files at any depth in those of the folders that exist. */
export const filesIn = (root: string, folders: readonly string[]): readonly string[] =>
  folders
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => !entry.isDirectory())
    .map((entry) => portablePath(root, join(entry.parentPath, entry.name)))

/** Hashes those of the files that exist. The order of the result does not depend on the locale. */
export function sumsOf(root: string, paths: readonly string[]): Sums {
  const found = [...new Set(paths)].sort().filter((path) => existsSync(join(root, path)))
  return new Map(found.map((path) => [path, sha256(readFileSync(join(root, path)))]))
}

export const sumsText = (sums: Sums): string => [...sums].map(([path, hash]) => `${hash}  ${path}\n`).join('')

export const parseSums = (text: string): Sums =>
  new Map(Array.from(text.matchAll(/^([0-9a-f]{64}) {2}(.+)$/gm), ([, hash = '', path = '']) => [path, hash]))

export const buildHashOf = (sums: Sums): string => sha256(sumsText(sums))
