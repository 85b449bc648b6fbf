import { setFilters, useAddress } from '../address.js'
import { t } from '../texts.js'

/** A choice that is part of the address. The empty value means all. */
export function Choice(properties: {
  readonly name: string
  readonly label: string
  readonly options: readonly (readonly [value: string, text: string])[]
}) {
  const { name, label, options } = properties
  const { filters } = useAddress()
  return (
    <label>
      {label}
      <select value={filters[name] ?? ''} onChange={({ currentTarget }) => setFilters({ [name]: currentTarget.value })}>
        <option value="">{t('all')}</option>
        {options.map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </label>
  )
}

/** A text or a day that is part of the address. */
export function TextFilter(properties: { readonly name: string; readonly label: string; readonly type?: 'date' }) {
  const { name, label, type = 'search' } = properties
  const { filters } = useAddress()
  return (
    <label>
      {label}
      <input
        type={type}
        value={filters[name] ?? ''}
        onInput={({ currentTarget }) => setFilters({ [name]: currentTarget.value })}
      />
    </label>
  )
}

/** Returns whether one of the texts contains the words of a filter. Ignores upper and lower case. */
export function contains(words: string | undefined, ...texts: readonly unknown[]): boolean {
  return texts
    .join(' ')
    .toLowerCase()
    .includes((words ?? '').trim().toLowerCase())
}
