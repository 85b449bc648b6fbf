import type { Measured } from '../../apps/measuring/index.ts'
import type { ReceiptSummary } from '../../apps/verdicts/index.ts'
import { refusalText } from '../../base/time-text.ts'
import { quorumOf } from '../../consensus/index.ts'
import type { Origin } from '../../contracts/index.ts'
import type { Calibration } from '../../contracts/measuring/model.ts'
import type { QuantityText } from '../../metrology/formats/frozen/quantity.ts'
import { quantityText } from '../../metrology/formats/quantity-text.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import { card } from '../table.ts'
import { entryRows } from './entry-text.ts'
import { fieldsText, valueRows } from './value-text.ts'
import { findingRows } from './verdict-text.ts'

/** Returns a separate row for an anchored record's reading, which would otherwise be hard to spot in the result. */
function quantityRows(result: unknown): readonly (readonly [string, string])[] {
  const { quantity } = (result ?? {}) as { readonly quantity?: QuantityText | null }
  // Check the types, because another contract's result may have a `quantity` field with a different shape.
  const texts = [quantity?.value, quantity?.unit, quantity?.uncertainty ?? '']
  return quantity && texts.every((text) => typeof text === 'string') ? [['quantity', quantityText(quantity)]] : []
}

type Row = readonly [string, string]

/** Describes who supplied a measurement's raw data. */
function originRow({ signed = null }: Partial<Origin>): Row {
  if (signed === null) return ['raw data', 'supplied by the operator, not signed by an instrument']
  const gap = signed.gap === 0 ? '' : `; counters without a result before it: ${signed.gap}`
  const late = signed.fillsGap === true ? '; a late result that fills a gap' : ''
  return [
    'raw data',
    `signed by the instrument ${signed.instrument} with key ${signed.key}, counter ${signed.counter}${gap}${late}`,
  ]
}

export function deviceValuesRows(calibration?: (Pick<Calibration, 'values'> & Partial<Calibration>) | null): Row[] {
  if (calibration === undefined || calibration === null) return []
  const { values, revision, fromCounter = 0 } = calibration
  const start = fromCounter === 0 ? '' : `, from counter ${fromCounter}`
  return [['device values', `${fieldsText(values)}${revision === undefined ? '' : ` (revision ${revision}${start})`}`]]
}

/**
 * Describes who computed a measurement. An attested result was computed only by its attesters, so the finality
 * certificate does not vouch for the computation.
 */
function computedByRows({ attestation }: Pick<Measured, 'attestation'>): readonly Row[] {
  if (attestation === undefined || attestation === null) return [['computed by', 'all replicas']]
  const { attesters, independent } = attestation
  const names = attesters.map(({ replica, organization }) => `replica ${replica} of ${organization}`)
  const attestedBy: Row = ['attested by', `${names.join(', ')}; the other replicas checked only their signatures`]
  if (independent === undefined) return [attestedBy]
  return [attestedBy, ['independent voter', independent ? 'yes' : 'no, only the operator or the manufacturer signed']]
}

/**
 * Describes where a measurement came from. Each label contains a space, so an algorithm cannot fake one of these rows
 * with the name of a value.
 * @param isLocal whether this machine computed the result instead of the replicas
 */
export const provenanceRows = (
  measured: Omit<Measured, 'finding' | 'findingHash'>,
  isLocal = false,
): readonly Row[] => [
  ...deviceValuesRows(measured.calibration),
  originRow(measured),
  ...(isLocal ? [['computed by', 'this machine'] as const] : computedByRows(measured)),
]

/** An example of a message with a machine-readable quantity. */
export const READABLE_MESSAGE = String.raw`{"value":"1012.30","unit":"\\kilo\\watt\\hour"}`

/** Lists the network's findings on an anchored record, and a hint if its quantity is not machine-readable. */
export function anchoredRows({ events, result }: ReceiptSummary): readonly (readonly [string, string])[] {
  if (!events.some(({ name }) => name === 'pki/anchored')) return []
  const { quality, quantity, readings } = result as AnchoredResult
  const isReadable = quantity !== null || readings.count > 0
  return [
    ...findingRows(quality.findings),
    ...(isReadable ? [] : ([['quantity', `none: programs can read a message such as ${READABLE_MESSAGE}`]] as const)),
  ]
}

interface AnchoredResult {
  readonly quality: { readonly findings: readonly string[] }
  readonly quantity: QuantityText | null
  readonly readings: { readonly count: number }
}

/** Lists the result and the events under the contract's own field names. */
const fieldRows = ({ result, events }: ReceiptSummary): readonly Row[] => [
  ...(result === null ? [] : valueRows('result', result)),
  ...events.flatMap(({ name, data }) => [['event', name] as const, ...(data === null ? [] : valueRows('', data))]),
]

/** Formats the contents of a receipt for people. @param more rows to add at the end */
export function receiptText(
  genesis: Genesis,
  summary: ReceiptSummary,
  more: readonly (readonly [string, string])[] = [],
): string {
  const { status, code, detail, result, events, height, signedHeight, signers } = summary
  const signed = signedHeight === height ? 'the block' : `block ${signedHeight}, which follows it`
  const { n, votes } = quorumOf(summary.replicas)
  const names = new Map(genesis.organizations.map(({ id, name }) => [id, name]))
  return card(`transaction ${summary.transaction}`, [
    ['outcome', status === 'done' ? 'done' : `refused with ${code}: ${refusalText(detail)}`],
    ...quantityRows(result),
    ...(events.some(({ name, data }) => name === 'measuring/measured' && data !== null)
      ? provenanceRows(result as Measured)
      : []),
    ...(entryRows(summary) ?? fieldRows(summary)),
    ['block', `height ${height}, ${summary.time}`],
    ['network', `${summary.network}, id ${summary.networkId}`],
    ...signers.map(({ replica, organization }) => {
      const name = names.get(organization)
      return ['signed by', `replica ${replica} of ${organization}${name === undefined ? '' : `, ${name}`}`] as const
    }),
    ...summary.recoveries.map(({ view, height: base, time, reason, organizations }) => {
      const who = organizations.join(', ')
      return [
        'recovery',
        `view ${view} began above height ${base} with a statement of ${who}, ${time}: ${reason}`,
      ] as const
    }),
    ['final', `${signers.length} of ${n} replicas signed ${signed}, ${votes} needed`],
    ...more,
  ])
}
