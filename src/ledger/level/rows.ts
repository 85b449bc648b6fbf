import { crc32 } from 'node:zlib'
import { asDamage, corrupt } from '../corrupt.ts'
import { describeKey } from '../keyspaces.ts'
import type { ScratchBuffer } from '../scratch-buffer.ts'
import type { RowReader } from './database.ts'

/**
 * LevelDB does not detect flipped bits, so every value ends with a CRC-32. The checksum also covers the key and its
 * length, so it detects a value under a wrong key and bytes that moved between key and value. The payload is
 * checksummed first, because it may be empty, and zlib discards the running checksum for empty input.
 */
const CHECKSUM_LENGTH = 4

const checksum = (key: Buffer, payload: Uint8Array): number => crc32(key, (crc32(payload) ^ key.length) >>> 0)

/** Returns the value to store for a row: its payload, followed by the checksum. */
export function sealRow(key: Buffer, payload: Uint8Array): Buffer {
  return sealWritten(key, payload.length, (target) => target.set(payload))
}

/**
 * Like `sealRow`, but avoids copying a large payload: `write` fills the output buffer directly. That buffer comes from
 * `scratch` if one is given.
 */
export function sealWritten(
  key: Buffer,
  length: number,
  write: (payload: Buffer) => void,
  scratch?: ScratchBuffer,
): Buffer {
  const value = scratch?.take(length + CHECKSUM_LENGTH) ?? Buffer.allocUnsafe(length + CHECKSUM_LENGTH)
  const payload = value.subarray(0, length)
  write(payload)
  value.writeUInt32BE(checksum(key, payload), length)
  return value
}

/** Returns whether the checksum of a stored value matches. */
export function isSealed(key: Buffer, value: Buffer): boolean {
  const length = value.length - CHECKSUM_LENGTH
  return length >= 0 && value.readUInt32BE(length) === checksum(key, value.subarray(0, length))
}

/**
 * Verifies a stored value's checksum, and returns its payload without copying it.
 * @throws EtalonError `ledger/corrupt` if the checksum does not match
 */
export function openRow(key: Buffer, value: Buffer): Buffer {
  if (!isSealed(key, value)) throw corrupt(`the ${describeKey(key).text} fails its checksum.`)
  return value.subarray(0, -CHECKSUM_LENGTH)
}

/**
 * Returns the payload of a row, or `undefined` if there is none.
 * @throws EtalonError `ledger/corrupt` if the checksum fails, or LevelDB reports damage
 */
export function readRow(reader: RowReader, key: Buffer): Buffer | undefined {
  try {
    const value = reader.getSync(key)
    return value === undefined ? undefined : openRow(key, value)
  } catch (error) {
    throw asDamage(error, `the ${describeKey(key).text}`)
  }
}

/**
 * Returns the error for a row that has a valid checksum but cannot be decoded, which means that it was written
 * incorrectly.
 */
export function malformed(key: Buffer): Error {
  return corrupt(`the ${describeKey(key).text} is malformed.`)
}
