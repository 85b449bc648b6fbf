import { base58 } from '@scure/base'

/** Maximum length of base58 input, because decoding takes quadratic time. */
export const BASE58_LENGTH_MAX = 128

/**
 * Decodes base58 with Bitcoin's alphabet (base58btc in multibase). Returns `undefined` if the input is invalid or
 * longer than `BASE58_LENGTH_MAX`.
 */
export function fromBase58(text: string): Uint8Array | undefined {
  if (text.length > BASE58_LENGTH_MAX) return undefined
  try {
    return base58.decode(text)
  } catch {
    return undefined
  }
}

/** Encodes as base58btc. */
export const toBase58 = (bytes: Uint8Array): string => base58.encode(bytes)
