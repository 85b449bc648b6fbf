import { defined } from '../../../base/defined.ts'
import { DAY_MS } from '../../../base/units.ts'
import { isSameTerm, type LicenceTerm } from '../../../metrology/rules/pki/licences.ts'
import { BadRow, bad, type Cells } from '../readers/lists/cells.ts'
import { dayIn, periodOf, referenceIn, validityIn } from '../readers/lists/register-cells.ts'
import { LICENCE_FIELDS, NO_FILE, type RegisterFile } from '../readers/lists/register-columns.ts'
import type { Action, OfRepairer } from './action.ts'
import { withPrefix } from './register-ids.ts'
import type { Registry } from './registry.ts'

/** The list action for repairers' licences. Each row is one term. */

interface Term extends Pick<LicenceTerm, 'kinds' | 'untilMs'> {
  readonly sinceMs?: number
  readonly organization?: string
  readonly verifyWithinMs?: number
}

const grantOf = (term: Term) => ({ sinceMs: -1, organization: null, verifyWithinMs: null, ...term })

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

/** @param issuer the authority whose prefix a mark gets if it has none */
export function licensing(list: RegisterFile, registry: Registry, issuer: string): Action<Term, OfRepairer> {
  const recorded = new WeakSet<object>()
  return {
    method: 'license',
    done: 'licensed',
    fields: LICENCE_FIELDS,
    needs: ['repairer', 'kind', 'since'],
    history: {
      compare: (a, b) => (a.sinceMs ?? 0) - (b.sinceMs ?? 0),
      clash(a, b) {
        const overlaps = a.sinceMs === b.sinceMs && a.kinds.some((it) => b.kinds.includes(it))
        const differs = (['untilMs', 'organization', 'verifyWithinMs'] as const).some((it) => a[it] !== b[it])
        return overlaps && differs ? 'another term with the same start and type' : undefined
      },
    },
    read(cells) {
      const mark = referenceIn(cells, 'repairer', list === NO_FILE || list.mapped.has('repairer'))
      const repairer = withPrefix(issuer, mark ?? cells.required('repairer'))
      if (list !== NO_FILE) cells.required('since')
      const sinceMs = dayIn(cells, 'since')?.firstMs
      const untilMs = validityIn(cells, sinceMs ?? Date.now())
      if (untilMs === 'unlimited') throw new BadRow('a licence needs an end')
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
          const { terms = [] } = (await registry.licence(request.args.repairer)) ?? {}
          // This includes revoked and corrected terms, so that running a list again does not bring them back.
          if (terms.some((it) => isSameTerm(grantOf(request.args), it))) recorded.add(request)
          return { request, record: null }
        }),
      ),
    plan: (request) => (recorded.has(request) ? 'already' : { send: request.args }),
  }
}
