import { isUtf8 } from 'node:buffer'
import { crc32 } from 'node:zlib'
import yauzl, { type Entry, type ZipFile } from 'yauzl'
import {
  type Budget,
  bufferOf,
  encrypted,
  HEAD_BYTES,
  LargePart,
  overLimit,
  PARTS_MAX,
  type Part,
  Refusal,
  type SizeLimit,
  SMALL_BYTES_MAX,
} from './part.ts'

/** Matches the entries to ignore: folders, and the metadata files that macOS and Windows add automatically. */
const NO_CONTENT = /^$|\/$|(?:^|\/)(?:__MACOSX\/|\._[^/]*$|(?:\.DS_Store|Thumbs\.db|desktop\.ini)$)/
const STORED = 0
const DEFLATED = 8
const UTF8_FLAG = 0x800
/** Length of the end-of-central-directory record, without its comment. */
const END_BYTES = 22

/** Returns the files of a ZIP archive. Nothing is written to disk, so their names are only labels. */
export async function zipParts(bytes: Uint8Array, budget: Budget): Promise<readonly Part[]> {
  // The library aborts reading an entry as soon as it exceeds its stated size, so the budget can rely on that size.
  const zip = await yauzl.fromBufferPromise(withoutTail(bufferOf(bytes)), {
    validateEntrySizes: true,
    decodeStrings: false,
  })
  if (zip.entryCount > PARTS_MAX) throw overLimit(PARTS_MAX, 'entries')
  const parts: Part[] = []
  for await (const entry of zip.eachEntry()) {
    const { fileNameRaw: raw, generalPurposeBitFlag: flags, extraFields } = entry
    const stated = yauzl.getFileNameLowLevel(flags, raw, extraFields, false)
    // Linux and macOS programs write UTF-8 names without setting the UTF-8 flag.
    const decoded = isUtf8(raw) ? yauzl.getFileNameLowLevel(flags | UTF8_FLAG, raw, extraFields, false) : stated
    const name = decoded.replace(/^\/+/, '')
    if (NO_CONTENT.test(name)) continue
    const aliases = [stated, decoded, name.normalize('NFC'), name.normalize('NFD')]
    parts.push({ name, aliases, read: (bytesMaxOf) => read(zip, entry, name, budget, bytesMaxOf) })
  }
  return parts
}

/** Strips the padding or line break that servers may append to an archive, which the library would treat as damage. */
function withoutTail(bytes: Buffer): Buffer {
  const at = bytes.lastIndexOf('PK\x05\x06', -END_BYTES, 'latin1')
  if (at < 0) return bytes
  const end = at + END_BYTES + bytes.readUInt16LE(at + END_BYTES - 2)
  // Check that the end record belongs to this archive. In a truncated file, the last end record may belong to a nested
  // archive.
  const isOwn = bytes.readUInt32LE(at + 12) + bytes.readUInt32LE(at + 16) === at
  return isOwn ? bytes.subarray(0, end) : bytes
}

async function read(
  zip: ZipFile,
  entry: Entry,
  name: string,
  budget: Budget,
  bytesMaxOf?: SizeLimit,
): Promise<Uint8Array> {
  const { compressionMethod: method, uncompressedSize } = entry
  if (entry.isEncrypted()) throw encrypted()
  if (method !== STORED && method !== DEFLATED) {
    throw new Refusal(`it is compressed with method ${method}, not with Deflate`, 'Unpack it with another program.')
  }
  budget.spend(uncompressedSize)
  // The system provides the pages only when they are written.
  const bytes = Buffer.alloc(uncompressedSize)
  let length = 0
  for await (const piece of await zip.openReadStreamPromise(entry)) {
    const copied = (piece as Buffer).copy(bytes, length)
    const isHeadNew = length < HEAD_BYTES && length + copied >= HEAD_BYTES
    length += copied
    if (!isHeadNew || uncompressedSize <= SMALL_BYTES_MAX) continue
    const bytesMax = bytesMaxOf?.(bytes.subarray(0, length)) ?? uncompressedSize
    if (uncompressedSize > bytesMax) throw new LargePart(bytesMax)
  }
  if (crc32(bytes) !== entry.crc32) throw new Error(`the checksum of ${name} is wrong`)
  return bytes
}
