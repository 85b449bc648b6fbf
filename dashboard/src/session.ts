import { type MemberKey, readMemberKey } from '../../src/client/keys.ts'
import { BASE, currentSession, joinSession, restart, SECRET } from './sign-out.ts'

export { BASE }

/** What a reader signs in with: a bearer token, or the text of a member's key file. */
export type Secret = { readonly token: string } | { readonly keyFile: string }

export type Reader = { readonly token: string } | { readonly identity: MemberKey }

/** Returns `undefined` if the secret is neither a token nor a key. */
export function readerOf(secret: Secret): Reader | undefined {
  if ('token' in secret) return /^[\w.~+/-]+=*$/.test(secret.token) ? secret : undefined
  const identity = readMemberKey(secret.keyFile)
  return identity && { identity }
}

/** What a tab remembers: its secret, or why the replica stopped accepting it. */
interface Remembered {
  readonly secret?: Secret
  readonly session?: string
  readonly refusal?: string
}

/** A secret counts only during the session in which it was entered. */
function recall(): { readonly reader?: Reader | undefined; readonly refusal?: string | undefined } {
  try {
    const { secret, session, refusal } = JSON.parse(sessionStorage.getItem(SECRET) ?? '{}') as Remembered
    if (secret !== undefined && session === currentSession()) return { reader: readerOf(secret) }
    sessionStorage.removeItem(SECRET)
    return { refusal }
  } catch {
    return {}
  }
}

const recalled = recall()

/** The reader who has signed in, in this tab only. */
export const READER = recalled.reader
/** Why the replica has just ended this tab's sign-in, in English. */
export const REFUSAL = recalled.refusal

function restartWith(remembered: Remembered): void {
  sessionStorage.setItem(SECRET, JSON.stringify(remembered))
  restart()
}

/** Stores the secret until the tab closes or the user signs out, and reloads the page. */
export const signIn = (secret: Secret): void => restartWith({ secret, session: joinSession() })

/** Forgets a secret that the replica no longer accepts. Other tabs may have another one. */
export const dropSecret = (refusal: string): void => restartWith({ refusal })
