import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { hashText } from '../../engine/text.ts'

/** An index of instruments by serial number. Manufacturers choose their own numbers, so they are not unique. */

/**
 * Instrument ids, keyed by the SHA-256 of the serial number. The number itself may contain slashes, so it cannot be
 * part of a key.
 */
export const serials = table<string, [serialHash: string, instrument: string]>('serials')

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
