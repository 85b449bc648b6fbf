import { type MemberKey, readMemberKey } from '../../src/client/keys.js'

/**
 * Address of the replica without a final slash. It includes the prefix under which a proxy serves the page. Empty
 * outside a browser.
 */
export const BASE = typeof location === 'undefined' ? '' : new URL('.', location.href).href.slice(0, -1)

/** What a reader signs in with: a bearer token, or the text of a member's key file. */
export type Secret = { readonly token: string } | { readonly keyFile: string }

export type Reader = { readonly token: string } | { readonly identity: MemberKey }

/** Several replicas may share one origin, and a token is meant for one of them. */
const STORED = `etalon-reader ${BASE}`

/** Returns `undefined` if the secret is neither a token nor a key. */
export function readerOf(secret: Secret): Reader | undefined {
  if ('token' in secret) return /^[\w.~+/-]+=*$/.test(secret.token) ? secret : undefined
  const identity = readMemberKey(secret.keyFile)
  return identity && { identity }
}

function storedReader(): Reader | undefined {
  try {
    const text = sessionStorage.getItem(STORED)
    return text === null ? undefined : readerOf(JSON.parse(text) as Secret)
  } catch {
    return undefined
  }
}

/** The reader who has signed in, in this tab only. */
export const READER = storedReader()

/** Stores the secret until the tab closes, and reloads the page. */
export function signIn(secret: Secret): void {
  sessionStorage.setItem(STORED, JSON.stringify(secret))
  location.reload()
}

/** Forgets the secret. Loading the page again also discards all data and ends the event stream. */
export function signOut(): void {
  sessionStorage.removeItem(STORED)
  location.reload()
}
