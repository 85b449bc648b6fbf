import type { ComponentChildren } from 'preact'
import { formatNumber } from '../format.js'
import { Mark } from '../parts/mark.js'
import { t } from '../texts.js'

/** One thing that needs attention, with a link to its page. */
export interface Item {
  readonly href: string
  readonly label: string
  readonly detail: ComponentChildren
}

export interface Found {
  /** The most urgent first. */
  readonly items: readonly Item[]
  /** How many there are, if `items` has only the first. */
  readonly count?: number
  /** Qualifies the items, for example if not everything was searched. */
  readonly note?: string | undefined
}

export const ITEMS_SHOWN = 4

/** A card with the first items of one kind. */
export function Topic(properties: {
  readonly title: string
  readonly href: string
  readonly of: { readonly data?: Found; readonly error?: string }
}) {
  const { title, href, of } = properties
  const { items = [], count = items.length, note } = of.data ?? {}
  const hidden = count - ITEMS_SHOWN
  return (
    <section class="card" aria-label={title}>
      <h2>
        <a href={href}>{title}</a>
        {items.length > 0 && <Mark isWarning>{formatNumber(count)}</Mark>}
      </h2>
      {of.error !== undefined && <p class="problem">{of.error}</p>}
      {items.length === 0 && of.error === undefined && <p class="note">{t(of.data ? 'noneFound' : 'loading')}</p>}
      <ul class="lines">
        {items.slice(0, ITEMS_SHOWN).map((it) => (
          <li key={`${it.href} ${it.label}`}>
            <a href={it.href}>{it.label}</a>
            <small class="remark">{it.detail}</small>
          </li>
        ))}
      </ul>
      {(hidden > 0 || note) && (
        <p class="note">{`${hidden > 0 ? t('andMore', { count: formatNumber(hidden) }) : ''} ${note ?? ''}`}</p>
      )}
    </section>
  )
}
