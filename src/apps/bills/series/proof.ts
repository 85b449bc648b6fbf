import type { CryptoSuite } from '../../../base/crypto/index.ts'
import { EMPTY_HASH, verifyStateProof } from '../../../base/crypto/sparse-merkle.ts'
import type { LightClient } from '../../../client/light-client.ts'
import { readStateFile } from '../../../client/reads/state-file.ts'
import { type ClosingRecord, closingDigest, NO_DIGEST } from '../../../metrology/rules/pki/archive.ts'
import type { BareRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { fleetLeaf, newestState, type ProvenKeys } from '../../records/index.ts'
import { chainValue, entryHash, hashBytes, nextLink } from './chain.ts'
import { bareRecordOf, notProven, type SeriesClosing, type SeriesFile } from './file.ts'

/** Proves that a series lists every entry that its closings added to the instrument's chain. */

/** A record that a series discloses. */
export interface Shown {
  /** The time stored in the record's chain entry. */
  readonly timeMs: TimeMs
  readonly key: number
  readonly record: BareRecord
  /** The time of the closing that added the record. */
  readonly closedMs: TimeMs
}

export interface ProvenChain extends ProvenKeys {
  readonly last: ClosingRecord
  readonly firstClosing: number
  /**
   * The time of the first closing. Entries up to that closing are not listed. `undefined` if the series starts with the
   * empty archive.
   */
  readonly startMs: TimeMs | undefined
  readonly shown: readonly Shown[]
  /** The times of the hidden entries, or `null` where the time is not disclosed either. */
  readonly hidden: readonly (TimeMs | null)[]
}

/**
 * Verifies a series' entries and closings against the ledger.
 * @throws EtalonError `proof/not-proven`, and the errors of `readStateFile`
 */
export function proveChain(light: LightClient, suite: CryptoSuite, file: SeriesFile, otherState?: string): ProvenChain {
  const { sha256 } = suite
  const { instrument, states, start, closings } = file
  light.learnLinks([states.closing, states.instrument, otherState])
  const closing = readStateFile(light, sha256, states.closing)
  const last = closing.value as ClosingRecord | undefined
  if (last === undefined || !closing.key.startsWith('pki/closings/')) throw notProven('the series proves no closing')
  const keys = newestState(light, suite, instrument, [states.instrument, otherState]) as ProvenKeys
  const digest = closings.reduce(
    (it, { root, timeMs }) => closingDigest(sha256, it, root, timeMs),
    start?.digest ?? NO_DIGEST,
  )
  if (digest !== last.digest) throw notProven('the closings in the series are not those on the ledger')
  const [first] = closings
  if (start !== undefined && first?.entries.length !== 0) throw notProven('the first closing must list no entries')

  const firstClosing = last.closing - closings.length + 1
  const shown: Shown[] = []
  const hidden: (TimeMs | null)[] = []
  let link = start === undefined || start.link === NO_DIGEST ? undefined : hashBytes(start.link)
  for (const [index, { root, timeMs: closedMs, proof, entries }] of closings.entries()) {
    for (const entry of entries) {
      let hash: Uint8Array
      if (typeof entry === 'string') {
        hidden.push(null)
        hash = hashBytes(entry)
      } else if (entry.length === 2) {
        hidden.push(entry[0])
        hash = entryHash(sha256, entry[0], hashBytes(entry[1]))
      } else {
        const [timeMs, key] = entry
        const record = bareRecordOf(entry[2])
        shown.push({ timeMs, key, record, closedMs })
        hash = entryHash(sha256, timeMs, fleetLeaf(sha256, { instrument, key, record }))
      }
      link = nextLink(sha256, link ?? EMPTY_HASH, hash)
    }
    const number = firstClosing + index
    if (!verifyStateProof(sha256, hashBytes(root), instrument, link && chainValue(number, link), proofOf(proof))) {
      throw notProven(`the entries of closing ${number} are not those that the operator committed to`)
    }
  }
  return { ...keys, last, firstClosing, startMs: start && first?.timeMs, shown, hidden }
}

function proofOf({ siblings, other }: SeriesClosing['proof']): Parameters<typeof verifyStateProof>[4] {
  const path = { siblings: siblings.map((hash) => (hash === null ? undefined : hashBytes(hash))) }
  if (other === undefined) return path
  return { ...path, other: { keyHash: hashBytes(other.keyHash), valueHash: hashBytes(other.valueHash) } }
}
