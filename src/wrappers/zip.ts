import { crc32 } from 'node:zlib'
import yauzl, { type Entry, type ZipFile } from 'yauzl'
import { type Budget, beyond, bufferOf, encrypted, PARTS_MAX, type Part, Refusal } from './part.js'

/** Folders, and the files that macOS and Windows add by themselves. */
const NO_CONTENT = /\/$|(?:^|\/)(?:__MACOSX\/|(?:\.DS_Store|Thumbs\.db|desktop\.ini)$)/
const [STORED, DEFLATED] = [0, 8]

/** Returns the files of a ZIP archive. Nothing is written to disk, so their names are only labels. */
export async function zipParts(bytes: Uint8Array, budget: Budget): Promise<readonly Part[]> {
  // The library stops an entry as soon as it exceeds its stated size, so the budget can rely on that size.
  const zip = await yauzl.fromBufferPromise(bufferOf(bytes), { validateEntrySizes: true })
  if (zip.entryCount > PARTS_MAX) throw beyond(PARTS_MAX, 'entries')
  const parts: Part[] = []
  for await (const entry of zip.eachEntry()) {
    if (!NO_CONTENT.test(entry.fileName)) parts.push({ name: entry.fileName, read: () => read(zip, entry, budget) })
  }
  return parts
}

async function read(zip: ZipFile, entry: Entry, budget: Budget): Promise<Uint8Array> {
  const { compressionMethod: method, uncompressedSize } = entry
  if (entry.isEncrypted()) throw encrypted()
  if (method !== STORED && method !== DEFLATED) {
    throw new Refusal(`it is compressed with method ${method}, not with Deflate`, 'Unpack it with another program.')
  }
  budget.spend(uncompressedSize)
  const bytes = Buffer.alloc(uncompressedSize)
  let length = 0
  for await (const piece of await zip.openReadStreamPromise(entry)) length += (piece as Buffer).copy(bytes, length)
  if (crc32(bytes) !== entry.crc32) throw new Error(`the checksum of ${entry.fileName} is wrong`)
  return bytes
}
