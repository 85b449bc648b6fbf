import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { toHex } from '../../../../src/base/bytes.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { CHUNK_TAG, decodeHead, decodeNames } from '../../../../src/node/services/checkpoints/store/format.ts'
import type { Member } from './member.ts'
import { SMALL_CHUNK_BYTES } from './network.ts'
import type { ChunkKind } from './plan.ts'

/** Reads and damages the files of a member's checkpoints. */

export type Chunks = Readonly<Record<ChunkKind, readonly string[]>>

/** The intact files of a damaged checkpoint. */
export interface Survivors {
  readonly root: string
  /** By name. */
  readonly identities: ReadonlyMap<string, string | undefined>
}

/** Tells a file from one that was deleted and fetched again. */
function identityOf(path: string): string | undefined {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false })
  return stats && `${stats.ino} ${stats.mtimeNs}`
}

function readIntact(folder: string, name: string): Uint8Array | undefined {
  try {
    const bytes = readFileSync(join(folder, name))
    return toHex(nativeSuite.sha256(bytes)) === name ? bytes.subarray(CHUNK_TAG.length) : undefined
  } catch {
    return undefined
  }
}

/** Lists the files of the newest stable checkpoint, or returns `undefined` unless the member has them all intact. */
export function chunksOf({ folder, stable }: Member): Chunks | undefined {
  const root = stable.at(-1)?.root
  const head = root === undefined ? undefined : readIntact(folder, root)
  if (root === undefined || head === undefined) return undefined
  const index = decodeHead(head, SMALL_CHUNK_BYTES)?.index ?? []
  const data = index.flatMap((name) => decodeNames(readIntact(folder, name) ?? new Uint8Array()))
  const isIntact = [...index, ...data].every((name) => readIntact(folder, name) !== undefined)
  return isIntact ? { head: [root], index, data } : undefined
}

export function damage({ folder }: Member, chunks: Chunks, file: ChunkKind, how: 'flip' | 'delete'): Survivors {
  // Later checkpoints share the middle of the data, but not its ends.
  const victim = chunks[file][Math.floor(chunks[file].length / 2)] as string
  const path = join(folder, victim)
  if (how === 'delete') rmSync(path)
  else {
    const bytes = readFileSync(path)
    bytes.writeUInt8(bytes.readUInt8(bytes.length - 1) ^ 1, bytes.length - 1)
    writeFileSync(path, bytes)
  }
  const intact = Object.values(chunks)
    .flat()
    .filter((name) => name !== victim)
  const identities = new Map(intact.map((name) => [name, identityOf(join(folder, name))]))
  return { root: chunks.head[0] as string, identities }
}

/** Returns the intact files of a damaged checkpoint that were deleted although it is still stable. */
export function lostSurvivors({ folder, stable, survivors }: Member): readonly string[] {
  if (survivors === undefined || !stable.some(({ root }) => root === survivors.root)) return []
  const { identities } = survivors
  return [...identities.keys()].filter((name) => identityOf(join(folder, name)) !== identities.get(name))
}
