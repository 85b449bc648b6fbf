import type { Checkpoint } from '../../../../contracts/log/records.ts'
import type { Disk, Ledger } from '../../../../protocol/ports.ts'
import type { Digest, Height } from '../../../../protocol/types/index.ts'
import { stableIn } from '../log-state.ts'
import { ChunkFolder, type Tagged, taggedBuffer } from './chunk-folder.ts'
import { CHUNK_BYTES, CHUNK_TAG, decodeHead, decodeNames } from './format.ts'

/** Number of chunks that are copied at once. Each needs a buffer. */
const PARALLEL_CHUNKS = 4
/** A copy leaves no free space for a replica. It fails only if the disk is really full. */
const ANY_DISK: Disk = { freeBytes: async () => Number.POSITIVE_INFINITY }
const DIGEST = /^[0-9a-f]{64}$/

type Reader = Pick<Ledger, 'get' | 'list'>

export interface CopiedCheckpoint {
  readonly log: string
  readonly height: Height
  readonly root: Digest
  readonly size: number
  /** `missing` if the source lacks a chunk, and `damaged` if one cannot be read or fails its hash. */
  readonly state: 'whole' | 'missing' | 'damaged'
}

export interface CopyOptions {
  /** Whether to delete the target's other chunks afterwards. */
  readonly removesOthers?: boolean
  /** For tests only, as in `CheckpointStoreOptions`. */
  readonly chunkBytes?: number
}

/**
 * Copies the stable checkpoints that a ledger lists from one folder of chunks to another, and verifies every chunk. It
 * needs no contract, and only reads the source. Chunks that the target already has are not copied again. The intact
 * chunks of an incomplete checkpoint are copied too, so that a repair need not fetch them.
 * @returns every stable checkpoint, newest first within each log
 * @throws EtalonError `ledger/corrupt`, and Error if the target cannot be written
 */
export async function copyCheckpoints(
  ledger: Reader,
  from: string,
  to: string,
  { removesOthers = false, chunkBytes = CHUNK_BYTES }: CopyOptions = {},
): Promise<readonly CopiedCheckpoint[]> {
  const [source, target] = [folderAt(from), folderAt(to)]
  const needed = new Set<Digest>()
  const copied: CopiedCheckpoint[] = []
  for (const { log, height, root, size } of await stableCheckpointsOf(ledger)) {
    const state = await copyCheckpoint(root, chunkBytes, { source, target, needed })
    copied.push({ log, height, root, size, state })
  }
  const files = await target.list()
  if (removesOthers) for (const file of files) if (!needed.has(file.name)) await target.remove(file)
  if (files.length > 0) await target.sync()
  return copied
}

/**
 * Lists the stable checkpoints of all logs, newest first within each. It searches the state itself, because the log
 * notes may be damaged, and a ledger from a snapshot has none.
 */
export async function stableCheckpointsOf(ledger: Reader): Promise<readonly (Checkpoint & { readonly log: string })[]> {
  const found: (Checkpoint & { readonly log: string })[] = []
  let [next] = await ledger.list('', 1)
  while (next !== undefined) {
    const [log = ''] = next.key.split('/')
    // A contract that is not a log may keep anything under the same key.
    const stable: unknown = stableIn(ledger, log)
    if (Array.isArray(stable) && stable.every(isCheckpoint))
      found.push(...stable.toReversed().map((it) => ({ ...it, log })))
      // `0` sorts right after `/`, so this skips the contract's other keys.
    ;[next] = await ledger.list('', 1, `${log}0`)
  }
  return found
}

function isCheckpoint(value: Partial<Checkpoint> | null): value is Checkpoint {
  const { height, hash, root, size } = value ?? {}
  return [height, size].every(Number.isSafeInteger) && [hash, root].every((it) => DIGEST.test(String(it)))
}

const folderAt = (path: string): ChunkFolder => new ChunkFolder(path, ANY_DISK, 0)

interface Folders {
  readonly source: ChunkFolder
  readonly target: ChunkFolder
  /** Receives the names of the checkpoint's chunks. */
  readonly needed: Set<Digest>
}

async function copyCheckpoint(root: Digest, chunkBytes: number, folders: Folders): Promise<CopiedCheckpoint['state']> {
  let state: CopiedCheckpoint['state'] = 'whole'
  const copy = async (name: Digest, scratch: Tagged): Promise<Uint8Array | undefined> => {
    const chunk = await copyChunk(name, scratch, folders)
    if (chunk instanceof Uint8Array) return chunk
    if (state !== 'damaged') state = chunk
    return undefined
  }
  const scratch = taggedBuffer(CHUNK_BYTES)
  const bytes = await copy(root, scratch)
  if (bytes === undefined) return state
  const head = decodeHead(bytes, chunkBytes)
  if (head === undefined) return 'damaged'
  const pages: Digest[][] = []
  for (const name of head.index) pages.push(decodeNames((await copy(name, scratch)) ?? new Uint8Array()))
  const waiting = [...new Set(pages.flat())]
  const buffers = Array.from({ length: PARALLEL_CHUNKS }, () => taggedBuffer(CHUNK_BYTES))
  while (waiting.length > 0) {
    const names = waiting.splice(-PARALLEL_CHUNKS)
    // After a failure, the caller may delete the target, so no write may still be running.
    const results = await Promise.allSettled(names.map((name, i) => copy(name, buffers[i] as Tagged)))
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }
  return state
}

/** Returns the chunk, which shares `scratch`. */
async function copyChunk(
  name: Digest,
  scratch: Tagged,
  { source, target, needed }: Folders,
): Promise<Uint8Array | 'missing' | 'damaged'> {
  needed.add(name)
  const present = await target.read(name, scratch)
  if (present instanceof Uint8Array) return present
  const chunk = await source.read(name, scratch).catch(() => 'damaged' as const)
  if (chunk instanceof Uint8Array) await target.write(name, scratch.subarray(0, CHUNK_TAG.length + chunk.length))
  return chunk
}
