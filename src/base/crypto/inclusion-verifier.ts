import { equalBytes } from '../bytes.js'
import { leafHash, verifyInclusion } from './merkle.js'
import type { CryptoSuite } from './suite.js'

/**
 * Returns a function that verifies audit paths of one tree, as `verifyInclusion` does. Neighbouring leaves share most of
 * their paths, so it reuses the last hash of each step if the input is the same. It still checks every byte of a path.
 * @param size number of leaves of the tree
 * @example
 * const isIncluded = inclusionVerifier(sha256, receipts.length, tree.root)
 * receipts.every((receipt, index) => isIncluded(receipt, index, tree.path(index)))
 */
export function inclusionVerifier(
  sha256: CryptoSuite['sha256'],
  size: number,
  root: Uint8Array,
): (data: Uint8Array, index: number, path: readonly Uint8Array[]) => boolean {
  const steps: { readonly input: Uint8Array; hash: Uint8Array }[] = []
  let step = 0
  /** All inputs have the length of an inner node. */
  function nodeHash(input: Uint8Array): Uint8Array {
    const last = steps[step] ?? { input: input.slice(), hash: sha256(input) }
    steps[step++] = last
    if (!equalBytes(last.input, input)) {
      last.input.set(input)
      last.hash = sha256(input)
    }
    return last.hash
  }
  return (data, index, path) => {
    step = 0
    return verifyInclusion(nodeHash, leafHash(sha256, data), index, size, path, root)
  }
}
