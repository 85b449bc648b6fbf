import { createHash } from 'node:crypto'

/** The hash trees of RFC 4998, section 4.2. Unlike the ledger's trees, they sort siblings and use no prefixes. */

export type HashName = 'sha256' | 'sha512'

export const HASH_IDS: Readonly<Record<HashName, string>> = {
  sha256: '2.16.840.1.101.3.4.2.1',
  sha512: '2.16.840.1.101.3.4.2.3',
}

export const digest = (hash: HashName, ...parts: readonly Uint8Array[]): Buffer =>
  parts.reduce((it, part) => it.update(part), createHash(hash)).digest()

/** Returns the parent node of some hashes. A single hash is passed through unchanged. */
export const nodeOf = (hash: HashName, children: readonly Buffer[]): Buffer =>
  children.length === 1 ? (children[0] as Buffer) : digest(hash, ...children.toSorted(Buffer.compare))

export class HashTree {
  readonly root: Buffer
  readonly #levels: (readonly Buffer[])[] = []

  /** @param leaves at least one */
  constructor(hash: HashName, leaves: readonly Buffer[]) {
    let level = leaves
    while (level.length > 1) {
      this.#levels.push(level)
      level = Array.from({ length: Math.ceil(level.length / 2) }, (_, i) => nodeOf(hash, level.slice(2 * i, 2 * i + 2)))
    }
    this.root = level[0] as Buffer
  }

  /** Returns the siblings from a leaf up to the root. */
  pathOf(index: number): Buffer[] {
    return this.#levels.map((level, depth) => level[(index >> depth) ^ 1]).filter((it) => it !== undefined)
  }
}
