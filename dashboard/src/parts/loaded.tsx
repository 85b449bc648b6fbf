import type { ComponentChildren } from 'preact'
import type { Loading } from '../loads.ts'
import { t } from '../texts.ts'

/** Renders its children once the data has loaded. If a later load fails, they stay, under the error. */
export function Loaded<T>(properties: { readonly of: Loading<T>; readonly children: (data: T) => ComponentChildren }) {
  const { data, error } = properties.of
  return (
    <>
      <LoadError of={properties.of} />
      {data !== undefined ? properties.children(data) : error === undefined && <p class="note">{t('loading')}</p>}
    </>
  )
}

export const LoadError = ({ of: { data, error } }: { readonly of: Loading<unknown> }) =>
  error === undefined ? null : (
    <p class="problem" role="alert">
      {data === undefined ? error : t('notRefreshed', { error })}
    </p>
  )
