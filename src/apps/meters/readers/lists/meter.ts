import type { CurveKey, KeyCurve } from '../../../../metrology/formats/frozen/public-key.ts'
import { BadRow, type Cells } from './cells.ts'
import type { Fields } from './list-file.ts'

/** A meter in a list. Fields are named after the arguments of `pki/propose`, and empty cells are omitted. */
export interface ListedMeter {
  /** Id of the instrument. */
  readonly instrument: string
  /** Type of the instrument. */
  readonly type: string
  /** Public key in hexadecimal, regardless of its format in the list. */
  readonly publicKey: string
  /** Curve of the key. */
  readonly curve: KeyCurve
  /** Organization that operates the instrument. */
  readonly operator?: string
  /** Id of the type approval. */
  readonly approval?: string
  /** Serial number. */
  readonly serial?: string
  /** Seal numbers. */
  readonly seals?: readonly string[]
  /** What the key may sign. */
  readonly usages?: readonly string[]
  /** When the key expires, in ms since the Unix epoch. */
  readonly validUntilMs?: number
  /** Signature that proves possession of the key. */
  readonly possession?: string
}

export const METER_FIELDS: Fields = {
  found: [
    'instrument',
    'public-key',
    'curve',
    'possession',
    'record',
    'format',
    'type',
    'operator',
    'approval',
    'serial',
    'seal',
    'usage',
    'valid-until',
  ],
}

/** Returns the meter that a row registers. @throws BadRow */
export function meterOf(cells: Cells): { readonly meter: ListedMeter; readonly key: CurveKey } {
  const instrument = cells.newId()
  const key = cells.key()
  if (key === undefined) throw new BadRow('public-key is empty')
  const optional = Object.entries({
    operator: cells.text('operator'),
    approval: cells.text('approval'),
    serial: cells.text('serial'),
    seals: cells.several('seal'),
    usages: cells.several('usage'),
    validUntilMs: cells.time('valid-until'),
    possession: cells.text('possession'),
  }).filter(([, value]) => value !== undefined)
  const type = cells.required('type')
  return { meter: { instrument, type, publicKey: key.key, curve: key.curve, ...Object.fromEntries(optional) }, key }
}
