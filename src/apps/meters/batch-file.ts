import { fromUtf8 } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { textLines } from '../../base/file-text.ts'
import type { LightClient } from '../../client/index.ts'
import { CONTAINER_LENGTH_MAX } from '../../metrology/formats/containers/found.ts'
import { messageExcess } from '../../metrology/formats/containers/message-limits.ts'
import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import { isBareRecord } from '../../metrology/rules/pki/any-record.ts'
import { defaultKey, type InstrumentRecord } from '../../metrology/rules/pki/key-status.ts'
import { judgeRecord } from '../../metrology/rules/pki/record-verdict.ts'
import type { BareRecord } from '../../metrology/rules/pki/signed-record.ts'
import type { BatchStatement } from '../../metrology/rules/pki/statements.ts'
import { readTextFile } from '../../platform/whole-file.ts'
import type { ProvenReceipt } from '../../protocol/codec/proven-receipt.ts'
import { readCorrectedRecord } from '../records/index.ts'

/**
 * Maximum number of lines in a file with the records of a batch. The largest batch may have an empty line after each.
 * @limit lines. Beyond the limit: `records/invalid`
 */
const LINES_MAX = 2_097_153

/** Reads a file with one JSON record per line, as `meter sign` prints them. @throws EtalonError `records/invalid` */
export function readRecords(path: string): readonly BareRecord[] {
  const records: BareRecord[] = []
  const remedy = 'Write one JSON object per line, as printed by `etalon meter sign`.'
  let number = 0
  for (const line of textLines(readTextFile(path))) {
    number += 1
    if (number > LINES_MAX)
      throw new EtalonError('records/invalid', `${path} has more than ${LINES_MAX} lines`, { remedy })
    if (line.trim() === '') continue
    const record = parseRecord(line)
    if (record === undefined)
      throw new EtalonError('records/invalid', `line ${number} of ${path} is not a record`, { remedy })
    records.push(record)
  }
  return records
}

function parseRecord(line: string): BareRecord | undefined {
  if (line.length > CONTAINER_LENGTH_MAX || messageExcess(line) !== undefined) return undefined
  try {
    const record = parseExactJson(line)
    return isBareRecord(record) ? record : undefined
  } catch {
    return undefined
  }
}

/**
 * Verifies the signatures of a batch's records, because the contract sees only the batch's root.
 * @throws EtalonError `records/invalid`, `records/bad-signature`
 */
export function demandSigned(
  instrument: InstrumentRecord,
  records: readonly BareRecord[],
  number = defaultKey(instrument),
): void {
  records.forEach((record, index) => {
    const input = { ...record, instrument: instrument.instrument }
    const judged = judgeRecord(nativeSuite, instrument, input, { number }, readCorrectedRecord)
    const what = `record ${index + 1}`
    if (isProblem(judged)) throw new EtalonError('records/invalid', `${what}: ${judged.problem}`)
    if (judged.cryptographic === 'good') return
    const message = `${what}: the signature by key ${number} of ${instrument.instrument} is ${judged.cryptographic}`
    throw new EtalonError('records/bad-signature', message)
  })
}

/** Verifies a receipt. @throws EtalonError `receipt/not-proven` */
export function provenReceipt(light: LightClient, receipt: string): ProvenReceipt {
  const read = light.readReceipt(receipt)
  if ('problem' in read) throw new EtalonError('receipt/not-proven', read.problem)
  return read.proven
}

/** Checks that a file holds the batch that a receipt anchored. @throws EtalonError `proof/not-proven` */
export function demandAnchored(path: string, own: BatchStatement, { receipt }: ProvenReceipt): void {
  const event = receipt.events.find(({ name }) => name === 'pki/batch-anchored')
  const problem =
    event === undefined
      ? 'the receipt does not belong to a batch'
      : differenceOf(own, JSON.parse(fromUtf8(event.data) ?? '') as BatchStatement)
  if (problem === undefined) return
  const remedy = 'Use the file that was anchored, unchanged, with the receipt and the instrument of that batch.'
  throw new EtalonError('proof/not-proven', `${path} is not the anchored batch: ${problem}`, { remedy })
}

function differenceOf(own: BatchStatement, anchored: BatchStatement): string | undefined {
  if (own.instrument !== anchored.instrument)
    return `the receipt belongs to a batch of ${anchored.instrument}, not of ${own.instrument}`
  if (own.count !== anchored.count) return `it has ${own.count} records, but ${anchored.count} were anchored`
  return own.root === anchored.root ? undefined : 'at least one of its records differs from the anchored ones'
}
