import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib'
import type { Entry } from './steps.ts'

/** A file of a history has lines of JSON, compressed with Brotli: the header, then one entry per line. */

export const HISTORIES = 'test/fixtures/histories'
const EXTENSION = '.jsonl.br'

export interface Header {
  readonly format: 'etalon-history-1'
  /** Commit of the build that executed the steps. */
  readonly release: string
  /** Code hash of the contract version. The history of the runtime has none. */
  readonly code: string | null
  /** What the release declares, in the words of `reachedBy`. */
  readonly declared: readonly string[]
}

export interface History extends Header {
  readonly entries: readonly Entry[]
}

export const fileOf = (name: string, folder = HISTORIES): string => join(folder, `${name}${EXTENSION}`)

/** Returns the names of all histories, such as `pki@2.0.0`. */
export const historyNames = (folder = HISTORIES): string[] =>
  readdirSync(folder)
    .filter((file) => file.endsWith(EXTENSION))
    .map((file) => file.slice(0, -EXTENSION.length))
    .sort()

export function readHistory(name: string, folder = HISTORIES): History {
  const lines = brotliDecompressSync(readFileSync(fileOf(name, folder))).toString()
  const [header, ...entries] = lines.split('\n').map((line) => JSON.parse(line))
  return { ...(header as Header), entries: entries as Entry[] }
}

/** @throws Error `EEXIST` if the history exists */
export function writeHistory(name: string, { entries, ...header }: History, folder = HISTORIES): void {
  const lines = [header, ...entries].map((line) => JSON.stringify(line)).join('\n')
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 }
  writeFileSync(fileOf(name, folder), brotliCompressSync(lines, { params }), { flag: 'wx' })
}
