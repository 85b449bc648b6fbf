import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { causeOf, entryOf } from '../instruments/history.ts'
import { append } from '../instruments/room.ts'
import type { Rules } from '../versions.ts'

export const isRemoved = ({ history }: InstrumentRecord): boolean =>
  history.findLast(({ event }) => event === 'entered' || event === 'removed')?.event === 'removed'

type Removing = MethodContext<'pki/history-full', 'pki/removed' | 'pki/serial-listed'>

/** Removes an instrument without keys from its register. */
export function remove(ctx: Removing, rules: Rules, record: InstrumentRecord, reason: string): InstrumentRecord {
  ctx.emit('pki/removed', causeOf(ctx, record.instrument, reason))
  return append(ctx, rules, record, 'ban', entryOf(ctx, 'removed', null, { reason }))
}
