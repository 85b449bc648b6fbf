import { toBase64 } from '../../base/bytes.ts'
import { type CryptoSuite, verifyInclusion } from '../../base/crypto/index.ts'
import { EtalonError } from '../../base/errors.ts'
import type { LightClient } from '../../client/light-client.ts'
import { operatesSince } from '../../metrology/rules/pki/legal-life.ts'
import type { BareRecord } from '../../metrology/rules/pki/signed-record.ts'
import {
  type BatchRecordVerdict,
  batchOfReceipt,
  demandCovered,
  hasProofs,
  judgeByStates,
  notProven,
  parseRecordFile,
  siblingsOf,
} from './batch-record.ts'
import { entryProblem, type FleetEntry, fleetLeaf } from './fleet-batch.ts'

/** One record from a fleet batch, with all the proofs needed to verify it offline. */
export interface FleetRecordFile extends FleetEntry {
  readonly format: 'etalon-fleet-record-1'
  /** Position in the batch, starting at 0. */
  readonly index: number
  /** The audit path, in base64. */
  readonly path: readonly string[]
  /** Receipt file of the `anchorRecords` call. */
  readonly receipt: string
  /** The instrument's state file, read at or after the batch's block. Required to check the signature. */
  readonly state?: string
}

/** The verdicts on a record in a fleet batch. */
export interface FleetRecordVerdict extends BatchRecordVerdict {
  /** Organization that anchored the batch. */
  readonly organization: string
  /**
   * States that the record's counter was not checked. The network saw only the root, so it could not compare the
   * counter with earlier ones.
   */
  readonly counter: { readonly checked: false; readonly note: string }
}

const COUNTER = {
  checked: false,
  note: 'the ledger did not check the counter, so a replayed or missing record is not excluded',
} as const

/** The proofs for an entry in a fleet batch. */
export interface FleetProofs extends Pick<FleetRecordFile, 'index' | 'receipt'> {
  readonly path: readonly Uint8Array[]
  /** The instrument's state file, read at or after the batch's block. */
  readonly state: string
}

/**
 * Returns the contents of a proof file for one record. It does not verify anything; use `readFleetRecord` for that.
 * @example
 * const state = await client.stateFile(instrumentStateKey(entry.instrument), { minHeight: receipt.height })
 * const text = fleetRecordFile(entry, { index, path: batch.path(index), receipt: receipt.file, state })
 */
export function fleetRecordFile(entry: FleetEntry, { index, path, receipt, state }: FleetProofs): string {
  const { format, message, signature, counter, timeMs, clock } = entry.record
  const record: BareRecord = { format, message, signature, counter, timeMs, clock }
  const { instrument, key } = entry
  const proofs = { index, path: path.map(toBase64), receipt, state }
  const file: FleetRecordFile = { format: 'etalon-fleet-record-1', instrument, key, record, ...proofs }
  return `${JSON.stringify(file)}\n`
}

const MEMBERS = ['format', 'instrument', 'key', 'record', 'index', 'path', 'receipt', 'state']

/**
 * Verifies that a record belongs to an anchored fleet batch, and checks its signature and key against the instrument's
 * proven state. This does not prove that the record was anchored only once, or that no other record is missing.
 * @param otherState an additional state file for the instrument. The newer state is used.
 * @throws EtalonError `proof/not-a-proof`, `proof/not-proven`, `proof/other-network`, `release/newer`
 * @example
 * const { cryptographic, legal } = readFleetRecord(light, nobleSuite, await readFile('record.json', 'utf8'))
 * const isValid = cryptographic.verdict === 'good' && legal?.verdict === 'entitled'
 */
export function readFleetRecord(
  light: LightClient,
  suite: CryptoSuite,
  text: string,
  otherState?: string,
): FleetRecordVerdict {
  const file = parse(text)
  const { instrument, key, record, index } = file
  light.learnLinks([file.receipt, file.state, otherState])
  const { batch, root, anchored } = batchOfReceipt<AnchoredRecords>(light, file.receipt, 'pki/records-anchored')
  const { count, organization } = batch
  if (!verifyInclusion(suite.sha256, fleetLeaf(suite.sha256, file), index, count, siblingsOf(file.path), root)) {
    throw notProven('the record is not in the batch')
  }
  const facts = { record, instrument, key, index, count, anchored }
  const verdicts = judgeByStates(light, suite, facts, [file.state, otherState], ({ counterSigned }, keys) => {
    // As in `pki.anchor`, an unsigned counter is accepted only from the organization that registered or operates the
    // instrument. Otherwise, any organization could attach a counter of its choice to an old record.
    if (counterSigned || organization === keys.organization) return undefined
    if (operatesSince(keys, organization, anchored.height)) return undefined
    return `the counter is not signed, and ${organization} neither registered nor operates ${instrument}`
  })
  return { ...facts, organization, ...verdicts, counter: COUNTER }
}

interface AnchoredRecords {
  readonly root: string
  readonly count: number
  readonly organization: string
}

function parse(text: string): FleetRecordFile {
  const file = parseRecordFile<FleetRecordFile>(text)
  if (file.format !== 'etalon-fleet-record-1' || entryProblem(file) !== undefined || !hasProofs(file, file.state)) {
    throw new EtalonError('proof/not-a-proof', 'this is not a record of a fleet batch', {
      remedy: 'Use the proof file of the record as the gateway handed it out.',
    })
  }
  return demandCovered(file as FleetRecordFile, MEMBERS)
}
