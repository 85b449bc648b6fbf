import { createHash } from 'node:crypto'
import { chmodSync, cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { Level } from 'level'
import { metaKey } from '../../src/ledger/keyspaces.ts'
import { sealRow } from '../../src/ledger/level/rows.ts'
import { inProcess, lastJson, temporaryFolder } from '../cli/support.ts'

export const ORGANIZATIONS = ['nmi', 'notified', 'maker', 'utility'] as const

/** Returns a path within a copy of a fixture. */
export type Place = (path: string) => string

/** Returns a function that copies a fixture. The copies are removed after the tests of the file. */
export function fixtureCopies(): (release: string) => Place {
  const at = temporaryFolder()
  let copies = 0
  return (release) => {
    const folder = at(String(copies++))
    cpSync(join('test/fixtures', release), folder, { recursive: true })
    // Git does not keep modes, and key files must be private.
    for (const path of pathsIn(folder)) chmodSync(path, statSync(path).isDirectory() ? 0o700 : 0o600)
    return (path) => join(folder, path)
  }
}

export const pathsIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => join(folder, name))
    .sort()

export const sha256Of = (content: string | Uint8Array): string => createHash('sha256').update(content).digest('hex')

/** Describes every file and folder below a folder, so that any change shows. */
export const describeFolder = (folder: string): readonly string[] =>
  pathsIn(folder).map((path) => {
    const stats = statSync(path)
    return `${relative(folder, path)} ${stats.mode} ${stats.mtimeMs} ${stats.isFile() ? sha256Of(readFileSync(path)) : ''}`
  })

export const textOf = (path: string): string => readFileSync(path, 'utf8')
export const jsonOf = (path: string): Record<string, unknown> => JSON.parse(textOf(path)) as Record<string, unknown>

/**
 * Adapts what `measure reevaluate` printed online to an offline run, in which the key's legal verdict names the height
 * of the receipt's proof. Only a replica knows `deviceValuesNow`. Releases before 0.8.0 printed no verdicts.
 */
export function judgedOffline({ deviceValuesNow: _, ...printed }: Record<string, unknown>): Record<string, unknown> {
  const verdicts = printed.verdicts as { readonly legal: object; readonly knownAtHeight: number } | undefined
  if (verdicts === undefined) return printed
  return { ...printed, verdicts: { ...verdicts, legal: { ...verdicts.legal, knownAtHeight: verdicts.knownAtHeight } } }
}

/** Replaces members of a JSON file. */
export function changeJson(path: string, members: Readonly<Record<string, unknown>>): void {
  writeFileSync(path, `${JSON.stringify({ ...jsonOf(path), ...members }, undefined, 2)}\n`)
}

export interface Result {
  readonly exit: number | null | undefined
  readonly json: Readonly<Record<string, unknown>>
  readonly stderr: string
}

/** Runs a command with `--json`. A word that begins with `/` is a path in the fixture, and `G` names its genesis. */
export async function etalon(at: Place, line: string, run = inProcess): Promise<Result> {
  const words = line.split(' ').flatMap((word) => (word === 'G' ? ['--genesis', '/network/genesis.json'] : [word]))
  const outcome = await run(...words.map((word) => (word.startsWith('/') ? at(word) : word)), '--json')
  return { exit: outcome.exit, json: lastJson(outcome), stderr: outcome.stderr }
}

/**
 * Changes one row of a ledger, as a forger would: its checksum is valid afterwards.
 * @param change returns the new payload, or `undefined` to remove the row
 */
export async function forgeRow(
  ledger: string,
  key: Buffer,
  change: (payload: Buffer, read: (key: Buffer) => Buffer) => Uint8Array | undefined,
  seal = sealRow,
): Promise<void> {
  const database = new Level<Buffer, Buffer>(ledger, { keyEncoding: 'buffer', valueEncoding: 'buffer' })
  await database.open()
  try {
    const read = (other: Buffer): Buffer => Buffer.from((database.getSync(other) ?? Buffer.alloc(4)).subarray(0, -4))
    const payload = change(read(key), read)
    await (payload === undefined ? database.del(key) : database.put(key, seal(key, payload)))
  } finally {
    await database.close()
  }
}

/** Returns the number of a ledger's format. LevelDB rewrites the files of the folder. */
export async function formatOf(ledger: string): Promise<number | undefined> {
  const database = new Level<Buffer, Buffer>(ledger, { keyEncoding: 'buffer', valueEncoding: 'buffer' })
  return (await database.get(metaKey('format')).finally(() => database.close()))?.readUInt32BE(0)
}
