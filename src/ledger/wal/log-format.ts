import { crc32 } from 'node:zlib'
import { assert } from '../../base/assert.ts'
import { EtalonError } from '../../base/errors.ts'
import { newerRelease } from '../../base/file-formats.ts'
import { lengthOfParts, type Parts, writeParts } from '../../base/parts.ts'
import type { ScratchBuffer } from '../scratch-buffer.ts'

/**
 * The file format of the write-ahead log. Header: magic (8), u32 version, u32 salt, u32 CRC-32 of these 16 bytes. Then
 * records: u32 length, u32 CRC-32, u32 distance from the start of the record's group, payload. Integers are big-endian.
 *
 * A group is written and synced together, and the next one is written only after that. When power fails during a group,
 * the disk may have kept any part of it, even the end without the beginning. So a gap followed only by records of its
 * own group is treated as a torn write, while a record of a later group proves that synced data is lost.
 *
 * The checksum of a record starts from the file's random salt and covers length and distance. Without the salt, a
 * client could put what looks like a record into a transaction, and a torn write of it would be mistaken for damage in
 * the middle.
 */
const MAGIC = Buffer.from('etalonwl', 'latin1')
const VERSION = 2
export const LOG_HEADER_LENGTH = 20
export const FRAME_HEADER_LENGTH = 12

/**
 * Maximum length of a record, in bytes. The largest actual record is a batch, which has at most 512 KiB plus framing.
 */
export const LOG_RECORD_BYTES_MAX = 4 * 1024 * 1024

export function encodeLogHeader(salt: number): Buffer {
  const header = Buffer.alloc(LOG_HEADER_LENGTH)
  MAGIC.copy(header)
  header.writeUInt32BE(VERSION, 8)
  header.writeUInt32BE(salt, 12)
  header.writeUInt32BE(crc32(header.subarray(0, 16)), 16)
  return header
}

/**
 * Checks a record's length. Empty records are not allowed, because they would look like a file that was extended with
 * zeros but never written.
 */
export function assertRecord(record: Parts): void {
  const length = lengthOfParts(record)
  assert(length > 0 && length <= LOG_RECORD_BYTES_MAX, `a log record has ${length} bytes`)
}

/** Encodes a group of records that are written and synced together, into `scratch` if one is given. */
export function encodeGroup(salt: number, records: readonly Parts[], scratch?: ScratchBuffer): Buffer {
  const length = records.reduce((sum, record) => sum + FRAME_HEADER_LENGTH + lengthOfParts(record), 0)
  const group = scratch?.take(length) ?? Buffer.allocUnsafe(length)
  let at = 0
  for (const record of records) {
    const start = at + FRAME_HEADER_LENGTH
    const end = writeParts(record, group, start)
    group.writeUInt32BE(end - start, at)
    group.writeUInt32BE(at, at + 8)
    group.writeUInt32BE(checksum(salt, group.subarray(at, start), group.subarray(start, end)), at + 4)
    at = end
  }
  return group
}

function checksum(salt: number, header: Uint8Array, record: Uint8Array): number {
  return crc32(record, crc32(header.subarray(8, FRAME_HEADER_LENGTH), crc32(header.subarray(0, 4), salt)))
}

export interface LogContent {
  readonly salt: number
  readonly records: readonly Uint8Array[]
  /** End of the last whole record before any gap. What follows was being written when the machine stopped. */
  readonly end: number
}

/**
 * Encodes the mark of a clean stop, which is a file with one record: the log's length in decimal. Its checksum has the
 * log's salt, so the mark is void once the log has been rewritten, and stays true while records are only appended.
 */
export const encodeCleanStop = (salt: number, length: number): Buffer => encodeGroup(salt, [Buffer.from(`${length}`)])

/**
 * @param cleanStop the mark of the last stop, if there is one
 * @throws EtalonError `wal/format`, or `wal/corrupt` if the damage cannot be a torn write
 */
export function decodeLog(path: string, bytes: Uint8Array, cleanStop: Uint8Array = Buffer.of()): LogContent {
  const log = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const salt = decodeSalt(path, log)
  const records: Uint8Array[] = []
  let end = LOG_HEADER_LENGTH
  for (;;) {
    const record = recordAt(log, end, salt)
    if (record === undefined) break
    records.push(record)
    end += FRAME_HEADER_LENGTH + record.length
  }
  const later = laterGroup(log, end, salt)
  if (later !== undefined) {
    throw corrupt(path, `the record at byte ${end} is damaged, but an intact one follows at byte ${later}`)
  }
  const stopped = Number(recordAt(Buffer.from(cleanStop), 0, salt)?.toString() ?? 0)
  if (end < stopped)
    throw corrupt(path, `only ${end} of its ${stopped} bytes are intact, although the last stop was clean`)
  return { salt, records, end }
}

function decodeSalt(path: string, log: Buffer): number {
  const whole = log.length >= LOG_HEADER_LENGTH && log.subarray(0, MAGIC.length).equals(MAGIC)
  if (!whole || crc32(log.subarray(0, 16)) !== log.readUInt32BE(16)) throw corrupt(path, 'its header is damaged')
  const version = log.readUInt32BE(8)
  if (version === VERSION) return log.readUInt32BE(12)
  if (version > VERSION) throw newerRelease(`the write-ahead log ${path}`, version, VERSION, 'wal/format')
  throw new EtalonError(
    'wal/format',
    `The write-ahead log ${path} has format ${version}; this version of etalon reads format ${VERSION}.`,
    { remedy: 'Run the version of etalon that wrote it.' },
  )
}

function recordAt(log: Buffer, at: number, salt: number): Buffer | undefined {
  const start = at + FRAME_HEADER_LENGTH
  if (start > log.length) return undefined
  const length = log.readUInt32BE(at)
  if (length === 0 || length > LOG_RECORD_BYTES_MAX || start + length > log.length) return undefined
  const record = log.subarray(start, start + length)
  return checksum(salt, log.subarray(at, start), record) === log.readUInt32BE(at + 4) ? record : undefined
}

/**
 * Returns the offset of an intact record whose group starts after the gap, if any. It tries every offset, because the
 * record lengths after a gap cannot be trusted.
 */
function laterGroup(log: Buffer, gap: number, salt: number): number | undefined {
  for (let at = gap + 1; at + FRAME_HEADER_LENGTH < log.length; at++) {
    if (recordAt(log, at, salt) !== undefined && at - log.readUInt32BE(at + 8) > gap) return at
  }
  return undefined
}

function corrupt(path: string, what: string): EtalonError {
  return new EtalonError(
    'wal/corrupt',
    `The write-ahead log ${path} is damaged: ${what}. Votes that this replica has sent may be lost.`,
  )
}
