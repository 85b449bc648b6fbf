import { toHex, utf8 } from '../../base/bytes.ts'
import { type CryptoSuite, leafHash, MerkleTree, verifyInclusion } from '../../base/crypto/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import type { KeyCurve } from '../../metrology/formats/frozen/public-key.ts'
import { readAnyRecord } from '../../metrology/rules/pki/any-record.ts'
import { conditionsOf } from '../../metrology/rules/pki/condition.ts'
import { withEffectiveEnds } from '../../metrology/rules/pki/effective-ends.ts'
import {
  defaultKey,
  type InstrumentRecord,
  invalidSinceMs,
  type KeyStatus,
  type KeyUsage,
  keyOf,
  statusAt,
} from '../../metrology/rules/pki/key-status.ts'
import { type LegalStatus, legalStatusAt } from '../../metrology/rules/pki/legal-status.ts'
import type { BareRecord } from '../../metrology/rules/pki/signed-record.ts'
import { type BatchStatement, type LeafRecord, leafStatement } from '../../metrology/rules/pki/statements.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import { type DatedState, isAfterProof, isLasting, knownUntilMs } from './coverage.ts'

/** Client-side computations and checks for the `pki` contract. They do not rely on any replica. */

const PREFIX = 'pki/instruments/'

/**
 * Returns the state key of an instrument's record.
 * @example
 * const { value } = await client.state(instrumentStateKey('meter-7'))
 */
export const instrumentStateKey = (instrument: string): string => PREFIX + instrument

/** Whether a key was entitled to sign at a given time, with the supporting facts. */
export interface Entitlement {
  readonly instrument: string
  /**
   * The number of the key that was checked. It is 0 if no key was specified and the instrument was never registered.
   */
  readonly key: number
  readonly curve: KeyCurve | null
  /** An uncompressed point or an Ed25519 key, in hexadecimal. */
  readonly publicKey: string | null
  readonly usages: readonly KeyUsage[]
  readonly timeMs: TimeMs
  /** Changes up to this height are taken into account. Never above the proof's height. */
  readonly knownAtHeight: Height
  /** The status that follows from the known events. */
  readonly status: KeyStatus
  /** Whether the key is proven to have been entitled to sign at that time, within its usages. */
  readonly entitled: boolean
  /** Present if the time is later than what the state knows, and no expiry, revocation or removal rules it out. */
  readonly undecided?: 'after-proof'
  readonly invalidSinceMs: TimeMs | null
  /** End of the verification period in effect at that time, or `null` if no authority has set one. */
  readonly verifiedUntilMs: TimeMs | null
  /** Whether that period had ended. The key stays entitled, and its records get a finding. */
  readonly verificationExpired: boolean
  /** The legal status of the instrument itself, which may have no keys. It is `unknown` if the state is too old to tell. */
  readonly legalStatus: LegalStatus
}

/**
 * Determines from a proven instrument record whether a key was entitled to sign at a given time. A state from a file
 * answers up to the time of its block, and one from a replica up to now. This does not judge a record, whose own time
 * a stolen key can choose: use `verifyRecord` or `judgeAnchored` for that.
 * @param state the proven value of `instrumentStateKey`, or its proven absence
 * @param timeMs defaults to the time of a file's block, or else to now
 * @param number the key to check. Defaults to the one that the contract would use.
 * @throws EtalonError `proof/not-a-proof` if the state key is not that of an instrument
 * @example
 * const state = { key: instrumentStateKey('meter-7'), ...(await client.state(instrumentStateKey('meter-7'))) }
 * const { entitled, status } = entitlementOf(state, { timeMs: Date.parse('2026-01-31') })
 */
export function entitlementOf(
  state: DatedState,
  {
    timeMs = knownUntilMs(state),
    knownAtHeight,
    number,
  }: {
    readonly timeMs?: TimeMs | undefined
    readonly knownAtHeight?: Height | undefined
    readonly number?: number | undefined
  } = {},
): Entitlement {
  const { key: stateKey, value, height } = state
  if (!stateKey.startsWith(PREFIX)) {
    throw new EtalonError('proof/not-a-proof', `${stateKey} is not the record of an instrument`, {
      remedy: 'use the proof of an instrument',
    })
  }
  const known = Math.min(knownAtHeight ?? height, height)
  const instrument = stateKey.slice(PREFIX.length)
  const record = value as InstrumentRecord | undefined
  const chosen = number ?? (record === undefined ? 0 : defaultKey(record))
  const key = record && keyOf(record, chosen)
  const status = record === undefined ? 'unknown' : statusAt(record, chosen, timeMs, known)
  const history = record?.history.filter(({ height }) => height <= known) ?? []
  const { untilMs } = conditionsOf(known < height ? withEffectiveEnds(history) : history)(timeMs)
  const legalStatus = record === undefined ? 'unknown' : legalStatusAt(record, timeMs, known).status
  const isLater = isAfterProof(timeMs, knownUntilMs(state))
  const isOpen = isLater && !isLasting(record?.registration === undefined ? status : legalStatus)
  return {
    instrument,
    key: chosen,
    curve: key?.curve ?? null,
    publicKey: key?.key ?? null,
    usages: key?.usages ?? [],
    timeMs,
    knownAtHeight: known,
    status,
    entitled: status === 'active' && !isOpen,
    ...(isOpen && { undecided: 'after-proof' }),
    invalidSinceMs: (record && invalidSinceMs(record, chosen, known)) ?? null,
    verifiedUntilMs: untilMs,
    verificationExpired: untilMs !== null && timeMs >= untilMs,
    legalStatus: isLater && !isLasting(legalStatus) ? 'unknown' : legalStatus,
  }
}

/** The Merkle tree of a record batch. */
export interface RecordBatch {
  /** Arguments of `anchorBatch`. `batchStatement` turns them into the text that the instrument signs. */
  readonly statement: BatchStatement
  /** Returns the audit path of a record by its position in the tree. */
  path(index: number): readonly Uint8Array[]
}

/**
 * Builds a Merkle tree over individually signed records. They must already be in ascending counter order.
 * @throws EtalonError `records/invalid`
 * @example
 * const { statement } = batchOf(sha256, 'meter-7', records)
 * const signature = sign(batchStatement(statement))
 * await client.submit('pki', 'anchorBatch', { ...statement, signature })
 */
export function batchOf(
  sha256: CryptoSuite['sha256'],
  instrument: string,
  records: readonly BareRecord[],
): RecordBatch {
  const counters = records.map((record, index) => counterOf(instrument, record, index))
  counters.forEach((counter, index) => {
    const before = counters[index - 1]
    if (before !== undefined && counter <= before) throw invalid(index, `its counter ${counter} is not above ${before}`)
  })
  const [firstCounter] = counters
  const lastCounter = counters.at(-1)
  if (firstCounter === undefined || lastCounter === undefined) throw invalid(0, 'there is none')
  const tree = new MerkleTree(
    sha256,
    records.map((record) => leafOf(sha256, record)),
  )
  return {
    statement: { instrument, firstCounter, lastCounter, count: records.length, root: toHex(tree.root) },
    path: (index) => tree.path(index).map((hash) => hash.slice()),
  }
}

/**
 * Returns whether a record is at a given position of an anchored batch. Always returns `false` if the signature
 * contains a line feed, because the leaf would then also match a record with a longer message.
 * @param index the record's zero-based position in the tree
 * @example
 * const isAnchored = isInBatch(sha256, { root, count }, record, 3, path)
 */
export function isInBatch(
  sha256: CryptoSuite['sha256'],
  { root, count }: Pick<BatchStatement, 'count'> & { readonly root: Uint8Array },
  record: LeafRecord,
  index: number,
  path: readonly Uint8Array[],
): boolean {
  return !hasAmbiguousLeaf(record) && verifyInclusion(sha256, leafOf(sha256, record), index, count, path, root)
}

/** A leaf separates its fields with line feeds, so only the last field, the message, may contain one. */
export const hasAmbiguousLeaf = ({ signature }: LeafRecord): boolean => signature?.includes('\n') === true

const leafOf = (sha256: CryptoSuite['sha256'], record: LeafRecord): Uint8Array =>
  leafHash(sha256, utf8(leafStatement(record)))

function counterOf(instrument: string, record: BareRecord, index: number): number {
  // Any curve will do here. It only affects signature verification, not the record's contents.
  const read = readAnyRecord('p256', { ...record, instrument })
  if (isProblem(read)) throw invalid(index, read.problem)
  if (read.counter === undefined) throw invalid(index, 'it has no counter')
  return read.counter
}

function invalid(index: number, problem: string): EtalonError {
  return new EtalonError('records/invalid', `record ${index + 1}: ${problem}`, {
    remedy: 'correct the file of records',
  })
}
