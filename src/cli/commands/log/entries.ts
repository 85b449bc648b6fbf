import { verifyLogExport } from '../../../apps/evidence/index.ts'
import { defined } from '../../../base/defined.ts'
import { timeText } from '../../../base/time-text.ts'
import {
  type ChainedEvent,
  exportLog,
  type LogChain,
  type LogExport,
  type LogFilter,
  listLog,
} from '../../../entries/client.ts'
import type { QuantityText } from '../../../metrology/formats/frozen/quantity.ts'
import { quantityText } from '../../../metrology/formats/quantity-text.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { hashOfFile, readTextFile } from '../../../platform/whole-file.ts'
import { lightOf } from '../../check.ts'
import { checking, collect, type OptionsOf, reading, submitting } from '../../command.ts'
import { readArguments } from '../../options/arguments.ts'
import { checkPersonalData, PUBLISH_PERSONAL_DATA } from '../../options/personal-data.ts'
import { readPeriod } from '../../options/times.ts'
import { LISTED_MAX, printResult, readInteger, say, usage } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { columns } from '../../table.ts'

export const append = submitting('append')
  .description('append an entry to the log')
  .argument('<category>', 'category of the entry')
  .argument('<subject>', 'subject of the entry, such as an instrument')
  .argument('[payload]', 'text of the entry; it is stored in the transaction')
  .option('--file <file>', 'file whose SHA-256 is recorded instead of a text')
  .option('--quantities <json>', 'D-SI quantities as a JSON list; @FILE reads a file')
  .option('--reference <text>', 'external reference; may be repeated', collect)
  .option(
    '--unlisted',
    'do not index the entry by subject and category; it uses no state, and can be found only by transaction id',
  )
  .option(...PUBLISH_PERSONAL_DATA)
  .action(async (category, subject, payload, options) => {
    const { file, quantities, reference, unlisted } = options
    if (file !== undefined && payload !== undefined)
      throw usage('a payload cannot be used with --file', 'Use one of them.')
    if (unlisted === true && quantities !== undefined) {
      throw usage('unlisted entries cannot have quantities', 'Omit --unlisted.')
    }
    const payloadHash = file === undefined ? undefined : hashOfFile(file)
    const list = quantities === undefined ? undefined : readQuantities(quantities)
    const args = defined({ category, subject, payload, payloadHash, quantities: list, references: reference })
    const method = unlisted === true ? 'append' : 'record'
    checkPersonalData({ contract: 'logbook', method, args }, options)
    await submitCall('logbook', method, args, options)
  })

/** Parses a JSON list, by wrapping it in the object that `readArguments` expects. */
function readQuantities(text: string): unknown {
  const json = text.startsWith('@') ? readTextFile(text.slice(1)) : text
  return readArguments(`{"list":${json}}`).list
}

/** A command that reads the entries of a subject or a category. */
const chained = (name: string) =>
  reading(name)
    .option('--subject <subject>', 'entries of this subject')
    .option('--category <category>', 'entries of this category')
    .option('--from <time>', 'earliest time, such as 2026-11-25 or 2026-11-25T10:00:00Z')
    .option('--to <time>', 'latest time; a date includes the whole day')

type ChainOptions = OptionsOf<ReturnType<typeof chained>>

function chainOf({ subject, category }: ChainOptions): LogChain {
  if (subject !== undefined && category === undefined) return { by: 'subject', name: subject }
  if (category !== undefined && subject === undefined) return { by: 'category', name: category }
  throw usage('no entries selected', 'Use --subject or --category.')
}

export const list = chained('list')
  .description('list all entries of a subject or a category, newest first, with proofs')
  .option('--limit <n>', 'maximum number of entries', '20')
  .action(async (options) => {
    const chain = chainOf(options)
    const limit = readInteger('--limit', options.limit, 1, LISTED_MAX)
    const entries: ChainedEvent[] = []
    for await (const entry of listLog(readerOf(options), chain, { ...readPeriod(options), expected: limit })) {
      entries.push(entry)
      if (entries.length >= limit) break
    }
    printEntries(options.json, chain, entries)
    const isCut = entries.length === limit
    say(`${entries.length} entries, proven${isCut ? '; older ones may exist (--limit)' : ' and complete'}`)
    if (entries.length === 0) say('unlisted entries can only be found by transaction id')
  })

function printEntries(
  json: boolean | undefined,
  chain: LogChain,
  entries: readonly ChainedEvent[],
  more: object = {},
): void {
  const documents = entries.map(({ counter, data, receipt }) => ({
    counter,
    time: new Date(receipt.timeMs).toISOString(),
    height: receipt.height,
    transaction: receipt.transaction,
    ...data,
  }))
  const rows = entries.map(({ counter, data, receipt }) => [
    String(counter),
    new Date(receipt.timeMs).toISOString(),
    `${data.organization}/${data.member}`,
    String(chain.by === 'subject' ? data.category : data.subject),
    contentText(data),
  ])
  printResult(json, { chain, entries: documents, ...more }, rows.length === 0 ? 'no entries' : columns(rows))
}

function contentText({ payloadHash, quantities }: ChainedEvent['data']): string {
  const texts = (quantities as readonly ({ name: string } & QuantityText)[]).map(
    (it) => `${it.name} ${quantityText(it)}`,
  )
  const hash = payloadHash === null ? [] : [`sha256 ${String(payloadHash).slice(0, 16)}…`]
  return [...texts, ...hash].join(', ')
}

export const exportEntries = chained('export')
  .description('export all entries of a subject or a category with their proofs to a file')
  .requiredOption('--out <file>', 'output file')
  .action(async (options) => {
    refuseExisting(options.out)
    const { text, entries } = await exportLog(readerOf(options), chainOf(options), readPeriod(options))
    writeNewFile(options.out, text)
    printResult(options.json, { file: options.out, entries }, `${entries} entries written to ${options.out}`)
    say('anyone can verify it with `etalon log verify-export`')
  })

export const verifyExport = checking('verify-export')
  .description('verify offline that an export is authentic and complete')
  .argument('<file>', 'export')
  .action((path, options) => {
    const light = lightOf(options)
    printLogExport(options.json, verifyLogExport(light, readTextFile(path)))
  })

/** Prints a verified log export. @param more extra fields for the JSON result */
export function printLogExport(json: boolean | undefined, log: LogExport, more: object = {}): void {
  const { chain, filter, entries, height } = log
  printEntries(json, chain, entries, { period: periodOf(filter), height, ...more })
  say(`valid: all ${entries.length} entries of the ${chain.by} ${chain.name} ${periodText(filter)}`)
  say(`complete up to height ${height}; later entries are not in this file`)
}

const periodOf = ({ fromMs, toMs }: LogFilter) => ({
  from: fromMs === undefined ? null : timeText(fromMs),
  to: toMs === undefined ? null : timeText(toMs),
})

function periodText(filter: LogFilter): string {
  const { from, to } = periodOf(filter)
  if (from === null && to === null) return 'since the beginning'
  return [from === null ? '' : `from ${from}`, to === null ? '' : `until ${to}`].filter((part) => part !== '').join(' ')
}
