import type { ComponentChildren } from 'preact'
import { formatNumber } from '../format.ts'
import type { Loading } from '../loads.ts'
import { LoadError } from '../parts/loaded.tsx'
import { Mark } from '../parts/mark.tsx'
import { t } from '../texts.ts'

/** One thing that needs attention, with a link to its page. */
export interface Item {
  readonly href: string
  readonly label: string
  readonly detail: ComponentChildren
}

export interface Found<T extends Item = Item> {
  /** The most urgent first. */
  readonly items: readonly T[]
  /** How many there are, if `items` has only the first. */
  readonly count?: number
  /** Whether the search stopped at a limit, so that there may be more. */
  readonly isPartial?: boolean
  /** Qualifies the items, for example by saying what was searched. */
  readonly note?: string | undefined
}

export const ITEMS_SHOWN = 4

export const countText = ({ items, count = items.length, isPartial }: Found): string =>
  isPartial ? t('atLeast', { count }) : formatNumber(count)

/** Returns a part of loaded data. */
export const partOf = <T,>({ data, ...rest }: Loading<T>, part: (data: T) => Found): Loading<Found> =>
  data === undefined ? rest : { ...rest, data: part(data) }

/** A card with the number of items of one kind and the first of them. `href` leads to the list of all. */
export function Topic(properties: { readonly title: string; readonly href: string; readonly of: Loading<Found> }) {
  const { title, href, of } = properties
  const { items = [], count = items.length, isPartial = false, note } = of.data ?? {}
  return (
    <section class="card" aria-label={title}>
      <h2>
        <a href={href}>{title}</a>
        {of.data && count > 0 && <Mark isWarning>{countText(of.data)}</Mark>}
      </h2>
      <LoadError of={of} />
      {of.data === undefined && of.error === undefined && <p class="note">{t('loading')}</p>}
      {of.data && count === 0 && <p class="note">{t(isPartial ? 'noneSoFar' : 'noneFound')}</p>}
      <ul class="lines">
        {items.slice(0, ITEMS_SHOWN).map((it) => (
          <li key={`${it.href} ${it.label}`}>
            <a href={it.href}>{it.label}</a>
            <small class="remark">{it.detail}</small>
          </li>
        ))}
      </ul>
      {note && (count > 0 || isPartial) && <p class="note">{note}</p>}
      {(count > ITEMS_SHOWN || isPartial) && (
        <p>
          <a href={href}>{isPartial ? t('searchRest') : t('showAll', { count })}</a>
        </p>
      )}
    </section>
  )
}
