import { isTooDeep, SHOWN_DEPTH_MAX } from '../../../src/base/json-limits.ts'
import { fieldWords, isBinary, numberText, stringText, unitOf } from '../field-values.ts'
import { short } from '../format.ts'
import { namesOrganization, nameWithId } from '../names.ts'
import { t } from '../texts.ts'
import { typesetUnit } from '../units.ts'
import { Scroll } from './scroll.tsx'
import { PlainTable } from './table.tsx'

interface Named {
  readonly name?: string
  /** The unit of the enclosing field. */
  readonly unit?: string | undefined
}

/** Shows any JSON value. Objects become definition lists, and arrays of objects become tables. */
export function Value({ value, name = '', unit: outer }: Named & { readonly value: unknown }) {
  const unit = unitOf(name) ?? outer
  if (value === null || value === undefined || value === '') return <span class="note">–</span>
  if (typeof value === 'number') return <>{numberText(value, name, unit)}</>
  if (typeof value === 'string') {
    if (name === 'unit') return <span title={value}>{typesetUnit(value) || 1}</span>
    if (namesOrganization(name)) return <>{nameWithId(value)}</>
    if (isBinary(value)) return <code title={value}>{short(value)}</code>
    return <>{stringText(value, name)}</>
  }
  if (typeof value !== 'object') return <>{String(value)}</>
  if (isTooDeep(value, SHOWN_DEPTH_MAX)) return <span class="note">{t('tooDeep', { count: SHOWN_DEPTH_MAX })}</span>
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
          <dt title={name}>{fieldWords(name)}</dt>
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
    title: fieldWords(name),
    cell: (row: Record<string, unknown>) => <Value value={row[name]} name={name} />,
  }))
  return (
    <Scroll label={label}>
      <PlainTable rows={rows} keyOf={(row) => rows.indexOf(row)} columns={columns} />
    </Scroll>
  )
}
