import { equalBytes } from '../../base/bytes.ts'
import { stateKeyHash, stateValueHash } from '../../base/crypto/sparse-merkle.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { StateProof } from '../../protocol/ports.ts'
import { corrupt } from '../corrupt.ts'
import { stateKey } from '../keyspaces.ts'
import type { RowReader } from '../level/database.ts'
import { readRow } from '../level/rows.ts'
import type { StateTree } from './state-tree.ts'

/**
 * Returns a key's value with its Merkle proof, or a proof of absence if the key has no value.
 * @throws EtalonError `ledger/corrupt` if the row differs from the tree
 */
export function proveKey(
  sha256: CryptoSuite['sha256'],
  tree: StateTree,
  reader: RowReader,
  key: string,
): { readonly value: Uint8Array | undefined; readonly proof: StateProof } {
  const keyHash = stateKeyHash(sha256, key)
  const { siblings, leaf } = tree.path(keyHash)
  const value = readRow(reader, stateKey(key))
  checkValue(sha256, tree, key, value, keyHash)
  if (value !== undefined || leaf === undefined) return { value, proof: { siblings } }
  return { value, proof: { siblings, other: { keyHash: leaf.slice(0, 32), valueHash: leaf.slice(32) } } }
}

/**
 * Checks a value, or its absence, against the state tree. The row's checksum is not enough: if part of a table file is
 * damaged, LevelDB may silently return no row, or an older row with a valid checksum.
 * @throws EtalonError `ledger/corrupt`
 */
export function checkValue(
  sha256: CryptoSuite['sha256'],
  tree: StateTree,
  key: string,
  value: Uint8Array | undefined,
  keyHash = stateKeyHash(sha256, key),
): void {
  const expected = tree.valueHash(keyHash)
  const isSame =
    value === undefined || expected === undefined
      ? value === expected
      : equalBytes(expected, stateValueHash(sha256, value))
  if (!isSame) throw corrupt(`the state row "${key}" does not match the state tree.`)
}
