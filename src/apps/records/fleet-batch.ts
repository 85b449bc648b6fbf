import { toHex, utf8 } from '../../base/bytes.ts'
import { type CryptoSuite, leafHash, MerkleTree } from '../../base/crypto/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { isBareRecord } from '../../metrology/rules/pki/any-record.ts'
import type { BareRecord } from '../../metrology/rules/pki/signed-record.ts'
import type { Digest } from '../../protocol/types/index.ts'

/**
 * The Merkle tree of a fleet batch, which holds records from any number of instruments. `pki.anchorRecords` anchors its
 * root.
 */

/** A record in a fleet batch, with the key that signed it. */
export interface FleetEntry {
  readonly instrument: string
  /** The key's number among the instrument's keys, starting at 1. */
  readonly key: number
  readonly record: BareRecord
}

/** The Merkle tree of a fleet batch. */
export interface FleetBatch {
  /** Arguments of `anchorRecords`. The root is hexadecimal. */
  readonly statement: { readonly root: Digest; readonly count: number }
  /**
   * Returns the audit path of the record at a zero-based position in the tree.
   * @throws RangeError if the tree has no such position
   */
  path(index: number): readonly Uint8Array[]
}

/**
 * Returns why an entry cannot be encoded as an unambiguous leaf, or `undefined` if it can. Fields are separated by line
 * breaks, so only the last field may contain one.
 */
export function entryProblem({ instrument, key, record }: Partial<FleetEntry>): string | undefined {
  if (typeof instrument !== 'string' || !isLine(instrument)) return 'the instrument id is not one line of text'
  if (key === undefined || !Number.isSafeInteger(key) || key < 1) return 'the key number is not 1 or more'
  if (!isBareRecord(record)) return 'it is not a signed record'
  return record.signature === undefined || isLine(record.signature)
    ? undefined
    : 'the signature is not one line of text'
}

const isLine = (text: string): boolean => text !== '' && !text.includes('\n')

/**
 * Returns the 32-byte leaf hash of a record in a fleet batch. The hash covers the instrument and the key number.
 * Neither this function nor the network verifies the signature.
 * @throws EtalonError `records/invalid`
 * @example
 * const leaf = fleetLeaf(sha256, { instrument: 'meter-7', key: 1, record: { format: 'ocmf', message } })
 */
export function fleetLeaf(sha256: CryptoSuite['sha256'], entry: FleetEntry): Uint8Array {
  const problem = entryProblem(entry)
  if (problem !== undefined) throw invalid(`the record cannot be part of a batch: ${problem}`)
  const { format, message, signature = '', counter = '', timeMs = '', clock = '' } = entry.record
  const head = `etalon pki fleet leaf 1\n${entry.instrument}\n${entry.key}`
  return leafHash(sha256, utf8(`${head}\n${format}\n${counter}\n${timeMs}\n${clock}\n${signature}\n${message}`))
}

/**
 * Builds the tree of a fleet batch. It needs only the leaf hashes, so the records can stay on disk.
 * @param leaves hashes from `fleetLeaf`, in any order. The network accepts at most 1,048,576.
 * @throws EtalonError `records/invalid`
 * @example
 * const batch = fleetBatchOf(sha256, entries.map((entry) => fleetLeaf(sha256, entry)))
 * const receipt = await client.submit('pki', 'anchorRecords', batch.statement)
 */
export function fleetBatchOf(sha256: CryptoSuite['sha256'], leaves: readonly Uint8Array[]): FleetBatch {
  const count = leaves.length
  if (count === 0) throw invalid('a batch needs at least one record')
  const odd = leaves.findIndex(({ length }) => length !== 32)
  if (odd !== -1) throw invalid(`leaf ${odd + 1} is not a hash of 32 bytes`)
  const tree = new MerkleTree(sha256, [...leaves])
  return {
    statement: { root: toHex(tree.root), count },
    path(index) {
      if (Number.isInteger(index) && index >= 0 && index < count) return tree.path(index).map((hash) => hash.slice())
      throw new RangeError(`expected a position from 0 to ${count - 1}, got ${index}`)
    },
  }
}

/**
 * Returns the state key that proves whether an organization has anchored a root. Its value matches the result of the
 * `anchoredRoot` query: `transaction`, `count`, `height` and `timeMs`.
 * @example
 * const { value } = await client.quorumState(anchoredRootStateKey('utility', batch.statement.root))
 */
export const anchoredRootStateKey = (organization: string, root: Digest): string => `pki/roots/${organization}/${root}`

const invalid = (message: string): EtalonError =>
  new EtalonError('records/invalid', message, { remedy: 'Correct the records of the batch.' })
