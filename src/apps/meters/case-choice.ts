import { EtalonError } from '../../base/errors.ts'
import {
  type CaseSelector,
  casesMeant,
  mayClose,
  openCases,
  type SuspensionCase,
} from '../../metrology/rules/pki/cases.ts'
import type { HistoryEntry } from '../../metrology/rules/pki/key-status.ts'
import { liftedBy, openSuspensions } from '../../metrology/rules/pki/suspensions.ts'
import type { Refusal, Submitter } from './lists/action.ts'

/** Works out which case a `resume` means, with any version of `pki`. */

export type CaseId = Pick<SuspensionCase, 'name' | 'by'>

export const isCase = (a: CaseId, b: CaseId): boolean => a.name === b.name && a.by === b.by
export const casesText = (cases: readonly CaseId[]): string =>
  cases.map(({ name, by }) => `"${name}" by ${by}`).join(', ')

const matches = (it: CaseId, { name = it.name, by = it.by }: CaseSelector): boolean => isCase(it, { name, by })

/** A case that has ended, with the entry that ended it. */
export interface ClosedCase extends CaseId {
  readonly closing: HistoryEntry
}

/** Returns the closed cases of a key, or of the whole instrument if `key` is `null`, in the order of their closing. */
export function closedCases(history: readonly HistoryEntry[], key: number | null): readonly ClosedCase[] {
  return history.flatMap((closing, position) => {
    if (closing.key !== key || !['resumed', 'lifted', 'case-closed'].includes(closing.event)) return []
    const after = openCases(history.slice(0, position + 1), key)
    return openCases(history.slice(0, position), key)
      .filter((it) => !after.some((other) => isCase(it, other)))
      .map(({ name, by }) => ({ name, by, closing }))
  })
}

/** What a `resume` is asked to do to one instrument. */
export interface Resumption {
  readonly history: readonly HistoryEntry[]
  readonly key: number | null
  readonly reason: string
}

/** Maximum number of cases that an error lists. */
const LISTED_MAX = 20

/** Collects the cases that a command may mean on each of its instruments, in order to find the one that it does mean. */
export class CaseChoice {
  readonly #selector: CaseSelector
  readonly #submitter: Submitter
  readonly #candidates = new Map<string, CaseId & { open: number; closed: number }>()
  #hasMore = false

  constructor(selector: CaseSelector, submitter: Submitter) {
    this.#selector = selector
    this.#submitter = submitter
  }

  /**
   * The case that the submitter closed last is a candidate too, unless the command is clearly a new one. Otherwise a
   * repeated command would go on to another case.
   */
  add({ history, key, reason }: Resumption): void {
    const { organization, roles } = this.#submitter
    const isNmi = roles.includes('nmi')
    const meant = casesMeant(openCases(history, key), this.#selector, organization, isNmi)
    const open = meant.filter((it) => mayClose(it, organization, isNmi))
    const last = closedCases(history, key).findLast(
      (it) => it.closing.by === organization && matches(it, this.#selector),
    )
    const wasLeftOpen = ({ entries }: SuspensionCase): boolean =>
      last !== undefined && entries.some((it) => history.indexOf(it) < history.indexOf(last.closing))
    const isSameReason = last?.closing.reason === reason
    if (!(isSameReason && open.every(wasLeftOpen))) for (const it of open) this.#count(it, 'open')
    if (last !== undefined && (isSameReason || open.length === 0 || open.some(wasLeftOpen))) this.#count(last, 'closed')
  }

  #count({ name, by }: CaseId, state: 'open' | 'closed'): void {
    const id = JSON.stringify([name, by])
    const counted = this.#candidates.get(id) ?? { name, by, open: 0, closed: 0 }
    counted[state] += 1
    // One's own case of the wanted name is always kept, because it decides the choice.
    if (this.#candidates.size < LISTED_MAX || this.#candidates.has(id) || this.#isOwn(counted))
      this.#candidates.set(id, counted)
    else this.#hasMore = true
  }

  #isOwn = (it: CaseId): boolean => it.name === this.#selector.name && it.by === this.#submitter.organization

  /**
   * Returns the case to close, or `undefined` if there is none.
   * @throws EtalonError `pki/ambiguous-case`
   */
  chosen(): CaseId | undefined {
    const { name, by } = this.#selector
    if (name !== undefined && by !== undefined) return { name, by }
    const all = [...this.#candidates.values()]
    const own = all.find(this.#isOwn)
    if (own !== undefined || all.length <= 1) return own ?? all[0]
    if (!this.#hasMore && all.every(({ open }) => open === 0)) return undefined
    const listed = all.map(
      (it) =>
        `${casesText([it])} (${[it.open && `${it.open} open`, it.closed && `${it.closed} lifted before`].filter(Boolean).join(', ')})`,
    )
    throw EtalonError.reported(
      'pki/ambiguous-case',
      `it is not clear which case to close: ${listed.join(', ')}${this.#hasMore ? ', and others' : ''}`,
      'Name one with --case, and with --imposed-by if several organizations use that name. Nothing was sent.',
    )
  }
}

/** Returns a refusal if `resume` would not close exactly this case on a network that runs a version before 2.4.0. */
export function whyNotClosedAlone(
  history: readonly HistoryEntry[],
  wanted: SuspensionCase,
  { organization, roles }: Submitter,
): Refusal | undefined {
  const ended = liftedBy(openSuspensions(history, wanted.key), organization, roles.includes('nmi'))
  const open = openCases(history, wanted.key)
  const others = open.filter((it) => !isCase(it, wanted) && it.entries.some((entry) => ended.includes(entry)))
  if (others.length === 0 && wanted.entries.every((it) => ended.includes(it))) return undefined
  return {
    code: 'pki/ambiguous-case',
    reason: `closing only ${casesText([wanted])} needs pki 2.4.0, because the network's version would lift ${casesText(others) || 'another suspension'}`,
  }
}
