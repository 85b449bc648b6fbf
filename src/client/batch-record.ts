import { fromBase64, fromHex, fromUtf8 } from '../base/bytes.js'
import { EtalonError } from '../base/errors.js'
import { parseExactJson } from '../base/exact-json.js'
import { withoutMark } from '../base/file-text.js'
import { newerFormat, refuseNewer } from '../base/formats.js'
import type { CryptoSuite } from '../crypto/index.js'
import { isBareRecord, readAnyRecord } from '../domain/pki/any-record.js'
import { type BatchLegalVerdict, judgeInAllZones } from '../domain/pki/batch-verdict.js'
import { assess, type RecordFinding } from '../domain/pki/findings/findings.js'
import type { InstrumentRecord } from '../domain/pki/key-status.js'
import { judgeRecord } from '../domain/pki/record-verdict.js'
import type { BareRecord, CryptographicVerdict } from '../domain/pki/signed-record.js'
import { isProblem } from '../formats/problem.js'
import type { Height, TimeMs } from '../types/index.js'
import type { LightClient } from './light-client.js'
import { instrumentStateKey, isInBatch } from './pki.js'
import { readStateFile } from './state-file.js'

/** One record of an anchored batch, with all proofs that an offline check needs. */
export interface BatchRecordFile {
  readonly format: 'etalon-batch-record-1'
  readonly record: BareRecord
  /** Position in the batch, starting at 0. */
  readonly index: number
  /** Base64. */
  readonly path: readonly string[]
  /** Receipt file of the batch. */
  readonly receipt: string
  /**
   * State file of the instrument, read at or after the block of the batch. Without it, the signature of the record cannot
   * be checked.
   */
  readonly instrument?: string
}

/** The verdicts on a record of a batch. */
export interface BatchRecordVerdict {
  readonly record: BareRecord
  readonly instrument: string
  /** Number of the key whose batch it is. */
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
  /** `null` if the file does not contain the state of the instrument. */
  readonly legal: BatchLegalVerdict | null
  /** Height at which the state of the instrument was read. The file contains no later events. */
  readonly knownAtHeight: Height | null
  readonly quality: { readonly findings: readonly RecordFinding[] }
}

/**
 * Sums the verdicts up. `valid`: the signature is good, and the key was entitled to make it. `undecided`: the signature is
 * good, but the proofs do not show whether the key was entitled.
 */
export function outcomeOf(it: BatchRecordVerdict): 'valid' | 'invalid' | 'undecided' | 'not-checked' {
  const { cryptographic, legal } = it
  if (cryptographic.verdict === 'not-checked') return 'not-checked'
  if (cryptographic.verdict !== 'good' || legal?.verdict === 'not-entitled') return 'invalid'
  return legal?.verdict === 'entitled' ? 'valid' : 'undecided'
}

const MEMBERS = ['format', 'record', 'index', 'path', 'receipt', 'instrument']
/** Members that the leaf of a batch covers. */
const RECORD_MEMBERS = ['format', 'message', 'signature', 'counter', 'timeMs', 'clock']

/**
 * Verifies that a record belongs to an anchored batch, and judges its own signature by the proven keys of the
 * instrument.
 * @param otherState a further state file of the instrument. The newest one counts.
 * @throws EtalonError `proof/not-a-proof`, `proof/not-proven`, `proof/other-network`
 * @example
 * const verdict = readBatchRecord(light, nativeSuite, await readFile('record.json', 'utf8'))
 * if (verdict.cryptographic.verdict !== 'good') console.error('the signature of the record is not valid')
 */
export function readBatchRecord(
  light: LightClient,
  suite: CryptoSuite,
  text: string,
  otherState?: string,
): BatchRecordVerdict {
  const { record, index, path, receipt, instrument: ownState } = parse(text)
  const read = light.readReceipt(receipt)
  if ('problem' in read) throw notProven(read.problem)
  const { receipt: outcome, sealed } = read.proven
  const event = outcome.events.find(({ name }) => name === 'pki/batch-anchored')
  if (event === undefined) throw notProven('the receipt does not belong to a batch')
  const batch = JSON.parse(fromUtf8(event.data) ?? '') as AnchoredBatch
  const { count, instrument, key } = batch
  const siblings = path.map((sibling) => fromBase64(sibling) ?? new Uint8Array())
  const tree = { root: fromHex(batch.root, 32) ?? new Uint8Array(), count }
  if (!isInBatch(suite.sha256, tree, record, index, siblings)) throw notProven('the record is not in the batch')
  const { height, timeMs } = sealed.header
  const facts = { record, instrument, key, index, count, anchored: { height, timeMs } }
  const state = newestState(light, suite, instrument, [ownState, otherState])
  if (state === undefined) {
    return {
      ...facts,
      cryptographic: { verdict: 'not-checked', problem: 'the file does not contain the keys of the instrument' },
      legal: null,
      knownAtHeight: null,
      quality: { findings: [] },
    }
  }
  return { ...facts, ...judge(light, suite, { ...batch, height, timeMs }, record, state) }
}

interface AnchoredBatch {
  readonly instrument: string
  readonly key: number
  readonly root: string
  readonly count: number
  readonly firstCounter: number
  readonly lastCounter: number
}

/** The keys of an instrument, as proven at a height. */
interface ProvenKeys {
  readonly keys: InstrumentRecord
  readonly height: Height
}

/** Verifies state files of an instrument and returns the newest one, so nobody can hide an event with an older one. */
function newestState(
  light: LightClient,
  suite: CryptoSuite,
  instrument: string,
  files: readonly (string | undefined)[],
): ProvenKeys | undefined {
  const states = files
    .filter((text) => text !== undefined)
    .map((text) => {
      const { key, value, height } = readStateFile(light, suite.sha256, text)
      if (key === instrumentStateKey(instrument) && value !== undefined)
        return { keys: value as InstrumentRecord, height }
      throw notProven(`the file does not contain the keys of ${instrument}`)
    })
  return states.sort((a, b) => b.height - a.height)[0]
}

function judge(
  light: LightClient,
  suite: CryptoSuite,
  batch: AnchoredBatch & { readonly height: Height; readonly timeMs: TimeMs },
  record: BareRecord,
  { keys, height: knownAtHeight }: ProvenKeys,
): Pick<BatchRecordVerdict, 'cryptographic' | 'legal' | 'knownAtHeight' | 'quality'> {
  const { instrument, key: number, timeMs: anchoredMs, firstCounter, lastCounter } = batch
  const { serial } = keys
  const judged = judgeRecord(suite, keys, { ...record, instrument }, { number, anchoredMs }, readAnyRecord)
  if (isProblem(judged)) {
    const cryptographic = { verdict: 'malformed', problem: judged.problem } as const
    return { cryptographic, legal: null, knownAtHeight, quality: { findings: [] } }
  }
  const { signed, cryptographic, key } = judged
  const legal = { ...judgeInAllZones(keys, judged, anchoredMs), knownAtHeight }
  const latestMs = anchoredMs + light.genesis.parameters.clockDriftMsMax
  const { findings } = assess(signed, { curve: key.curve, serial, last: undefined, latestMs })
  const { counter } = signed
  if (counter === undefined || counter < firstCounter || counter > lastCounter) {
    throw notProven(`the counter of the record is not within ${firstCounter} to ${lastCounter}`)
  }
  return {
    cryptographic: { verdict: cryptographic, ...(signed.unchecked && { problem: signed.unchecked }) },
    legal: knownAtHeight < batch.height ? withOldState(legal) : legal,
    knownAtHeight,
    quality: { findings },
  }
}

/**
 * A state from before the batch says nothing about events until the batch was anchored, such as a suspension. Only a
 * revocation is permanent.
 */
const withOldState = (legal: BatchLegalVerdict): BatchLegalVerdict =>
  legal.status === 'revoked' ? legal : { ...legal, verdict: 'undecided', undecided: 'proof-too-old' }

function parse(text: string): BatchRecordFile {
  let file: Partial<BatchRecordFile> = {}
  try {
    file = (parseExactJson(withoutMark(text)) ?? {}) as Partial<BatchRecordFile>
  } catch {
    // The file is not JSON, and is rejected below.
  }
  refuseNewer(newerFormat(file, 'the record of a batch'))
  const { format, record, index, path, receipt, instrument } = file
  const isRead =
    format === 'etalon-batch-record-1' &&
    isBareRecord(record) &&
    Number.isSafeInteger(index) &&
    Array.isArray(path) &&
    path.every((it) => typeof it === 'string') &&
    typeof receipt === 'string' &&
    (instrument === undefined || typeof instrument === 'string')
  if (!isRead) {
    throw new EtalonError('proof/not-a-proof', 'this is not a record of a batch', {
      remedy: 'Use a file written by `etalon meter extract`.',
    })
  }
  const unknown =
    Object.keys(file).find((name) => !MEMBERS.includes(name)) ??
    Object.keys(record).find((name) => !RECORD_MEMBERS.includes(name))
  if (unknown !== undefined) throw notProven(`the member ${unknown.slice(0, 64)} is not covered by the proof`)
  return file as BatchRecordFile
}

const notProven = (problem: string): EtalonError => new EtalonError('proof/not-proven', problem)
