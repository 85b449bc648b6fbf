import type { ComponentChildren } from 'preact'
import { t } from '../texts.js'

/** Renders its children once the data has loaded. Until then, it shows a loading note or the error. */
export function Loaded<T>(properties: {
  readonly of: { readonly data?: T; readonly error?: string }
  readonly children: (data: T) => ComponentChildren
}) {
  const { data, error } = properties.of
  if (error !== undefined) {
    return (
      <p class="problem" role="alert">
        {error}
      </p>
    )
  }
  return data === undefined ? <p class="note">{t('loading')}</p> : properties.children(data)
}
