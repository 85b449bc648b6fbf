/**
 * Ends all of a replica's pages together. Their tabs share an id in `localStorage`, which signing out removes. Unlike a
 * message, that also reaches a page in the back/forward cache, and a closed tab that is opened again.
 */

import { stored } from './stored.ts'

/**
 * Address of the replica without a final slash. It includes the prefix under which a proxy serves the page. Empty
 * outside a browser.
 */
export const BASE = globalThis.location?.protocol.startsWith('http')
  ? new URL('.', location.href).href.slice(0, -1)
  : ''

/** Several replicas may share one origin, and a token is meant for one of them. */
const SESSION = `etalon-session ${BASE}`
/** The key in `sessionStorage` under which a tab keeps its token or key. */
export const SECRET = `etalon-reader ${BASE}`

/** Returns the id that the signed-in tabs share, or `null` if nobody is signed in. */
export const currentSession = (): string | null => stored(SESSION)

/** Returns the current session's id, or starts a session. */
export function joinSession(): string {
  const id = currentSession() ?? crypto.getRandomValues(new Uint32Array(2)).join('-')
  localStorage.setItem(SESSION, id)
  return id
}

/** Loads the page again, which discards its data and ends its requests. It is empty while the replica answers. */
export function restart(): void {
  document.body.replaceChildren()
  location.reload()
}

export function signOut(): void {
  localStorage.removeItem(SESSION)
  sessionStorage.removeItem(SECRET)
  restart()
}

/** Restarts this page once the user has signed out on any other. */
export function followSignOut(): void {
  let known = currentSession()
  const check = (): void => {
    const current = currentSession()
    if (known !== null && current === null) sessionStorage.removeItem(SECRET)
    if (known !== null && current !== known) restart()
    known = current
  }
  addEventListener('storage', check)
  // The browser may paint a page from its cache before `pageshow`.
  addEventListener('pagehide', () => {
    if (known !== null) document.documentElement.style.opacity = '0'
  })
  addEventListener('pageshow', () => {
    check()
    document.documentElement.style.opacity = ''
  })
}
