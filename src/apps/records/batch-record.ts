import { fromBase64, fromHex, fromUtf8, toHex } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { newerFormat, refuseNewer } from '../../base/file-formats.ts'
import { PROOF_JSON, refuseCostly } from '../../base/file-json.ts'
import { withoutMark } from '../../base/file-text.ts'
import { foreignNetworkOf } from '../../client/foreign-network.ts'
import type { LightClient } from '../../client/light-client.ts'
import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import { isBareRecord } from '../../metrology/rules/pki/any-record.ts'
import { type BatchLegalVerdict, judgeInAllZones } from '../../metrology/rules/pki/batch-verdict.ts'
import { assess, type RecordFinding } from '../../metrology/rules/pki/findings/findings.ts'
import { withVerification } from '../../metrology/rules/pki/findings/verification.ts'
import type { InstrumentRecord } from '../../metrology/rules/pki/key-status.ts'
import { judgeRecord } from '../../metrology/rules/pki/record-verdict.ts'
import type { BareRecord, CryptographicVerdict, SignedRecord } from '../../metrology/rules/pki/signed-record.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import { readCorrectedRecord } from './corrected-record.ts'
import { readDatedState, withinEvidence } from './coverage.ts'
import { markingRejection } from './key-reason.ts'
import { hasAmbiguousLeaf, instrumentStateKey, isInBatch } from './pki.ts'
import { type ApprovalNotice, approvalNotice } from './type-approval.ts'

/** One record from an anchored batch, with all the proofs needed to verify it offline. */
export interface BatchRecordFile {
  readonly format: 'etalon-batch-record-1'
  readonly record: BareRecord
  /** Position in the batch, starting at 0. */
  readonly index: number
  /** The audit path, in base64. */
  readonly path: readonly string[]
  /** The batch's receipt file. */
  readonly receipt: string
  /** The instrument's state file, read at or after the batch's block. Required to check the record's signature. */
  readonly instrument?: string
}

/** The verdicts on a record in a batch. */
export interface BatchRecordVerdict extends ApprovalNotice {
  readonly record: BareRecord
  readonly instrument: string
  /** Number of the key that the batch belongs to. */
  readonly key: number
  readonly index: number
  readonly count: number
  /** Block that contains the batch. */
  readonly anchored: { readonly height: Height; readonly timeMs: TimeMs }
  readonly cryptographic: {
    readonly verdict: CryptographicVerdict
    /** Why the signature is malformed or not checked. */
    readonly problem?: string | undefined
  }
  /**
   * The verdict on the key's legal status, or `null` if no state of the instrument was given or the record is
   * malformed.
   */
  readonly legal: BatchLegalVerdict | null
  /** Height at which the instrument's state was read. The file does not reflect later events. */
  readonly knownAtHeight: Height | null
  readonly quality: { readonly findings: readonly RecordFinding[] }
}

/**
 * Reduces the verdicts to one outcome. `valid` means that the signature is good and the key was entitled to make it.
 * `undecided` means that the signature is good, but the proofs do not show whether the key was entitled.
 */
export function outcomeOf(it: BatchRecordVerdict): 'valid' | 'invalid' | 'undecided' | 'not-checked' {
  const { cryptographic, legal } = it
  if (cryptographic.verdict === 'not-checked') return 'not-checked'
  if (cryptographic.verdict !== 'good' || legal?.verdict === 'not-entitled') return 'invalid'
  return legal?.verdict === 'entitled' ? 'valid' : 'undecided'
}

const MEMBERS = ['format', 'record', 'index', 'path', 'receipt', 'instrument']
/** The record's fields that are covered by its leaf hash. */
const RECORD_MEMBERS = ['format', 'message', 'signature', 'counter', 'timeMs', 'clock']

/**
 * Verifies that a record belongs to an anchored batch, and checks its signature against the instrument's proven keys.
 * @param otherState an additional state file for the instrument. The newer state is used.
 * @throws EtalonError `proof/not-a-proof`, `proof/not-proven`, `proof/other-network`
 * @example
 * const verdict = readBatchRecord(light, nobleSuite, await readFile('record.json', 'utf8'))
 * if (verdict.cryptographic.verdict !== 'good') console.error('the signature of the record is not valid')
 */
export function readBatchRecord(
  light: LightClient,
  suite: CryptoSuite,
  text: string,
  otherState?: string,
): BatchRecordVerdict {
  const { record, index, path, receipt, instrument: ownState } = parse(text)
  light.learnLinks([receipt, ownState, otherState])
  const { batch, root, anchored } = batchOfReceipt<AnchoredBatch>(light, receipt, 'pki/batch-anchored')
  const { count, instrument, key, firstCounter, lastCounter } = batch
  if (hasAmbiguousLeaf(record)) throw notProven('the signature is not one line of text')
  if (!isInBatch(suite.sha256, { root, count }, record, index, siblingsOf(path))) {
    throw notProven('the record is not in the batch')
  }
  const facts = { record, instrument, key, index, count, anchored }
  const verdicts = judgeByStates(light, suite, facts, [ownState, otherState], ({ counter }) =>
    counter === undefined || counter < firstCounter || counter > lastCounter
      ? `the counter of the record is not within ${firstCounter} to ${lastCounter}`
      : undefined,
  )
  return { ...facts, ...verdicts }
}

/**
 * Verifies a receipt, and returns the data of the event that anchored a batch.
 * @throws EtalonError `proof/not-proven`, `proof/other-network`
 */
export function batchOfReceipt<T extends { readonly root: string }>(
  light: LightClient,
  receipt: string,
  eventName: 'pki/batch-anchored' | 'pki/records-anchored',
): { readonly batch: T; readonly root: Uint8Array; readonly anchored: BatchRecordVerdict['anchored'] } {
  const read = light.readReceipt(receipt)
  if ('problem' in read) {
    const named = foreignNetworkOf(receipt, light.networkId)
    if (named === undefined) throw notProven(read.problem)
    const message = `the file belongs to network ${named}, but the genesis is for ${toHex(light.networkId)}`
    throw new EtalonError('proof/other-network', message)
  }
  const event = read.proven.receipt.events.find(({ name }) => name === eventName)
  if (event === undefined) {
    throw notProven(`the receipt does not belong to a ${eventName === 'pki/batch-anchored' ? 'batch' : 'fleet batch'}`)
  }
  const batch = JSON.parse(fromUtf8(event.data) ?? '') as T
  const { height, timeMs } = read.proven.sealed.header
  return { batch, root: fromHex(batch.root, 32) ?? new Uint8Array(), anchored: { height, timeMs } }
}

export const siblingsOf = (path: readonly string[]): readonly Uint8Array[] =>
  path.map((sibling) => fromBase64(sibling) ?? new Uint8Array())

interface AnchoredBatch {
  readonly instrument: string
  readonly key: number
  readonly root: string
  readonly count: number
  readonly firstCounter: number
  readonly lastCounter: number
}

/** The keys of an instrument, as proven at a height. */
export interface ProvenKeys {
  readonly keys: InstrumentRecord
  readonly height: Height
  /** The time of that block. */
  readonly provenAtMs: TimeMs
}

/**
 * Verifies an instrument's state files and returns the newest state, so that an older file cannot hide an event that a
 * newer one shows.
 */
export function newestState(
  light: LightClient,
  suite: CryptoSuite,
  instrument: string,
  files: readonly (string | undefined)[],
): ProvenKeys | undefined {
  const states = files
    .filter((text) => text !== undefined)
    .map((text) => {
      const { key, value, height, provenAtMs } = readDatedState(light, suite.sha256, text)
      if (key === instrumentStateKey(instrument) && value !== undefined)
        return { keys: value as InstrumentRecord, height, provenAtMs }
      throw notProven(`the file does not contain the keys of ${instrument}`)
    })
  return states.sort((a, b) => b.height - a.height)[0]
}

/**
 * Checks a batched record's signature and key against the newest of its instrument's state files.
 * @param problemOf returns why the batch cannot contain this record
 * @throws EtalonError `proof/not-proven`, and the errors of `readStateFile`
 */
export function judgeByStates(
  light: LightClient,
  suite: CryptoSuite,
  facts: Pick<BatchRecordVerdict, 'record' | 'instrument' | 'key' | 'anchored'>,
  states: readonly (string | undefined)[],
  problemOf: (signed: SignedRecord, keys: InstrumentRecord) => string | undefined,
): Pick<BatchRecordVerdict, 'cryptographic' | 'legal' | 'knownAtHeight' | 'quality' | 'typeApproval'> {
  const { record, instrument, key: number, anchored } = facts
  const state = newestState(light, suite, instrument, states)
  if (state === undefined) {
    const problem = 'the file does not contain the keys of the instrument'
    const cryptographic = { verdict: 'not-checked', problem } as const
    return { cryptographic, legal: null, knownAtHeight: null, quality: { findings: [] } }
  }
  const { keys, height: knownAtHeight, provenAtMs } = state
  const anchoredMs = anchored.timeMs
  const { serial } = keys
  const judged = judgeRecord(suite, keys, { ...record, instrument }, { number, anchoredMs }, readCorrectedRecord)
  if (isProblem(judged)) {
    const cryptographic = { verdict: 'malformed', problem: judged.problem } as const
    return { cryptographic, legal: null, knownAtHeight, quality: { findings: [] } }
  }
  const { signed, cryptographic, key } = judged
  const legal = { ...markingRejection(keys, judgeInAllZones(keys, judged, anchoredMs)), knownAtHeight }
  const latestMs = anchoredMs + light.genesis.parameters.clockDriftMsMax
  const { findings } = assess(signed, { curve: key.curve, serial, last: undefined, latestMs })
  const problem = problemOf(signed, keys)
  if (problem !== undefined) throw notProven(problem)
  return {
    cryptographic: { verdict: cryptographic, ...(signed.unchecked && { problem: signed.unchecked }) },
    legal: knownAtHeight < anchored.height ? withOldState(legal) : withinEvidence(legal, { anchoredMs, provenAtMs }),
    knownAtHeight,
    quality: { findings: withVerification(findings, keys, signed, anchoredMs) },
    ...approvalNotice(keys),
  }
}

/**
 * Downgrades a verdict that is based on a state older than the batch, because that state may miss later events such as
 * a suspension. A revocation still stands, since it is permanent.
 */
const withOldState = (legal: BatchLegalVerdict): BatchLegalVerdict =>
  legal.status === 'revoked' ? legal : { ...legal, verdict: 'undecided', undecided: 'proof-too-old' }

function parse(text: string): BatchRecordFile {
  const file = parseRecordFile<BatchRecordFile>(text)
  if (file.format !== 'etalon-batch-record-1' || !isBareRecord(file.record) || !hasProofs(file, file.instrument)) {
    throw new EtalonError('proof/not-a-proof', 'this is not a record of a batch', {
      remedy: 'Use a file written by `etalon meter extract`. `etalon verify` takes other kinds of proofs.',
    })
  }
  return demandCovered(file as BatchRecordFile, MEMBERS)
}

/** Parses a record file. Returns an empty object if it is not JSON. @throws EtalonError `proof/too-large`, `release/newer` */
export function parseRecordFile<T>(text: string): Partial<T> {
  refuseCostly(text, PROOF_JSON, 'the record of a batch')
  let file: Partial<T> = {}
  try {
    file = (parseExactJson(withoutMark(text)) ?? {}) as Partial<T>
  } catch {
    // The caller rejects the empty object.
  }
  refuseNewer(newerFormat(file, 'the record of a batch'))
  return file
}

/** Returns whether the proofs in a file have the right types. */
export const hasProofs = (
  { index, path, receipt }: Partial<Pick<BatchRecordFile, 'index' | 'path' | 'receipt'>>,
  state: unknown,
): boolean =>
  Number.isSafeInteger(index) &&
  Array.isArray(path) &&
  path.every((it) => typeof it === 'string') &&
  typeof receipt === 'string' &&
  (state === undefined || typeof state === 'string')

/** Rejects a file that has fields which its proof does not cover. @throws EtalonError `proof/not-proven` */
export function demandCovered<T extends { readonly record: BareRecord }>(file: T, members: readonly string[]): T {
  const unknown =
    Object.keys(file).find((name) => !members.includes(name)) ??
    Object.keys(file.record).find((name) => !RECORD_MEMBERS.includes(name))
  if (unknown !== undefined) throw notProven(`the member ${unknown.slice(0, 64)} is not covered by the proof`)
  return file
}

export const notProven = (problem: string): EtalonError => new EtalonError('proof/not-proven', problem)
