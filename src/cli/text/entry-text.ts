import type { ReceiptSummary } from '../../apps/verdicts/index.ts'
import { valueRows } from './value-text.ts'

type Row = readonly [string, string]

/** An entry's position among those with the same subject or category. */
interface Position {
  readonly counter: number
  readonly previous: string | null
}

/**
 * The fields of the `logbook.record` result, merged with those of its event. The event's fields are optional, because
 * commands that submit an entry do not print them.
 */
interface Entry {
  readonly payloadHash: string | null
  readonly inSubject?: Position
  readonly inCategory?: Position
  readonly subject?: string
  readonly category?: string
  readonly organization?: string
  readonly member?: string
  readonly quantities?: readonly object[]
  readonly references?: readonly string[]
}

const EVENT = 'logbook/recorded'

const positionText = ({ counter, previous }: Position, of: string): string =>
  `number ${counter} ${of}${previous === null ? '' : `, after ${previous}`}`

/**
 * Describes the logbook entry that a transaction recorded. Returns `undefined` unless the transaction's only event is a
 * logbook entry.
 */
export function entryRows({ events, result }: ReceiptSummary): readonly Row[] | undefined {
  const [event, ...others] = events
  if (event?.name !== EVENT || others.length > 0) return undefined
  const entry = { ...(result as object), ...(event.data as object | null) } as Entry
  // Check the entry's shape, because a network may run a custom contract that emits an event with the same name.
  if (!entry.inSubject || !entry.inCategory) return undefined
  const { organization, member, quantities = [], references = [] } = entry
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['event', EVENT],
    ['subject', entry.subject],
    ['category', entry.category],
    ['author', organization === undefined ? undefined : `${member} of ${organization}`],
    ['entry', positionText(entry.inSubject, 'about this subject')],
    ['', positionText(entry.inCategory, 'in this category')],
    ['payload', entry.payloadHash === null ? undefined : `SHA-256 ${entry.payloadHash}`],
    ...quantities.flatMap((quantity) => valueRows('quantity', quantity)),
    ...references.map((reference) => ['reference', reference] as const),
  ]
  return rows.filter((row): row is Row => row[1] !== undefined)
}
