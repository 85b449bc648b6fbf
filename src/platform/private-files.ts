import { closeSync, fsyncSync, mkdirSync, openSync, rmSync, type Stats, statSync, writeFileSync } from 'node:fs'
import { IS_WINDOWS } from './system.ts'
import { isSharedOnWindows, restrictOnWindows, windowsRemedy } from './windows-acl.ts'

/** Protects secrets from a machine's other users, using the file mode or, on Windows, an access control list. */

/** The mode of a file that only its owner can read. */
export const OWNER_ONLY = 0o600
/** The mode of a file that holds no secrets, records or personal data, so that the umask decides who can read it. */
export const PUBLIC = 0o666

/**
 * Writes a new file and syncs it. With `OWNER_ONLY`, the file is made private before anything is written. It is removed
 * on failure.
 */
export function writeNewSynced(path: string, content: string | Uint8Array, mode = OWNER_ONLY): void {
  const file = openSync(path, 'wx', mode)
  try {
    if (IS_WINDOWS && mode === OWNER_ONLY) restrictOnWindows(path)
    writeFileSync(file, content)
    fsyncSync(file)
  } catch (error) {
    rmSync(path, { force: true })
    throw error
  } finally {
    closeSync(file)
  }
}

/**
 * Creates a folder that only its owner can access, along with any missing parent folders. An existing folder keeps its
 * permissions.
 */
export function createPrivateFolder(path: string): void {
  const first = mkdirSync(path, { recursive: true, mode: 0o700 })
  if (IS_WINDOWS && first !== undefined) restrictOnWindows(path)
}

/** Returns the command that makes a file private, or `undefined` if it already is. */
export function remedyIfShared(path: string): string | undefined {
  const stats = statSync(path)
  if (IS_WINDOWS) return isSharedOnWindows(path) ? windowsRemedy(path) : undefined
  if (isPrivate(stats, { uid: process.geteuid?.(), groups: process.getgroups?.() ?? [] })) return undefined
  const mounted = '; a mounted file may instead have mode 0440 and a group of this process'
  return `chmod 600 ${path}${stats.uid === 0 ? mounted : ''}`
}

/** Returns whether this process's user owns a file. Always true on Windows, where Node does not report the owner. */
export const isOwnFile = (path: string): boolean => IS_WINDOWS || statSync(path).uid === process.getuid?.()

/**
 * Returns whether a secret file is inaccessible to other users. Kubernetes and systemd pass a secret to a service as a
 * root-owned file that one of the service's groups can read. That is accepted, because only root can set it up, so it
 * cannot be a user's oversight.
 * @param user the process's effective user id and all its group ids
 */
export function isPrivate(
  { mode, uid, gid }: Pick<Stats, 'mode' | 'uid' | 'gid'>,
  user: { readonly uid: number | undefined; readonly groups: readonly number[] },
): boolean {
  if ((mode & 0o077) === 0) return true
  const isReadOnly = user.uid !== 0 || (mode & 0o200) === 0
  // Accept the root group too. A file has that group if an access control list grants the user access instead, as with
  // systemd credentials.
  return (mode & 0o077) === 0o040 && uid === 0 && isReadOnly && (gid === 0 || user.groups.includes(gid))
}
