import { type CryptoSuite, nobleSuite } from '../../base/crypto/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { newerText } from '../../base/file-formats.ts'
import { PROOF_JSON } from '../../base/file-json.ts'
import { withoutMark } from '../../base/file-text.ts'
import { jsonExcess } from '../../base/json-limits.ts'
import { withoutList } from '../../base/json-parts.ts'
import { integer, list, oneOf, record, type Shape, text } from '../../base/shape.ts'
import { verifiedReceipt } from '../../client/calls/verified-receipt.ts'
import type { CoreClient } from '../../client/client.ts'
import type { LightClient } from '../../client/light-client.ts'
import {
  borderedEvents,
  type ChainEnd,
  type ChainedEvent,
  type ChainFilter,
  chainedEvent,
  type EventChain,
  eventsOfChain,
  readChainEnd,
} from '../../client/reads/event-chain.ts'
import { readStateFile, type StateFile } from '../../client/reads/state-file.ts'
import type { Height } from '../../protocol/types/index.ts'

/**
 * Listings and exports of the logbook (docs/explanation/contracts/logbook.md): chains of entries, read backwards with
 * proofs.
 */

/** Selects the log entries of a subject or a category. */
export interface LogChain {
  readonly by: 'subject' | 'category'
  readonly name: string
}

/** A range of block times, inclusive at both ends. */
export interface LogFilter {
  readonly fromMs?: number
  readonly toMs?: number
}

/** Maximum length of a subject or category name that the client accepts. The logbook's own limit is lower. */
const NAME_LENGTH_MAX = 512
const chainShape = record<LogChain>({ by: oneOf('subject', 'category'), name: text('', NAME_LENGTH_MAX) })

/**
 * Returns the event chain for a subject's or category's log entries.
 * @throws EtalonError `client/bad-arguments`
 * @example
 * const { counter } = await endOfChain(client, logChain({ by: 'subject', name: 'scale-1' }))
 */
export function logChain(chain: LogChain): EventChain {
  const wrong = chainShape(chain)
  if (wrong !== undefined) {
    const remedy = "Pass { by: 'subject', name: 'scale-1' }, or a category with by: 'category'."
    throw new EtalonError('client/bad-arguments', `the chain of log entries${wrong}`, { remedy })
  }
  const { by, name } = chain
  const [key, field] =
    by === 'subject' ? [`logbook/subjects/${name}`, 'inSubject'] : [`logbook/categories/${name}`, 'inCategory']
  return {
    key,
    links: { event: 'logbook/recorded', field: by, value: name, place: field },
    place(event, data) {
      if (event !== 'logbook/recorded' || data[by] !== name) return undefined
      const { counter, previous } = (data[field] ?? {}) as Readonly<Record<string, unknown>>
      if (typeof counter !== 'number' || (previous !== null && typeof previous !== 'string')) return undefined
      return { counter, previous }
    },
  }
}

/**
 * Iterates over the log entries in a period, newest first, each with its proven receipt.
 * @throws EtalonError `client/bad-arguments` if `chain` is not a valid subject or category selector, and the errors of
 * `client.receipt`
 * @example
 * for await (const { data, receipt } of listLog(client, { by: 'subject', name: 'scale-1' })) {
 *   console.log(receipt.timeMs, data)
 * }
 */
export async function* listLog(
  client: CoreClient,
  chain: LogChain,
  filter: ChainFilter = {},
): AsyncGenerator<ChainedEvent> {
  yield* eventsOfChain(client, logChain(chain), undefined, filter)
}

const FORMAT = 'etalon-log-export-1'
/**
 * Maximum number of entries per logbook export.
 * @limit entries. Beyond the limit: The SDK throws a `RangeError`. Export a shorter period.
 */
export const EXPORT_ENTRIES_MAX = 100_000

/**
 * A file that proves the complete list of a chain's entries within a period to anyone with the genesis document. To
 * prove completeness, it also contains the entries just before and just after the period, if they exist. If there is no
 * later entry, it contains a state proof of the end of the chain instead.
 */
interface ExportDocument {
  readonly format: typeof FORMAT
  readonly chain: LogChain
  readonly filter: LogFilter
  /** The entries' receipts, newest first, including the entries just before and after the period. */
  readonly receipts: readonly unknown[]
  /** The state file that proves the end of the chain. Absent if the export contains an entry from after the period. */
  readonly end?: StateFile
}

/**
 * Exports the log entries in a period with their proofs, as a file that {@link readLogExport} verifies.
 * @throws RangeError for more than 100,000 entries
 * @throws EtalonError in the same cases as `client.receipt`
 * @example
 * const { text, entries } = await exportLog(client, { by: 'category', name: 'calibration' }, { fromMs })
 */
export async function exportLog(
  client: CoreClient,
  chain: LogChain,
  filter: LogFilter = {},
): Promise<{ readonly text: string; readonly entries: number }> {
  const spec = logChain(chain)
  const file = await client.stateFile(spec.key)
  const { value } = readStateFile(client.light, nobleSuite.sha256, file)
  const { fromMs = 0, toMs = Number.POSITIVE_INFINITY } = filter
  const kept: ChainedEvent[] = []
  let newer: ChainedEvent | undefined
  let entries = 0
  for await (const event of borderedEvents(client, spec, readChainEnd(value), { ...filter, expected: Infinity })) {
    const { timeMs } = event.receipt
    if (timeMs > toMs) {
      newer = event
      continue
    }
    kept.push(event)
    if (timeMs < fromMs) break
    entries += 1
    if (entries > EXPORT_ENTRIES_MAX) throw new RangeError(`more than ${EXPORT_ENTRIES_MAX} entries`)
  }
  const bordered = newer === undefined ? kept : [newer, ...kept]
  const document: ExportDocument = {
    format: FORMAT,
    chain,
    filter,
    receipts: bordered.map(({ receipt }) => JSON.parse(receipt.file) as unknown),
    ...(newer === undefined ? { end: JSON.parse(file) as StateFile } : {}),
  }
  return { text: `${JSON.stringify(document, undefined, 1)}\n`, entries }
}

/** A verified export. */
export interface LogExport {
  readonly chain: LogChain
  readonly filter: LogFilter
  /** All entries in the period up to `height`, newest first. */
  readonly entries: readonly ChainedEvent[]
  /** The export does not include entries from blocks above this height. */
  readonly height: Height
}

/**
 * Verifies a log export using only the genesis document.
 * @returns the export, or the reason why it is not valid
 * @example
 * const log = readLogExport(new LightClient(genesis), nobleSuite.sha256, text)
 * if ('problem' in log) throw new Error(log.problem)
 */
export function readLogExport(
  light: LightClient,
  sha256: CryptoSuite['sha256'],
  text: string,
): LogExport | { readonly problem: string } {
  const { rest, items } = withoutList(text, 'receipts')
  const excess = jsonExcess(rest, PROOF_JSON)
  if (excess !== undefined) return { problem: `it has ${excess}` }
  const document = readDocument(rest)
  if (document === undefined)
    return { problem: newerText(rest, 'the export')?.message ?? 'this is not an export of a log' }
  const { chain, filter, end } = document
  // Each receipt is parsed by itself, because all of them together may have any number of values.
  const receipts = document.receipts.map((it) => JSON.stringify(it))
  for (const { json } of items) {
    if (receipts.push(json) > EXPORT_ENTRIES_MAX + 2) return { problem: 'this is not an export of a log' }
    const costly = jsonExcess(json, PROOF_JSON)
    if (costly !== undefined) return { problem: `receipt ${receipts.length} has ${costly}` }
  }
  light.learnLinks([...receipts, end])
  const spec = logChain(chain)
  const events: ChainedEvent[] = []
  for (const receipt of receipts) {
    const read = light.readReceipt(receiptFile(receipt))
    if ('problem' in read) return { problem: `receipt ${events.length + 1}: ${read.problem}` }
    const verified = verifiedReceipt(light.networkId, read.proven)
    const above = events.at(-1)
    const places = verified.events.map(({ name, data }) => spec.place(name, data as Readonly<Record<string, unknown>>))
    const counter = above === undefined ? places.find((it) => it !== undefined)?.counter : above.counter - 1
    const event = counter === undefined ? undefined : chainedEvent(spec, verified, counter)
    if (event === undefined || (above !== undefined && above.previous !== verified.transaction)) {
      return { problem: `receipt ${events.length + 1} is not the next entry of the chain` }
    }
    events.push(event)
  }
  const { fromMs = 0, toMs = Number.POSITIVE_INFINITY } = filter
  const newest = events[0]?.receipt
  const proven = newest !== undefined && newest.timeMs > toMs ? undefined : provenEnd(light, sha256, spec.key, end)
  const problem = borderProblem(events, filter, proven)
  if (problem !== undefined) return { problem }
  const entries = events.filter(({ receipt }) => receipt.timeMs >= fromMs && receipt.timeMs <= toMs)
  return { chain, filter, entries, height: proven?.height ?? newest?.height ?? 0 }
}

/**
 * Checks that the entries just outside the period prove that none inside it is missing. Returns the problem, if any.
 */
function borderProblem(
  events: readonly ChainedEvent[],
  { fromMs = 0, toMs = Number.POSITIVE_INFINITY }: LogFilter,
  proven: ChainEnd | undefined,
): string | undefined {
  const newest = events[0]
  if (newest === undefined || newest.receipt.timeMs <= toMs) {
    if (proven === undefined) return 'nothing proves that there is no newer entry'
    const isLast = newest === undefined ? proven.counter === 0 : proven.last === newest.receipt.transaction
    if (!isLast) return 'the newest entry is missing'
  }
  const oldest = events.at(-1)
  const begins = oldest === undefined || oldest.previous === null || oldest.receipt.timeMs < fromMs
  return begins ? undefined : 'the oldest entry is missing'
}

function provenEnd(
  light: LightClient,
  sha256: CryptoSuite['sha256'],
  key: string,
  end: StateFile | undefined,
): (ChainEnd & { readonly height: Height }) | undefined {
  if (end === undefined) return undefined
  try {
    const state = readStateFile(light, sha256, JSON.stringify(end))
    return state.key === key ? { ...readChainEnd(state.value), height: state.height } : undefined
  } catch {
    return undefined
  }
}

const optional =
  <T>(shape: Shape<T>): Shape<T | undefined> =>
  (value) =>
    value === undefined ? undefined : shape(value)
const anything: Shape<unknown> = () => undefined
const time = optional(integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }))

/**
 * Unknown fields are rejected, because no proof would cover them. `receipts` and `end` are validated when they are
 * read.
 */
const exportShape = record<Record<keyof ExportDocument, unknown>>({
  format: oneOf(FORMAT),
  chain: chainShape,
  filter: record<Record<keyof LogFilter, unknown>>({ fromMs: time, toMs: time }),
  receipts: list(anything, 0, EXPORT_ENTRIES_MAX + 2),
  end: optional(anything),
})

/** Restores the layout of a receipt's own file. Invalid JSON is left for the receipt's reader to report. */
function receiptFile(json: string): string {
  try {
    const receipt: unknown = JSON.parse(json)
    // Indenting multiplies the size of deep JSON, so only what has the size of a receipt is indented.
    return json.length > INDENTED_LENGTH_MAX ? json : `${JSON.stringify(receipt, undefined, 2)}\n`
  } catch {
    return json
  }
}

/** Longer receipts are not indented, because that could multiply their size. In characters. */
const INDENTED_LENGTH_MAX = 262_144

function readDocument(text: string): ExportDocument | undefined {
  try {
    const document: unknown = JSON.parse(withoutMark(text))
    return exportShape(document) === undefined ? (document as ExportDocument) : undefined
  } catch {
    return undefined
  }
}
