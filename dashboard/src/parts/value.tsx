import { isTooDeep, SHOWN_DEPTH_MAX } from '../../../src/base/json-limits.js'
import { formatPpm, formatTime, short } from '../format.js'
import { typesetUnit } from '../units.js'
import { Scroll } from './scroll.js'
import { PlainTable } from './table.js'

/** Names of fields that hold a time in ms. */
const IS_TIME = /(Ms|since|until)$/

const IS_PPM = /Ppm$/

/** Returns the name of a field in words. Its unit is shown with the value. */
const words = (name: string): string =>
  name
    .replace(/(?<=[a-z])(Ms|Ppm)$/, '')
    .replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
    .trim()

/** Shows any JSON value. Objects become definition lists, and arrays of objects become tables. */
export function Value({ value, name = '' }: { readonly value: unknown; readonly name?: string }) {
  if (value === null || value === undefined || value === '') return <span class="note">–</span>
  if (typeof value === 'number' && IS_TIME.test(name) && value > 1e12) return <time>{formatTime(value)}</time>
  if (typeof value === 'number' && IS_PPM.test(name)) return <>{formatPpm(value)}</>
  if (typeof value === 'string' && name === 'unit') return <span title={value}>{typesetUnit(value) || 1}</span>
  if (typeof value === 'string' && value.length > 48) return <code title={value}>{short(value)}</code>
  if (typeof value !== 'object') return <>{String(value)}</>
  if (isTooDeep(value, SHOWN_DEPTH_MAX)) return <span class="note">more than {SHOWN_DEPTH_MAX} levels</span>
  if (!Array.isArray(value)) return <Fields record={value as Record<string, unknown>} />
  if (value.length === 0) return <span class="note">–</span>
  if (value.every((item) => typeof item === 'object' && item !== null && !Array.isArray(item))) {
    return <Rows rows={value as Record<string, unknown>[]} label={name} />
  }
  return (
    <>
      {value.map((item, at) => (
        <span key={at}>
          {at > 0 ? ', ' : ''}
          <Value value={item} />
        </span>
      ))}
    </>
  )
}

function Fields({ record }: { readonly record: Record<string, unknown> }) {
  return (
    <dl>
      {Object.entries(record).map(([name, value]) => (
        <div key={name}>
          <dt title={name}>{words(name)}</dt>
          <dd>
            <Value value={value} name={name} />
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
