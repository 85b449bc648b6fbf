import { defaultKey, type InstrumentRecord, standingOf } from '../../../metrology/rules/pki/key-status.ts'
import { Limit } from '../../engine/argument-types.ts'
import { defineQuery, type Json, type Method, type MethodContext } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { hashText } from '../../engine/text.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, Serial } from '../arguments.ts'
import { instruments } from '../records.ts'

/** An index of instruments by serial number. Manufacturers choose their own numbers, so they are not unique. */

/**
 * Instrument ids, keyed by the SHA-256 of the serial number. The number itself may contain slashes, so it cannot be
 * part of a key.
 */
const serials = table<string, [serialHash: string, instrument: string]>('serials')

type Listing = Pick<MethodContext<never, 'pki/serial-listed'>, 'state' | 'crypto' | 'emit'>

/** Adds an instrument to the index if it is missing, as it is for instruments registered before version 2.2.0. */
export function listSerial(ctx: Listing, { instrument, serial }: InstrumentRecord): void {
  if (serial === null) return
  const hash = hashText(ctx.crypto, serial)
  if (serials.has(ctx.state, [hash, instrument])) return
  serials.set(ctx.state, [hash, instrument], instrument)
  ctx.emit('pki/serial-listed', { instrument, serial })
}

export function unlistSerial(ctx: Listing, { instrument, serial }: InstrumentRecord): void {
  if (serial !== null) serials.delete(ctx.state, [hashText(ctx.crypto, serial), instrument])
}

/** Wraps a registration method so that it also adds the instrument to the serial number index. */
export const listingSerial = <A, J extends Json, R extends string>(method: Method<A, J, R>): Method<A, J, R> => ({
  ...method,
  events: [...method.events, 'pki/serial-listed'],
  handler(ctx, args: { readonly instrument: string; readonly serial?: string }) {
    const result = method.handler(ctx, args as never)
    if (args.serial !== undefined) listSerial(ctx, instruments.expect(ctx.state, args.instrument))
    return result
  },
})

export const bySerial = defineQuery({
  summary: 'Instruments with exactly this serial number, in the format of the `instruments` query.',
  args: object({ serial: Serial, limit: Type.Optional(Limit), after: Type.Optional(Instrument) }),
  refusals: [],
  async handler(ctx, { serial, ...page }) {
    const ids = await serials.list(ctx, { ...page, within: hashText(ctx.crypto, serial) })
    return ids.map((id) => {
      const record = instruments.expect(ctx.state, id)
      const { instrument, type, organization, operator, keys } = record
      const status = standingOf(record, defaultKey(record))
      return { instrument, type, organization, operator, keys: keys.length, status }
    })
  },
})
