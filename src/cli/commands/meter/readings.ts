import { anchoredFirmware, approvalText } from '../../../apps/meters/index.ts'
import { canBeWithin, isDated } from '../../../apps/records/index.ts'
import { timeText } from '../../../base/time-text.ts'
import {
  type BatchLegalVerdict,
  type JudgedRecord,
  judgedRecords,
  keyReasonText,
  type SignedTime,
  signedTimeOfReceipt,
} from '../../../entries/client.ts'
import { formatObis, parseObis } from '../../../metrology/formats/frozen/obis.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { QuantityText } from '../../../metrology/formats/frozen/quantity.ts'
import { quantityText } from '../../../metrology/formats/quantity-text.ts'
import { reading } from '../../command.ts'
import { readPeriod } from '../../options/times.ts'
import { LISTED_MAX, printResult, readInteger, say, usage } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { columns } from '../../table.ts'
import { localTimeText, signedTimeText } from '../../text/verdict-text.ts'
import { approvalOfInstrument } from './approval-warnings.ts'
import { sayFirmware } from './firmware-notices.ts'
import { INSTRUMENT } from './options.ts'

const HELP = `
A batch of the instrument is one row, because the ledger has only the root of its records. Records in fleet batches, as a
gateway anchors them, do not appear at all: the ledger does not know their instruments.

--signed-from and --signed-to leave out records without a signed time, and those whose clock was not set. They keep batches,
and each local time without a zone that lies in the period in some zone. A date is a day in UTC.

A notice reports each change of the signed firmware version between the listed records. That needs --key or --token-file,
because a replica gives the text of a record only to its own organization.`

const FLEET_NOTE =
  'records in fleet batches are not listed, because the ledger does not know their instruments; ask whoever anchored them, such as a gateway'

/** Lists the anchored records of an instrument. */
export const readings = reading('readings')
  .description(
    "list an instrument's individually anchored records and its batches, newest first, with proofs and current key status",
  )
  .argument(...INSTRUMENT)
  .option('--signed-from <time>', 'earliest signed time of measurement, such as 2026-11-25 or 2026-11-25T10:00:00Z')
  .option('--signed-to <time>', 'latest signed time of measurement; a date includes the whole day')
  .option('--from <time>', 'earliest anchoring time, which can be long after the measurement')
  .option('--to <time>', 'latest anchoring time; a date includes the whole day')
  .option('--register <obis>', 'only readings of this register, such as 1-0:1.8.0, and batches')
  .option('--limit <n>', 'maximum number of records', '20')
  .addHelpText('after', HELP)
  .action(async (instrument, options) => {
    const limit = readInteger('--limit', options.limit, 1, LISTED_MAX)
    const filter = { ...readPeriod(options), ...readRegister(options.register), expected: limit }
    const period = readPeriod({ from: options.signedFrom, to: options.signedTo }, '--signed-')
    const client = readerOf(options)
    const found = await select(judgedRecords(client, instrument, filter), period, limit)
    const { records, undated } = found
    const knownAtHeight = records[0]?.knownAtHeight ?? null
    const [firmware, typeApproval] = await Promise.all([
      anchoredFirmware(client, instrument, records),
      approvalOfInstrument(client, instrument, { minHeight: knownAtHeight ?? 0 }),
    ])
    const batches = records.filter(isBatch)
    const coverage = {
      single: records.length - batches.length,
      batches: batches.length,
      recordsInBatches: batches.reduce((sum, { data }) => sum + Number(data.count), 0),
      undatedLeftOut: undated,
      limitReached: records.length === limit,
      firmwareNotCompared: firmware.notCompared,
      fleetBatches: { listed: false, note: FLEET_NOTE },
    }
    printResult(
      options.json,
      {
        instrument,
        typeApproval,
        knownAtHeight,
        records: records.map(documentOf),
        firmwareChanges: firmware.changes,
        coverage,
      },
      records.length === 0 ? 'no individually anchored records' : columns([HEAD, ...records.map(rowOf)]),
    )
    const rest = coverage.limitReached ? 'older ones may exist (--limit)' : 'the replica left none out'
    say(`individually anchored records: ${coverage.single}, proven; ${rest}`)
    if (batches.length > 0) {
      const count = `${batches.length}, with ${coverage.recordsInBatches} records`
      say(`batches: ${count} that are not listed; \`etalon meter extract\` proves one of them`)
    }
    if (undated > 0) say(`records left out because they have no signed time or the clock was not set: ${undated}`)
    say(FLEET_NOTE)
    sayFirmware(firmware)
    if (typeApproval !== undefined) say(`type approval ${approvalText(typeApproval)}`)
    for (const [verdict, title] of Object.entries(TITLES)) {
      const count = records.filter(({ legal }) => legal?.verdict === verdict).length
      if (count > 0) say(`${count} ${title}, as of height ${knownAtHeight}`)
    }
  })

const TITLES = {
  'not-entitled': 'NOT VALID: the key was not entitled to sign',
  undecided: 'NOT DECIDED: the key may not have been entitled to sign',
}

const isBatch = ({ data }: JudgedRecord): boolean => data.count !== undefined

/**
 * Returns up to `limit` records that may have been measured in a period, and the number of records that were skipped
 * because they have no date. Batches are always included.
 */
async function select(all: AsyncIterable<JudgedRecord>, period: ReturnType<typeof readPeriod>, limit: number) {
  const hasPeriod = Object.keys(period).length > 0
  const records: JudgedRecord[] = []
  let undated = 0
  // Signed times can be in any order, so a record from before the period does not end the search.
  for await (const record of all) {
    const time = signedTimeOfReceipt(record.receipt)
    if (!hasPeriod || isBatch(record) || (isDated(time) && canBeWithin(time, period))) records.push(record)
    else if (!isDated(time)) undated += 1
    if (records.length >= limit) break
  }
  return { records, undated }
}

function documentOf(record: JudgedRecord) {
  const { data, receipt, legal } = record
  return {
    time: timeText(receipt.timeMs),
    height: receipt.height,
    transaction: receipt.transaction,
    quantity: quantityOf(receipt.result),
    ...data,
    legal,
    ...timeFields(signedTimeOfReceipt(receipt)),
    reason: reasonOf(record),
  }
}

/**
 * Returns the JSON fields for a signed time. A local time gets a separate field, so that no program mistakes it for
 * UTC.
 */
const timeFields = (time: SignedTime | null) => ({
  signedTime: time === null || time.isLocal ? null : timeText(time.timeMs),
  signedLocalTime: time?.isLocal === true ? localTimeText(time.timeMs) : null,
  clock: time?.clock ?? null,
})

function reasonOf(record: JudgedRecord): string {
  const { legal } = record
  if (legal === null) return 'each record of a batch has a verdict of its own'
  return isBatch(record) ? 'the key was already revoked when the batch was anchored' : keyReasonText(legal)
}

const HEAD = ['anchored', 'measured', 'record', 'key', 'transaction']

function rowOf(record: JudgedRecord): readonly string[] {
  const { data, receipt, legal } = record
  return [
    timeText(receipt.timeMs),
    isBatch(record) ? 'not on the ledger' : signedTimeText(signedTimeOfReceipt(receipt)),
    contentText(data, quantityOf(receipt.result)),
    keyText(legal),
    receipt.transaction,
    legal === null || legal.verdict === 'entitled' ? '' : reasonOf(record),
  ]
}

/**
 * Formats a key verdict. For a batch, the verdict is `null`, because its records are judged individually. The exception
 * is a batch that was anchored after its key had been revoked.
 */
function keyText(legal: BatchLegalVerdict | null): string {
  if (legal === null) return 'see check-record'
  if (legal.undecided === 'dated-after-proof') return 'NOT DECIDED: dated in the future'
  if (legal.verdict === 'undecided') return 'NOT DECIDED: zone not signed'
  return legal.verdict === 'entitled' ? 'key entitled' : `NOT VALID: key ${legal.status}`
}

function readRegister(text: string | undefined): { readonly register?: string } {
  if (text === undefined) return {}
  const code = parseObis(text)
  if (isProblem(code)) throw usage(`invalid --register "${text}": ${code.problem}`, 'Write it like 1-0:1.8.0.')
  return { register: formatObis(code) }
}

const quantityOf = (result: unknown): QuantityText | null =>
  (result as { readonly quantity?: QuantityText | null } | null)?.quantity ?? null

function contentText(data: Readonly<Record<string, unknown>>, quantity: QuantityText | null): string {
  if (data.count !== undefined)
    return `batch of ${data.count} records, counters ${data.firstCounter} to ${data.lastCounter}`
  const text = quantity === null ? `format ${data.format}` : quantityText(quantity)
  return `counter ${data.counter}: ${text}`
}
