import { utf8, writeUtf8 } from '../../base/bytes.ts'
import { hashHex, joinedText } from '../../base/crypto/hash-parts.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { Digest } from '../../protocol/types/index.ts'

const CHUNK_BYTES = 65_536
/** The encoding of `null`, which is the most common result. */
const NULL = utf8('null')

/**
 * Encodes strings into shared memory chunks, because `TextEncoder.encode` is ten times slower for short strings. A
 * chunk is freed once none of its slices is referenced.
 */
export class TextSink {
  #chunk = new Uint8Array(0)
  #at = 0

  /** Returns a string's UTF-8 bytes. */
  bytes(text: string): Uint8Array {
    if (text === 'null') return NULL
    const most = text.length * 3
    if (most > CHUNK_BYTES / 4) return utf8(text)
    if (this.#at + most > this.#chunk.length) {
      this.#chunk = new Uint8Array(CHUNK_BYTES)
      this.#at = 0
    }
    const written = writeUtf8(text, this.#chunk, this.#at)
    const bytes = this.#chunk.subarray(this.#at, this.#at + written)
    this.#at += written
    return bytes
  }
}

const NO_PREFIX = new Uint8Array(0)

/** Returns the SHA-256 of a string's UTF-8 bytes, in hexadecimal. */
export function hashText(crypto: CryptoSuite, text: string): Digest {
  return hashHex(crypto.sha256, joinedText(NO_PREFIX, text))
}
