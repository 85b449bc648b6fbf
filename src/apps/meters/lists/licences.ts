import { defined } from '../../../base/defined.ts'
import { timeText } from '../../../base/time-text.ts'
import { DAY_MS } from '../../../base/units.ts'
import { isRevocation, isSameTerm, type LicenceTerm } from '../../../metrology/rules/pki/licences.ts'
import { BadRow, bad, type Cells } from '../readers/lists/cells.ts'
import { demandInForce, markIn } from '../readers/lists/licence-cells.ts'
import { dayIn, periodOf, validityIn } from '../readers/lists/register-cells.ts'
import { LICENCE_FIELDS } from '../readers/lists/register-columns.ts'
import { NO_FILE, type RegisterFile } from '../readers/lists/register-file.ts'
import { type Action, conflict, type OfRepairer, type Plan } from './action.ts'
import { withPrefix } from './register-ids.ts'
import type { Registry } from './registry.ts'

/** The list action for repairers' licences. Each row is one term. */

interface Term extends Pick<LicenceTerm, 'kinds' | 'untilMs'> {
  readonly sinceMs?: number
  readonly organization?: string
  readonly verifyWithinMs?: number
}

/** The end of a licence that has none, because the contract requires one. */
export const NO_END_MS = Date.UTC(9999, 11, 31)

const grantOf = (term: Term) => ({ sinceMs: -1, organization: null, verifyWithinMs: null, ...term })

/** Returns whether two terms grant something else for the same type, from the same day. */
function overrides(a: Term | LicenceTerm, b: Term): boolean {
  const overlaps = a.sinceMs === b.sinceMs && a.kinds.some((it) => b.kinds.includes(it))
  return (
    overlaps &&
    (['untilMs', 'organization', 'verifyWithinMs'] as const).some((it) => (a[it] ?? null) !== (b[it] ?? null))
  )
}

/** A type may contain a comma, so commas separate types only in a cell that has no semicolon or bar. */
function kindsIn(cells: Cells): readonly string[] {
  const text = cells.required('kind')
  const kinds = text.split(/[;|\n]/.test(text) ? /[;|\n]/ : ',').map((it) => it.trim())
  return [...new Set(kinds)].filter((it) => it !== '')
}

function verifyWithinIn(cells: Cells): number | undefined {
  const text = cells.text('verify-within')
  if (text === undefined) return undefined
  const { days = 0 } = periodOf(text) ?? {}
  if (days === 0) throw bad('verify-within', text, 'is not a number of days or weeks, such as 30d or 6w')
  return days * DAY_MS
}

/** Returns the end of a row's term. An empty cell means that it has none, but a missing column may be an oversight. */
function endIn(cells: Cells, { columns }: RegisterFile, sinceMs: number): number {
  const validity = validityIn(cells, sinceMs)
  if (validity === undefined && !columns.has('last-valid-day') && !columns.has('valid-for'))
    throw new BadRow('last-valid-day is empty; give it, or --valid-for with a period or unlimited')
  return typeof validity === 'number' ? validity : NO_END_MS
}

/** Compares a row with the recorded terms, so that an old list brings back no revoked or corrected one. */
function planTerm(term: Term & OfRepairer, terms: readonly LicenceTerm[], onRevoked: (repairer: string) => void): Plan {
  const { repairer, sinceMs = 0, untilMs } = term
  const position = terms.findLastIndex((it) => isSameTerm(grantOf(term), it))
  const later = terms.slice(position + 1)
  // A term that starts after a revocation is a new licence.
  const revocation = later.find(
    (it) => isRevocation(it) && it.sinceMs < untilMs && (position >= 0 || sinceMs < it.sinceMs),
  )
  if (position < 0) {
    if (revocation === undefined) return { send: term }
    const remedy = 'to license it again, start the term after that'
    return conflict(`${repairer} was revoked as of ${timeText(revocation.sinceMs)}, within this term; ${remedy}`)
  }
  if (later.some((it) => overrides(it, term))) return { skipped: `this term of ${repairer} has been corrected since` }
  if (revocation !== undefined) onRevoked(repairer)
  return 'already'
}

/**
 * @param issuer the authority whose prefix a mark gets if it has none
 * @param onRevoked receives each repairer whose term is recorded, but has been revoked since
 */
export function licensing(
  list: RegisterFile,
  registry: Registry,
  issuer: string,
  onRevoked: (repairer: string) => void = () => {},
): Action<Term, OfRepairer> {
  const recorded = new WeakMap<object, readonly LicenceTerm[]>()
  return {
    method: 'license',
    done: 'licensed',
    fields: LICENCE_FIELDS,
    needs: ['repairer', 'kind', 'since'],
    definesSubject: true,
    history: {
      compare: (a, b) => (a.sinceMs ?? 0) - (b.sinceMs ?? 0),
      clash: (a, b) => (overrides(a, b) ? 'another term with the same start and type' : undefined),
    },
    read(cells) {
      const repairer = withPrefix(issuer, markIn(cells, list === NO_FILE || list.mapped.has('repairer')))
      if (list !== NO_FILE) cells.required('since')
      const sinceMs = dayIn(cells, 'since')?.firstMs
      const untilMs = endIn(cells, list, sinceMs ?? Date.now())
      demandInForce(cells, untilMs, list.mapped.has('status'))
      const optional = { sinceMs, organization: cells.text('member'), verifyWithinMs: verifyWithinIn(cells) }
      const args = {
        repairer,
        kinds: kindsIn(cells),
        untilMs,
        ...defined({ ...optional, reason: cells.text('reason') }),
      }
      return { args, key: undefined }
    },
    locate: (requests) =>
      Promise.all(
        requests.map(async (request) => {
          recorded.set(request, (await registry.licence(request.args.repairer))?.terms ?? [])
          return { request, record: null }
        }),
      ),
    plan: (request) => planTerm(request.args, recorded.get(request) ?? [], onRevoked),
  }
}
