import { decoded } from '../address.ts'
import { store, stored } from '../stored.ts'
import { t } from '../texts.ts'

interface Bookmark {
  readonly name: string
  /** The URL fragment, including the `#`, which holds the page and its filters. */
  readonly address: string
}

const STORED = 'etalon-bookmarks'
const BOOKMARKS_MAX = 50

/** Returns the stored bookmarks. They are validated, because another release may have written them. */
function bookmarks(): readonly Bookmark[] {
  try {
    const known = JSON.parse(stored(STORED) ?? '[]') as readonly Partial<Bookmark>[]
    return known.filter((it): it is Bookmark => typeof it.name === 'string' && /^#\//.test(it.address ?? ''))
  } catch {
    return []
  }
}

/** Opens the chosen bookmark, or saves or removes the current page's bookmark. */
function choose(choice: string): void {
  if (choice.startsWith('#/')) {
    location.hash = choice
    return
  }
  const address = location.hash || '#/home'
  const others = bookmarks().filter((it) => it.address !== address)
  const name = choice === 'save' ? prompt(t('bookmarkName'), decoded(address.slice(2)))?.trim() : undefined
  if (choice === 'save' && !name) return
  const kept = name === undefined ? others : [...others, { name, address }]
  store(STORED, JSON.stringify(kept.slice(-BOOKMARKS_MAX)))
}

/** A menu of named bookmarks, each for a page with its filters. They are stored in the browser. */
export function Bookmarks() {
  const known = bookmarks()
  return (
    <select
      aria-label={t('bookmarks')}
      value=""
      onChange={({ currentTarget }) => {
        const choice = currentTarget.value
        currentTarget.value = ''
        choose(choice)
      }}
    >
      <option value="">{t('bookmarks')}</option>
      {known.map(({ name, address }) => (
        <option key={address} value={address}>
          {name}
        </option>
      ))}
      <option value="save">{t('saveBookmark')}</option>
      {known.length === 0 ? null : <option value="remove">{t('removeBookmark')}</option>}
    </select>
  )
}
