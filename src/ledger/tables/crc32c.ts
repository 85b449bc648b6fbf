/**
 * The CRC-32C (Castagnoli) polynomial, bit-reversed. LevelDB uses this checksum, but Node offers only zlib's CRC-32.
 */
const POLYNOMIAL = 0x82f63b78

/** Four tables of 256 entries, to process four bytes at a time. */
const TABLES = Int32Array.from({ length: 1024 }, (_, index) => {
  let crc = index & 0xff
  for (let bits = 8 * (1 + (index >>> 8)); bits > 0; bits--) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0)
  return crc
})

const entry = (table: number, byte: number): number => TABLES[table * 256 + (byte & 0xff)] as number

export function crc32c(bytes: Uint8Array): number {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  let crc = -1
  let at = 0
  for (; at + 4 <= bytes.length; at += 4) {
    crc ^= words.getInt32(at, true)
    crc = entry(3, crc) ^ entry(2, crc >>> 8) ^ entry(1, crc >>> 16) ^ entry(0, crc >>> 24)
  }
  for (; at < bytes.length; at++) crc = entry(0, crc ^ words.getUint8(at)) ^ (crc >>> 8)
  return ~crc >>> 0
}

/** Computes a checksum as LevelDB stores it: rotated, and with a constant added. */
export function maskedCrc32c(bytes: Uint8Array): number {
  const crc = crc32c(bytes)
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0
}
