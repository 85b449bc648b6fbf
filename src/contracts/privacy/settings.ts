import type { MethodContext } from '../engine/contract.ts'
import { object, type Static, Type } from '../engine/type.ts'
import { work } from './records.ts'

const schema = object({
  /** The smallest `minimum` number of contributions that a new cohort may require. Existing cohorts keep their own. */
  cohortSizeMin: Type.Integer({ minimum: 2, maximum: 100_000 }),
  /** Maximum number of expensive checks (key registrations and sum openings, up to 0.15 s each) in one block. */
  checksPerBlockMax: Type.Integer({ minimum: 1, maximum: 16 }),
})

export type Settings = Static<typeof schema>

const defaults: Settings = { cohortSizeMin: 5, checksPerBlockMax: 2 }

export const settings = { schema, defaults }

/** Cost units for a method with an expensive check. This is about half of a block's default cost limit. */
export const CHECK_COST = 2_000

/**
 * Counts an expensive check against the block's limit. If the check then fails, the method must report that in its
 * result instead of refusing. A refusal would roll back the count, and a flood of invalid proofs could then consume
 * unlimited CPU time.
 */
export function spendCheck(ctx: MethodContext<'privacy/busy'>): void {
  const { checksPerBlockMax } = ctx.settings<Settings>()
  const last = work.get(ctx.state)
  const used = last.height === ctx.height ? last.used : 0
  if (used >= checksPerBlockMax) {
    ctx.refuse('privacy/busy', `a block permits ${checksPerBlockMax} expensive checks; submit again`)
  }
  work.set(ctx.state, { height: ctx.height, used: used + 1 })
}
