import { DAY_MS, day } from '../pki-register-chain.ts'

/** A small model of an instrument's legal status, written from docs/explanation/contracts/register.md. */

export interface Visit {
  readonly result: 'passed' | 'rejected' | 'repaired'
  /** Only the day is known. */
  readonly day: number
  readonly order: number
  readonly by: string
  readonly kind?: string
  /** The end of a pass's period, or a repair's deadline. */
  readonly endMs?: number
  /** A rejection's deadline, which changes no status. */
  readonly dueMs?: number
  readonly seals?: readonly string[]
  /** Whether pki 2.4.0 recorded it. */
  readonly isOld?: boolean
}

export interface Life {
  /** The visits that nobody has withdrawn, in the order in which they were recorded. */
  readonly visits: readonly Visit[]
  readonly suspensions: readonly { readonly fromMs: number; readonly toMs: number }[]
  readonly removedMs: number
}

export const NEVER = Number.POSITIVE_INFINITY

export const isSpotCheck = ({ result, kind }: Visit): boolean =>
  result === 'passed' && (kind === 'spot-check' || kind === 'complaint')

/** Returns the condition, and the end of the use that it allows. */
function conditionAt(visits: readonly Visit[], timeMs: number): { condition: string; endMs: number } {
  const past = visits.filter((it) => day(it.day) <= timeMs && !isSpotCheck(it)).toSorted((a, b) => a.day - b.day)
  let [condition, endMs, periodEndMs, hadLapsed] = ['unknown', NEVER, NEVER, false]
  for (const [number, ofDay] of Map.groupBy(past, (it) => it.day)) {
    const rejectedOrder = Math.max(...ofDay.filter((it) => it.result === 'rejected').map((it) => it.order))
    if (rejectedOrder >= 0 && condition !== 'rejected')
      [condition, endMs, hadLapsed] = ['rejected', Math.min(endMs, day(number)), periodEndMs <= day(number)]
    const mends = ofDay.filter((it) => it.order > rejectedOrder).toSorted((a, b) => a.order - b.order)
    for (const together of Map.groupBy(mends, (it) => it.order).values()) {
      const repairs = together.filter((it) => it.result === 'repaired')
      const passes = together.filter((it) => it.result === 'passed')
      const afterRejection = (it: Visit) => (hadLapsed && !it.isOld ? periodEndMs : (it.endMs ?? periodEndMs))
      const ends = repairs.map((it) =>
        condition === 'rejected' ? afterRejection(it) : Math.min(endMs, it.endMs ?? NEVER),
      )
      if (repairs.length > 0) [condition, endMs] = ['repaired', Math.min(...ends)]
      if (passes.length === 0) continue
      periodEndMs = Math.min(...passes.map((it) => it.endMs ?? NEVER))
      ;[condition, endMs] = ['verified', periodEndMs]
    }
  }
  return { condition: condition !== 'rejected' && endMs <= timeMs ? 'expired' : condition, endMs }
}

export function standingAt({ visits, suspensions, removedMs }: Life, timeMs: number) {
  const { condition, endMs } = conditionAt(visits, timeMs)
  const isSuspended = suspensions.some(({ fromMs, toMs }) => fromMs <= timeMs && timeMs < toMs)
  const status = removedMs <= timeMs ? 'removed' : isSuspended ? 'suspended' : condition
  return { status, condition, untilMs: endMs === NEVER ? null : endMs }
}

export const sealsOf = (visits: readonly Visit[]): readonly string[] =>
  visits.toSorted((a, b) => a.day - b.day).findLast((it) => it.seals)?.seals ?? []

/** Returns the noons at which a status can differ from the day before. */
export const noonsOf = (visits: readonly Visit[]): number[] =>
  [...new Set(visits.flatMap((it) => [day(it.day), it.endMs ?? day(0)]))].map((it) => it + DAY_MS / 2)
