import { authorityOf } from '../../../../metrology/rules/pki/register.ts'
import { isBlank, plainTitle, quoted, readDateInAnyOrder } from '../../../tables/index.ts'
import { BadRow, bad, type Cells } from './cells.ts'
import { flagOf, referenceIn } from './register-cells.ts'

/** Reads repairers' marks, and the statuses in a list of licences. The functions that take `Cells` throw `BadRow`. */

/**
 * Returns a mark as the ledger has it: `BY 123` becomes `BY-123`. Anything with spaces that has no digit, or has a long
 * word, may be a name or an address, and is returned as it is.
 */
export function markOf(text: string): string {
  const mark = text.slice(authorityOf(text) === undefined ? 0 : text.indexOf('::'))
  return /\d/.test(mark) && !/\p{L}{5}/u.test(mark) ? text.replace(/ ?([/-]) ?/g, '$1').replaceAll(' ', '-') : text
}

/** @param isVouched as for `referenceIn` */
export const markIn = (cells: Cells, isVouched: boolean): string =>
  referenceIn(cells, 'repairer', isVouched, markOf) ?? cells.required('repairer')

const BARRED =
  /\b(?:revoked|revocation|suspended|suspension|inactive|invalid|cancell?ed|withdrawn|terminated|surrendered|denied|void|deactivated|disabled|deleted|widerruf(?:en)?|entzogen|ausgesetzt|suspendiert|gesperrt|ruhend|inaktiv|ungue?ltig|aufgehoben|zurue?ckgenommen|geloe?scht|(?:revogad|suspens|inativ|cancelad|cassad|descredenciad|desativad|invalid|baixad)[oa]|revogacao|suspensao)\b/
const ENDED = /^(?:expired|lapsed|abgelaufen|erloschen|(?:vencid|expirad)[oa])$/
const ACTIVE =
  /^(?:a|active|valid|current|licen[cs]ed|issued|approved|granted|registered|renewed|ok|in force|(?:in )?good standing|aktiv|gue?ltig|erteilt|befugt|zugelassen|(?:ativ|valid|autorizad|credenciad)[oa]|vigente|em vigor|regular)$/

/** Returns whether a column that no field reads bars a licence, such as `Standing: Revoked` or `Revoked on: 2025-03-01`. */
function bars([title, cell]: readonly [string, string]): boolean {
  if (cell === '' || isBlank(cell)) return false
  const [name, words] = [plainTitle(title).replace(/^is |\?$/g, ''), plainTitle(cell)]
  if (ACTIVE.test(name) && name.length > 1 && flagOf(cell) === false) return true
  if (BARRED.test(name) && (flagOf(cell) === true || readDateInAnyOrder(cell) !== undefined)) return true
  // Elsewhere the word may be part of a name or a remark.
  return /status|situacao/.test(name) ? BARRED.test(words) : BARRED.exec(words)?.[0] === words
}

const REVOKE = 'if the licence is on the ledger, end it with `etalon meter license MARK --revoke`'

/**
 * Refuses a row whose status says that the licence is not in force.
 * @param untilMs the end of its term
 * @param isMapped whether `--column` names or ignores the status, so that no other column can hold it
 */
export function demandInForce(cells: Cells, untilMs: number, isMapped: boolean): void {
  const [title, cell = ''] = (isMapped ? undefined : cells.unread().find(bars)) ?? []
  if (title !== undefined) throw new BadRow(`${quoted(title)} is ${quoted(cell)}, so the row grants nothing; ${REVOKE}`)
  const text = cells.text('status')
  if (text === undefined) return
  const words = plainTitle(text)
  if (BARRED.test(words) || flagOf(text) === false) throw bad('status', text, `grants no licence; ${REVOKE}`)
  if (ENDED.test(words)) {
    if (untilMs > Date.now()) throw bad('status', text, 'contradicts the term, which has not ended; give its last day')
  } else if (!ACTIVE.test(words) && flagOf(text) !== true)
    throw bad('status', text, 'does not say that the licence is in force; write active, or use --column status=')
}
