import { INSPECTION_KINDS } from '../../../metrology/rules/pki/register.ts'
import { Type } from '../../engine/type.ts'
import { PLAIN, TEXT } from '../patterns.ts'

/** The argument schemas of the register and of cases. */

/** An opaque reference. It has no spaces, which keeps names and addresses out. */
const reference = (maxLength: number) =>
  Type.String({ minLength: 1, maxLength, pattern: '^[A-Za-z0-9][A-Za-z0-9._:/-]*$' })
/** Long enough for a station's `REGION/ID`. */
export const Place = reference(129)
export const Holder = reference(64)
export const Repairer = reference(96)
/** A pump's number, as `fuel` writes it. */
export const Pump = Type.String({ minLength: 1, maxLength: 3, pattern: '^[1-9][0-9]{0,2}$' })
export const CaseName = Type.String({ minLength: 1, maxLength: 64, pattern: PLAIN })
/** A make, an approval or a certificate, as a register writes it. */
export const RegisterText = Type.String({ minLength: 1, maxLength: 96, pattern: TEXT })
export const Kind = Type.Union(INSPECTION_KINDS.map(Type.Literal))
/** An event's position among those of its day. */
export const Order = Type.Integer({ minimum: 0, maximum: 9_999 })
/** A position in an instrument's history, from 0. */
export const Position = Type.Integer({ minimum: 0, maximum: 9_999 })
/** A measured error, up to 1,000 % either way. */
export const ErrorPpm = Type.Integer({ minimum: -10_000_000, maximum: 10_000_000 })
