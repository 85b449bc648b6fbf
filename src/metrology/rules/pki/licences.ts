import type { Height, TimeMs } from '../../../protocol/types/index.ts'

/** Repairers' licences, and whether one was valid at a given time. */

/** A period for which a repairer is licensed, or a revocation. */
export type LicenceTerm = {
  /** The instrument types that it covers. A revocation has none. */
  readonly kinds: readonly string[]
  readonly sinceMs: TimeMs
  /** The end of the term (exclusive). For a revocation it equals `sinceMs`. */
  readonly untilMs: TimeMs
  /** The member organization that may report its own repairs, or `null` if only authorities report them. */
  readonly organization: string | null
  /** How long after a repair the instrument may be used without a verification, or `null` if there is no deadline. */
  readonly verifyWithinMs: number | null
  /** The organization that recorded the term. */
  readonly by: string
  readonly height: Height
  readonly timeMs: TimeMs
  readonly reason: string
}

/** A repairer's licence. */
export type LicenceRecord = {
  /** The issuer's prefix and the repairer's mark, such as `office::R-17`. */
  readonly repairer: string
  readonly issuer: string
  /** Terms in the order in which they were recorded. */
  readonly terms: readonly LicenceTerm[]
}

export const isRevocation = ({ kinds }: Pick<LicenceTerm, 'kinds'>): boolean => kinds.length === 0

/**
 * Returns the term that licenses repairs of a kind at a time, if any. For each kind, the term that started last applies,
 * so the order of recording matters only among equal starts. A revocation also cancels the later terms recorded before
 * it.
 */
export function termAt({ terms }: Pick<LicenceRecord, 'terms'>, kind: string, timeMs: TimeMs): LicenceTerm | undefined {
  let current: LicenceTerm | undefined
  for (const term of terms) {
    if (term.sinceMs > timeMs) continue
    if (isRevocation(term) || (term.kinds.includes(kind) && term.sinceMs >= (current?.sinceMs ?? 0))) current = term
  }
  return current !== undefined && timeMs < current.untilMs ? current : undefined
}

/** Returns the kinds of instrument that a repairer may repair at a time. */
export const kindsAt = (licence: Pick<LicenceRecord, 'terms'>, timeMs: TimeMs): readonly string[] =>
  [...new Set(licence.terms.flatMap(({ kinds }) => kinds))].filter((kind) => termAt(licence, kind, timeMs))

/** Returns whether two terms grant the same. */
export const isSameTerm = (a: Omit<LicenceTerm, 'by' | 'height' | 'timeMs' | 'reason'>, b: LicenceTerm): boolean =>
  a.sinceMs === b.sinceMs &&
  a.untilMs === b.untilMs &&
  a.organization === b.organization &&
  a.verifyWithinMs === b.verifyWithinMs &&
  a.kinds.every((kind) => b.kinds.includes(kind)) &&
  b.kinds.every((kind) => a.kinds.includes(kind))
