import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs'
import { homedir, tmpdir, userInfo } from 'node:os'
import { join, sep } from 'node:path'

/** Sets and reads access control lists with `icacls`, because Node ignores modes on Windows. */

/** Runs a system program by its full path, so that one with the same name in the current folder cannot run instead. */
function run(program: string, ...args: readonly string[]): string {
  const path = join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', `${program}.exe`)
  return spawnSync(path, args, { encoding: 'latin1', windowsHide: true }).stdout ?? ''
}

let knownUser: string | undefined

/**
 * Returns the current user for `icacls`. Prefers the security identifier, because the user's name may also be the name
 * of the computer or a domain.
 */
function currentUser(): string {
  if (knownUser !== undefined) return knownUser
  const [identifier] = /S-1(-\d+)+/.exec(run('whoami', '/user', '/fo', 'csv', '/nh')) ?? []
  knownUser = identifier === undefined ? userInfo().username : `*${identifier}`
  return knownUser
}

/**
 * Replaces inherited permissions with full access for the current user only. If the drive does not support access
 * control lists, `isSharedOnWindows` detects that later.
 */
export function restrictOnWindows(path: string): void {
  const inherited = statSync(path).isDirectory() ? '(OI)(CI)' : ''
  run('icacls', path, '/inheritance:r', '/grant:r', `${currentUser()}:${inherited}F`)
}

/**
 * Groups that include other people: Everyone; anonymous, authenticated, interactive and network users; and the users
 * and guests of the computer and its domain.
 */
const BROAD_GROUP = /^(WD|AN|AU|IU|NU|BU|BG|DU|DG|S-1-5-21-[\d-]+-51[34])$/

/**
 * Returns whether an access control list in SDDL (security descriptor definition language) grants access to a group
 * that `BROAD_GROUP` matches.
 */
export function grantsToStrangers(list: string): boolean {
  const grants = [...list.matchAll(/\(A;[^()]*;([^;()]+)\)/g)]
  return list.includes('NO_ACCESS_CONTROL') || grants.some(([, group = '']) => BROAD_GROUP.test(group))
}

/** Reads a file's access control list through `icacls /save`, because the names that `icacls` prints are localized. */
function listOf(path: string): string | undefined {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-acl-'))
  try {
    const saved = join(folder, 'list')
    run('icacls', path, '/save', saved)
    return existsSync(saved) ? /^D:.*/m.exec(readFileSync(saved, 'utf16le'))?.[0] : undefined
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/**
 * Returns whether a broad group of users, such as Everyone, can access a file. Grants to individual users are not
 * detected. If the file's access control list cannot be read, the file counts as private only inside the user's
 * profile, which Windows protects.
 */
export function isSharedOnWindows(path: string): boolean {
  const list = listOf(path)
  if (list !== undefined) return grantsToStrangers(list)
  return !realpathSync.native(path).startsWith(realpathSync.native(homedir()) + sep)
}

export const windowsRemedy = (path: string): string =>
  `run \`icacls "${path}" /reset\` and \`icacls "${path}" /inheritance:r /grant:r "${currentUser()}:F"\`, or keep it in ${homedir()}`
