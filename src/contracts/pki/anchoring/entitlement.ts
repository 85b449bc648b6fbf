import { type InstrumentKey, type InstrumentRecord, statusAt } from '../../../metrology/rules/pki/key-status.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { isParty } from '../instruments/callers.ts'
import { demandActive, type NOT_ACTIVE } from '../instruments/instrument.ts'

type Entitled = MethodContext<'pki/wrong-usage' | 'pki/not-operator' | (typeof NOT_ACTIVE)[number]>

/**
 * Refuses the call unless the key is a measuring key that was active at `judgedMs` and has not been revoked since. A
 * later revocation matters because whoever holds a stolen key can claim any time. If the counter is not signed, the
 * caller must also be the instrument's manufacturer or operator.
 */
export function demandEntitled(
  ctx: Entitled,
  record: InstrumentRecord,
  key: InstrumentKey,
  judgedMs: number,
  counterSigned: boolean,
): void {
  const { instrument } = record
  if (!key.usages.includes('measure')) {
    ctx.refuse('pki/wrong-usage', `key ${key.number} of ${instrument} has the usages ${key.usages.join(', ')}`)
  }
  const hasRevocation = record.history.some(({ event }) => event === 'revoked')
  if (hasRevocation && statusAt(record, key.number, ctx.timeMs) === 'revoked')
    demandActive(ctx, record, key.number, ctx.timeMs)
  demandActive(ctx, record, key.number, judgedMs)
  if (!counterSigned && !isParty(record, ctx.caller.organization)) {
    ctx.refuse('pki/not-operator', `${record.operator} operates ${instrument}, and the counter is not signed`)
  }
}
