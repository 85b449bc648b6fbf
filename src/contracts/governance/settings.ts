import { object, Type } from '../engine/type.ts'

/**
 * Smallest daily budget that a vote can set, apart from 0 for no limit.
 *
 * It is large enough for the largest transaction.
 * @limit bytes. Beyond the limit: `governance/bad-parameters`
 */
const DAILY_BYTES_MIN = 65_536

/** Settings that organizations change by vote. A proposal must give all of them, so it cannot reset one by omission. */
const schema = object({
  /**
   * Bytes that each organization may add to the ledger per day, or 0 for no limit. Replicas enforce it when they admit
   * client transactions. It never affects execution.
   */
  dailyBytesMax: Type.Union([
    Type.Literal(0),
    Type.Integer({ minimum: DAILY_BYTES_MIN, maximum: Number.MAX_SAFE_INTEGER }),
  ]),
})

export const settings = { schema, defaults: { dailyBytesMax: 0 } }
