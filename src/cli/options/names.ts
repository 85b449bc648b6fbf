import { isName } from '../../protocol/codec/transaction.ts'
import { ROLES, type Role } from '../../protocol/types/index.ts'
import { usage } from '../output.ts'

/** Reads roles separated by commas. Returns each once, in the order of `ROLES`. @throws EtalonError `cli/usage` */
export function readRoles(text: string): Role[] {
  const named = text.split(',').map((role) => role.trim())
  const unknown = named.filter((role) => !ROLES.some((known) => known === role))
  if (unknown.length > 0) throw usage(`there is no role ${unknown.join(', ')}`, `The roles are: ${ROLES.join(', ')}.`)
  return ROLES.filter((role) => named.includes(role))
}

export function checkName(option: string, text: string): void {
  if (isName(text)) return
  throw usage(
    `${option} ${text} is not a valid name`,
    'Use 1 to 64 of the characters a-z 0-9 . _ -, and begin with a letter or a digit.',
  )
}
