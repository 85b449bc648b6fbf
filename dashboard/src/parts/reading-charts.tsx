import type { JudgedRecord } from '../../../src/apps/records/index.ts'
import { isDated, signedTimeOfReceipt } from '../../../src/apps/records/index.ts'
import type { QuantityText } from '../../../src/metrology/formats/frozen/quantity.ts'
import { onChosenClock } from '../format.ts'
import { formatQuantity } from '../quantity.ts'
import { t } from '../texts.ts'
import { typesetUnit } from '../units.ts'
import { Chart } from './chart.tsx'

interface Point {
  readonly timeMs: number
  readonly quantity: Quantity
  readonly isDoubtful: boolean
}

/** One chart for each register, unit and kind of time, because their values cannot be compared. */
export function ReadingCharts({ records }: { readonly records: readonly JudgedRecord[] }) {
  const series = new Map<string, Point[]>()
  for (const record of records.toReversed()) {
    const quantity = quantityOf(record)
    if (quantity === undefined) continue
    const [axis, timeMs] = placeOf(record)
    const name = `${quantity.obis ?? t('value')} (${typesetUnit(quantity.unit) || 1}), ${t(axis)}`
    const points = series.get(name) ?? []
    points.push({ timeMs, quantity, isDoubtful: record.legal?.verdict !== 'entitled' })
    series.set(name, points)
  }
  if (series.size === 0) return null
  for (const points of series.values()) points.sort((a, b) => a.timeMs - b.timeMs)
  const hasDoubtful = [...series.values()].flat().some(({ isDoubtful }) => isDoubtful)
  return (
    <>
      {Array.from(series, ([name, points]) => (
        <figure key={name} class="readings">
          <figcaption>{name}</figcaption>
          <Chart
            kind="readings"
            label={t('chartOf', {
              series: name,
              count: points.length,
              first: readingText(points[0]?.quantity),
              last: readingText(points.at(-1)?.quantity),
            })}
            timesMs={points.map(({ timeMs }) => timeMs)}
            values={points.map(({ quantity }) => Number(quantity.value))}
            doubtful={points.map(({ isDoubtful }) => isDoubtful)}
          />
        </figure>
      ))}
      <p class="note">
        {t('chartNote')} {hasDoubtful ? t('chartDoubtful') : null}
      </p>
    </>
  )
}

/** Charts cannot show times after the year 9999, but a record may state one. */
const LAST_MS = Date.UTC(9999, 0)

/** Returns which kind of time a record is plotted by, and that time. */
function placeOf({ receipt }: JudgedRecord) {
  const time = signedTimeOfReceipt(receipt)
  if (!isDated(time) || time.timeMs > LAST_MS) return ['byAnchoring', receipt.timeMs] as const
  return time.isLocal
    ? (['byLocalTime', onChosenClock(time.timeMs)] as const)
    : (['bySignedTime', time.timeMs] as const)
}

type Quantity = QuantityText & { readonly obis?: string | null }

interface Anchored {
  readonly quantity?: Quantity | null
  readonly readings?: { readonly last: { readonly [field in 'value' | 'unit' | 'obis']: string | null } | null }
}

/** Returns the quantity of a record, or else its last reading. A batch has neither. */
export function quantityOf({ receipt }: Pick<JudgedRecord, 'receipt'>): Quantity | undefined {
  const { quantity, readings } = (receipt.result ?? {}) as Anchored
  const { value = null, unit = null, obis = null } = readings?.last ?? {}
  return quantity ?? (value === null || unit === null ? undefined : { value, unit, obis })
}

export const readingText = (quantity: QuantityText | undefined): string =>
  quantity === undefined ? '–' : formatQuantity(quantity)
