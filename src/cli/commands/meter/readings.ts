import { type JudgedRecord, judgedRecords, type LegalVerdict } from '../../../client/index.js'
import { formatObis, parseObis } from '../../../formats/obis.js'
import { isProblem } from '../../../formats/problem.js'
import type { QuantityText } from '../../../formats/quantity.js'
import { quantityText } from '../../../formats/quantity-text.js'
import { reading } from '../../command.js'
import { printResult, readInteger, say, usage } from '../../output.js'
import { readerOf } from '../../submit-call.js'
import { columns } from '../../table.js'
import { readPeriod } from '../../times.js'
import { INSTRUMENT } from './options.js'

/** Largest value of `--limit`. */
const LIMIT_MAX = 100_000

/** Lists the anchored records of an instrument. */
export const readings = reading('readings')
  .description(
    'list the anchored records of an instrument, newest first, with proofs and the current verdict on their keys',
  )
  .argument(...INSTRUMENT)
  .option('--from <time>', 'earliest time of their blocks, such as 2026-11-25 or 2026-11-25T10:00:00Z')
  .option('--to <time>', 'latest time; a date includes the whole day')
  .option('--register <obis>', 'only readings of this register, such as 1-0:1.8.0, and batches')
  .option('--limit <n>', 'maximum number of records', '20')
  .action(async (instrument, options) => {
    const limit = readInteger('--limit', options.limit, 1, LIMIT_MAX)
    const filter = { ...readPeriod(options), ...readRegister(options.register) }
    const records: JudgedRecord[] = []
    for await (const record of judgedRecords(readerOf(options).client, instrument, filter)) {
      records.push(record)
      if (records.length >= limit) break
    }
    const knownAtHeight = records[0]?.knownAtHeight ?? null
    const documents = records.map(({ data, receipt, legal }) => ({
      time: new Date(receipt.timeMs).toISOString(),
      height: receipt.height,
      transaction: receipt.transaction,
      quantity: quantityOf(receipt.result),
      ...data,
      legal,
    }))
    const rows = documents.map(({ time, transaction, quantity, legal, ...data }) => [
      time,
      contentText(data, quantity),
      keyText(legal),
      transaction,
    ])
    printResult(
      options.json,
      { instrument, knownAtHeight, records: documents },
      rows.length === 0 ? 'no records' : columns(rows),
    )
    const isCut = records.length === limit
    say(`${records.length} records, proven${isCut ? '; older ones may exist (--limit)' : ' and complete'}`)
    const invalid = records.filter(({ legal }) => legal?.verdict === 'not-entitled').length
    if (invalid > 0)
      say(`${invalid} NOT VALID: the key was not entitled to sign, as is known at height ${knownAtHeight}`)
  })

/** Batches have no common verdict. */
function keyText(legal: LegalVerdict | null): string {
  if (legal === null) return 'see check-record'
  if (legal.verdict === 'undecided') return 'NOT DECIDED: zone not signed'
  return legal.verdict === 'entitled' ? 'key entitled' : `NOT VALID: key ${legal.status}`
}

function readRegister(text: string | undefined): { readonly register?: string } {
  if (text === undefined) return {}
  const code = parseObis(text)
  if (isProblem(code)) throw usage(`--register cannot be ${text}: ${code.problem}`, 'Write it like 1-0:1.8.0.')
  return { register: formatObis(code) }
}

const quantityOf = (result: unknown): QuantityText | null =>
  (result as { readonly quantity?: QuantityText | null } | null)?.quantity ?? null

function contentText(data: Readonly<Record<string, unknown>>, quantity: QuantityText | null): string {
  if (data.count !== undefined) return `${data.count} records, counters ${data.firstCounter} to ${data.lastCounter}`
  const text = quantity === null ? `format ${data.format}` : quantityText(quantity)
  return `counter ${data.counter}: ${text}`
}
