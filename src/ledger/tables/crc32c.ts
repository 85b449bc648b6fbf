import zlib from 'node:zlib'

/** @types/node lacks `crc32c`. A named import would fail on an unsupported Node before etalon could refuse it. */
const { crc32c } = zlib as unknown as { crc32c(bytes: Uint8Array): number }

/** Computes a CRC-32C checksum as LevelDB stores it: rotated, and with a constant added. */
export function maskedCrc32c(bytes: Uint8Array): number {
  const crc = crc32c(bytes)
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0
}
