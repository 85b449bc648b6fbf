import type { InstrumentRecord, KeyUsage } from '../../../metrology/rules/pki/key-status.ts'
import { verifiedUntilMs } from '../../../metrology/rules/pki/legal-life.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { MethodContext } from '../../engine/contract.ts'
import type { Rules } from '../versions.ts'

/**
 * Ensures that a new key expires no later than its predecessor. If the predecessor has already expired, the new key may
 * instead last until the end of the current verification period.
 */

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

/** When a new key expires, and the latest time that it may. */
interface Expiry {
  readonly validUntilMs: TimeMs | null
  readonly latestMs: TimeMs
}

/** @param wantedMs the expiry in the call's arguments. It defaults to the latest one that is allowed */
export function expiryOf(
  { timeMs }: Pick<MethodContext, 'timeMs'>,
  rules: Rules,
  record: InstrumentRecord,
  usages: readonly KeyUsage[],
  wantedMs: TimeMs | undefined,
): Expiry {
  const latestMs = rules.keepsExpiry ? latestExpiryMs(record, usages, timeMs) : Number.POSITIVE_INFINITY
  const inheritedMs = Number.isFinite(latestMs) && latestMs > timeMs ? latestMs : null
  return { validUntilMs: wantedMs ?? inheritedMs, latestMs }
}

/** A method calls this last, because its other refusals take precedence. */
export function demandExpiryKept(ctx: MethodContext<'pki/expiry-extended'>, instrument: string, expiry: Expiry): void {
  if ((expiry.validUntilMs ?? Number.POSITIVE_INFINITY) > expiry.latestMs)
    ctx.refuse('pki/expiry-extended', `a new key of ${instrument} must expire at ${expiry.latestMs} or before`)
}
