import { defaultKey, type InstrumentRecord, type KeyUsage, keyOf } from '../../../metrology/rules/pki/key-status.ts'
import { verifiedUntilMs } from '../../../metrology/rules/pki/legal-life.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Json, Method } from '../../engine/contract.ts'
import { instruments } from '../records.ts'

/**
 * Ensures that a new key expires no later than its predecessor. If the predecessor has already expired, the new key may
 * instead last until the end of the current verification period.
 */

interface NewKey {
  readonly instrument: string
  readonly key?: number
  readonly usages?: readonly KeyUsage[]
  readonly validUntilMs?: TimeMs
}

type UsagesOf = (args: NewKey, record: InstrumentRecord) => readonly KeyUsage[]

export const ofAddedKey: UsagesOf = ({ usages = ['measure'] }) => usages
export const ofReplacedKey: UsagesOf = ({ key }, record) => keyOf(record, key ?? defaultKey(record))?.usages ?? []

/**
 * Returns the latest allowed expiry for a new key, which is normally its predecessor's expiry. If that has passed, the
 * new key may last until the end of a verification period that an authority has set. Returns infinity if there is no
 * predecessor with an expiry.
 */
function latestExpiryMs(record: InstrumentRecord, usages: readonly KeyUsage[], nowMs: TimeMs): TimeMs {
  const activated = record.keys.filter(({ number }) =>
    record.history.some(({ event, key }) => event === 'activated' && key === number),
  )
  const expiries = usages.map((usage) => activated.findLast((key) => key.usages.includes(usage))?.validUntilMs)
  const expiryMs = Math.min(...expiries.map((it) => it ?? Number.POSITIVE_INFINITY))
  return expiryMs > nowMs ? expiryMs : Math.max(expiryMs, verifiedUntilMs(record, nowMs) ?? 0)
}

/** Wraps a method so that its new key's expiry defaults to `latestExpiryMs`, and cannot be later than that. */
export const keepingExpiry = <A, J extends Json, R extends string>(
  method: Method<A, J, R>,
  usagesOf: UsagesOf,
): Method<A, J, R | 'pki/expiry-extended'> => ({
  ...method,
  refusals: [...method.refusals, 'pki/expiry-extended'],
  handler(ctx, args: NewKey) {
    const record = instruments.get(ctx.state, args.instrument)
    const latestMs = record && latestExpiryMs(record, usagesOf(args, record), ctx.timeMs)
    if (latestMs === undefined || latestMs === Number.POSITIVE_INFINITY) return method.handler(ctx, args as never)
    const inherited = latestMs > ctx.timeMs ? { validUntilMs: latestMs } : {}
    const given = { ...inherited, ...args }
    // Run the method first, so that its own refusals take precedence. A refusal below discards its changes.
    const result = method.handler(ctx, given as never)
    if (given.validUntilMs !== undefined && given.validUntilMs <= latestMs) return result
    return ctx.refuse('pki/expiry-extended', `a new key of ${args.instrument} must expire at ${latestMs} or before`)
  },
})
