import { isTooDeep, SHOWN_DEPTH_MAX } from '../../../src/base/json-limits.js'
import { formatDecimal, formatDuration, formatPpm, formatTime, formatValue, short } from '../format.js'
import { typesetUnit } from '../units.js'
import { Scroll } from './scroll.js'
import { PlainTable } from './table.js'

/** The unit in a field's name. It also applies to the members of a list or an object. */
const UNIT = /(?<=[a-z])(?:Ms|Ppm)(?=(?:Max|Min)?$)/
/** Names of fields that hold a time, even a small one. In other fields, only a large number of ms is a time. */
const IS_TIME = /(?:time|since|until|from|^to|due|date)(?:Ms)?$/i
/** Names of fields whose strings are exact decimals. */
const IS_DECIMAL = /^(?:value|uncertainty|coverageFactor|coverageProbability|amount|sum)$/
/** Matches a hash, key or signature that is too long to show. */
const IS_BINARY = /^[A-Za-z0-9+/]{49,}=*$/

/** Returns the name of a field in words. Its unit is shown with the value. */
const words = (name: string): string =>
  name
    .replace(UNIT, '')
    .replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
    .trim()

/** Formats a number with its unit. An integer without one may be an id, so its digits are not grouped. */
export function numberText(value: number, name: string, unit = UNIT.exec(name)?.[0]): string {
  if (unit === 'Ppm') return value % 100 === 0 ? formatPpm(value) : `${formatValue(value / 10_000)}\u00a0%`
  if (unit === 'Ms') return value > 1e12 || IS_TIME.test(name) ? formatTime(value) : formatDuration(value)
  return value > 1e12 && IS_TIME.test(name) ? formatTime(value) : formatDecimal(value)
}

interface Named {
  readonly name?: string
  /** The unit of the enclosing field. */
  readonly unit?: string | undefined
}

/** Shows any JSON value. Objects become definition lists, and arrays of objects become tables. */
export function Value({ value, name = '', unit: outer }: Named & { readonly value: unknown }) {
  const unit = UNIT.exec(name)?.[0] ?? outer
  if (value === null || value === undefined || value === '') return <span class="note">–</span>
  if (typeof value === 'number') return <>{numberText(value, name, unit)}</>
  if (typeof value === 'string') {
    if (name === 'unit') return <span title={value}>{typesetUnit(value) || 1}</span>
    if (IS_BINARY.test(value)) return <code title={value}>{short(value)}</code>
    return (
      <>{IS_DECIMAL.test(name) && /^-?\d+\.\d+$/.test(value) ? formatDecimal(value) : value}</>
    )
  }
  if (typeof value !== 'object') return <>{String(value)}</>
  if (isTooDeep(value, SHOWN_DEPTH_MAX)) return <span class="note">more than {SHOWN_DEPTH_MAX} levels</span>
  if (!Array.isArray(value)) return <Fields record={value as Record<string, unknown>} unit={unit} />
  if (value.length === 0) return <span class="note">–</span>
  if (value.every((item) => typeof item === 'object' && item !== null && !Array.isArray(item))) {
    return <Rows rows={value as Record<string, unknown>[]} label={name} />
  }
  return (
    <>
      {value.map((item, at) => (
        <span key={at}>
          {at === 0 ? '' : typeof item === 'number' ? '; ' : ', '}
          <Value value={item} name={name} unit={unit} />
        </span>
      ))}
    </>
  )
}

function Fields({ record, unit }: Named & { readonly record: Record<string, unknown> }) {
  return (
    <dl>
      {Object.entries(record).map(([name, value]) => (
        <div key={name}>
          <dt title={name}>{words(name)}</dt>
          <dd>
            <Value value={value} name={name} unit={unit} />
          </dd>
        </div>
      ))}
    </dl>
  )
}

function Rows({ rows, label }: { readonly rows: readonly Record<string, unknown>[]; readonly label: string }) {
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))]
  const columns = names.map((name) => ({
    title: words(name),
    cell: (row: Record<string, unknown>) => <Value value={row[name]} name={name} />,
  }))
  return (
    <Scroll label={label}>
      <PlainTable rows={rows} keyOf={(row) => rows.indexOf(row)} columns={columns} />
    </Scroll>
  )
}
