import { t } from '../verify-texts.ts'
import { Card } from './card.tsx'

/** Splits a key into groups of four digits, as meters print it. */
const grouped = (key: string): string => key.toUpperCase().replaceAll(/.{4}(?=.)/g, '$& ')

/** Shows the keys that come only from the files, and lets the user confirm each after comparing it with the meter. */
export function KeyConfirmation(properties: {
  readonly keys: readonly string[]
  readonly confirmed: readonly string[]
  readonly onChange: (confirmed: readonly string[]) => void
}) {
  const { keys, confirmed, onChange } = properties
  const set = (key: string, isConfirmed: boolean): void =>
    onChange(isConfirmed ? [...confirmed, key] : confirmed.filter((it) => it !== key))
  return (
    <Card title={t('confirmKey')} note={t('confirmKeyNote')}>
      {keys.map((key) => (
        <div key={key} class="file-key">
          <code>{grouped(key)}</code>
          <label>
            <input
              type="checkbox"
              checked={confirmed.includes(key)}
              onChange={({ currentTarget }) => set(key, currentTarget.checked)}
            />
            {t('keyIsSame')}
          </label>
        </div>
      ))}
    </Card>
  )
}
