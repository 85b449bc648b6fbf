import { concatBytes } from './bytes.ts'

/** A byte string, either whole or as consecutive parts that nobody has had to concatenate yet. */
export type Parts = Uint8Array | readonly Uint8Array[]

const isWhole = (parts: Parts): parts is Uint8Array => !Array.isArray(parts)

export const lengthOfParts = (parts: Parts): number =>
  isWhole(parts) ? parts.length : parts.reduce((sum, { length }) => sum + length, 0)

export const listParts = (parts: Parts): readonly Uint8Array[] => (isWhole(parts) ? [parts] : parts)

export const joinParts = (parts: Parts): Uint8Array => (isWhole(parts) ? parts : concatBytes(...parts))

/** Copies the bytes into `target` at offset `at`, and returns the offset after them. */
export function writeParts(parts: Parts, target: Uint8Array, at: number): number {
  if (!isWhole(parts)) return parts.reduce((end, part) => writeParts(part, target, end), at)
  target.set(parts, at)
  return at + parts.length
}
