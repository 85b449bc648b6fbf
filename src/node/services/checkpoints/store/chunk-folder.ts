import { randomUUID, subtle } from 'node:crypto'
import { existsSync } from 'node:fs'
import { type FileHandle, mkdir, open, readdir, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { toHex } from '../../../../base/bytes.ts'
import { EtalonError } from '../../../../base/errors.ts'
import { errorCode } from '../../../../base/thrown.ts'
import { MIB } from '../../../../base/units.ts'
import { syncFolderInBackground } from '../../../../platform/files.ts'
import { OWNER_ONLY } from '../../../../platform/private-files.ts'
import type { Disk } from '../../../../protocol/ports.ts'
import type { Digest } from '../../../../protocol/types/index.ts'
import { CHUNK_BYTES, CHUNK_TAG } from './format.ts'

/**
 * Free space that checkpoints leave on top of `diskFreeBytesMin`, so that they never cause clients to be refused.
 * @limit bytes. Beyond the limit: A service misses the checkpoint, or waits to fetch one, and says so.
 */
export const CHECKPOINT_MARGIN_BYTES = 64 * 1024 * 1024

/** The file of a chunk, or one that is still being written. */
const FILE_NAME = /^([0-9a-f]{64})(\.[0-9a-f-]{36})?$/

/** A chunk with the tag before it, as it is hashed and stored. */
export type Tagged = Uint8Array<ArrayBuffer>

/** Returns a buffer that starts with the tag, and has room for a chunk. */
export function taggedBuffer(length: number): Tagged {
  const tagged = new Uint8Array(CHUNK_TAG.length + length)
  tagged.set(CHUNK_TAG)
  return tagged
}

export function withTag(chunk: Uint8Array): Tagged {
  const tagged = taggedBuffer(chunk.length)
  tagged.set(chunk, CHUNK_TAG.length)
  return tagged
}

/** Hashes in the thread pool. */
export const nameOf = async (tagged: Tagged): Promise<Digest> =>
  toHex(new Uint8Array(await subtle.digest('SHA-256', tagged)))

export interface ChunkFile {
  readonly file: string
  readonly name: Digest
  readonly isTemporary: boolean
}

/**
 * A folder of files that are named by their SHA-256. It is created by the first write. Only `has` blocks the main thread.
 *
 * Invariant: a file gets its name only once its contents are durable.
 */
export class ChunkFolder {
  readonly #path: string
  readonly #disk: Disk
  readonly #freeBytesMin: number

  /** @param freeBytesMin the free space below which the replica refuses clients */
  constructor(path: string, disk: Disk, freeBytesMin: number) {
    this.#path = path
    this.#disk = disk
    this.#freeBytesMin = freeBytesMin + CHECKPOINT_MARGIN_BYTES
  }

  has(name: Digest): boolean {
    return existsSync(join(this.#path, name))
  }

  /**
   * Reads and verifies a chunk.
   * @param scratch a buffer for the largest chunk, which the result then shares
   */
  async read(name: Digest, scratch?: Tagged): Promise<Uint8Array | 'missing' | 'damaged'> {
    let file: FileHandle | undefined
    try {
      file = await open(join(this.#path, name), 'r')
      const { size } = await file.stat()
      if (size > (scratch?.length ?? CHUNK_TAG.length + CHUNK_BYTES)) return 'damaged'
      const tagged = scratch?.subarray(0, size) ?? new Uint8Array(size)
      for (let at = 0; at < size;) {
        const { bytesRead } = await file.read(tagged, at, size - at, at)
        if (bytesRead === 0) return 'damaged'
        at += bytesRead
      }
      return (await nameOf(tagged)) === name ? tagged.subarray(CHUNK_TAG.length) : 'damaged'
    } catch (error) {
      if (errorCode(error) === 'ENOENT') return 'missing'
      if (errorCode(error) === 'EIO') return 'damaged'
      throw error
    } finally {
      await file?.close()
    }
  }

  /**
   * Creates or replaces a chunk's file. Its name is durable only after `sync`.
   * @throws EtalonError `replica/disk-full`
   */
  async write(name: Digest, tagged: Tagged): Promise<void> {
    if ((await this.#disk.freeBytes()) - tagged.length < this.#freeBytesMin) {
      const needed = `${Math.ceil(this.#freeBytesMin / MIB)} MiB`
      throw new EtalonError('replica/disk-full', `a checkpoint must leave ${needed} of disk space free`)
    }
    // On Windows, the folder inherits the data folder's access control list.
    await mkdir(this.#path, { recursive: true, mode: 0o700 })
    const temporary = join(this.#path, `${name}.${randomUUID()}`)
    try {
      await writeFile(temporary, tagged, { flag: 'wx', mode: OWNER_ONLY, flush: true })
      await rename(temporary, join(this.#path, name))
    } catch (error) {
      await rm(temporary, { force: true })
      throw error
    }
  }

  /** Makes the names of all files durable, and that of the folder. */
  async sync(): Promise<void> {
    await syncFolderInBackground(join(this.#path, 'chunk'))
    await syncFolderInBackground(this.#path)
  }

  /** Lists the files that this class has written, and ignores any others. */
  async list(): Promise<readonly ChunkFile[]> {
    const files = await readdir(this.#path).catch((error: unknown) => {
      if (errorCode(error) === 'ENOENT') return []
      throw error
    })
    return files.flatMap((file) => {
      const [, name, suffix] = FILE_NAME.exec(file) ?? []
      return name === undefined ? [] : { file, name, isTemporary: suffix !== undefined }
    })
  }

  remove({ file }: ChunkFile): Promise<void> {
    return rm(join(this.#path, file), { force: true })
  }
}
