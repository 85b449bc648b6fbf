import { useEffect, useState } from 'preact/hooks'

/** The address of a page is `#/name/argument?filter=value`, so that a link shows the same selection to anyone. */
export interface Address {
  readonly page: string
  readonly argument: string
  readonly filters: Filters
}

export type Filters = Readonly<Record<string, string>>

/** Decodes a part of an address. One that was typed or cut off, such as `100%`, stays as it is. */
export function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

function parse(hash: string): Address {
  const mark = hash.indexOf('?')
  const path = mark < 0 ? hash : hash.slice(0, mark)
  const [, page = '', ...rest] = path.split('/')
  const filters = mark < 0 ? {} : Object.fromEntries(new URLSearchParams(hash.slice(mark + 1)))
  return { page, argument: decoded(rest.join('/')), filters }
}

export function useAddress(): Address {
  const [hash, setHash] = useState(location.hash)
  useEffect(() => {
    const update = () => setHash(location.hash)
    addEventListener('hashchange', update)
    // An effect runs after the paint, and the address may have changed since the render.
    update()
    return () => removeEventListener('hashchange', update)
  }, [])
  return parse(hash)
}

/** Returns the address of a page with filters. Empty ones are removed. */
export function withFilters(path: string, filters: Filters): string {
  const kept = Object.entries(filters).filter(([, value]) => value !== '')
  return kept.length === 0 ? path : `${path}?${new URLSearchParams(kept)}`
}

/** Returns the current page's address with the given filters changed. */
export function filtered(changes: Filters): string {
  const { filters } = parse(location.hash)
  const [path = ''] = location.hash.split('?')
  return withFilters(path, { ...filters, ...changes })
}

/** Changes filters without adding an entry to the browser history. */
export function setFilters(changes: Filters): void {
  history.replaceState(null, '', filtered(changes) || '#/')
  dispatchEvent(new HashChangeEvent('hashchange'))
}

/** Returns the address of the page that verifies a state entry. */
export const stateAddress = (key: string): string => `#/state/${encodeURIComponent(key)}`
