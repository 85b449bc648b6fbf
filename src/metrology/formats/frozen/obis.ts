import type { Problem } from './problem.ts'

/**
 * An OBIS code (IEC 62056-6-1), which identifies a reading's quantity as A-B:C.D.E*F. Four notations occur in practice:
 * - decimal: `1-0:1.8.0*255`
 * - with letters for an unspecified channel or tariff: `1-b:1.8.e`
 * - in chargers, two hexadecimal digits per group, with a star or a dot before the last: `01-00:B2.08.00*FF`
 * - in binary protocols, the six bytes in hexadecimal: `0100010800FF`
 */

export interface Obis {
  /** Medium; 1 is electricity. */
  readonly a: number
  /** Channel; `null` if unspecified. */
  readonly b: number | null
  /** Quantity; 1 is active energy imported, 2 exported. */
  readonly c: number
  /** Type of processing; 8 is an accumulating register. */
  readonly d: number
  /** Tariff; `null` if unspecified. */
  readonly e: number | null
  /** Billing period; 255 (the current one) if not given. */
  readonly f: number
}

/**
 * Maximum length of an OBIS code.
 * @limit characters. Beyond the limit: The code is not read (`partly-unreadable` or `quantity-unreadable`).
 */
export const OBIS_LENGTH_MAX = 24

const DECIMAL = /^(\d{1,3})-(\d{1,3}|b):(\d{1,3})\.(\d{1,3})\.(\d{1,3}|e)(?:[*.](\d{1,3}|FF))?$/
const HEXADECIMAL =
  /^([\dA-Fa-f]{2})-([\dA-Fa-f]{2}):([\dA-Fa-f]{2})\.([\dA-Fa-f]{2})\.([\dA-Fa-f]{2})(?:[*.]([\dA-Fa-f]{2}))?$/

const BYTES = /^([\dA-Fa-f]{2})([\dA-Fa-f]{2})([\dA-Fa-f]{2})([\dA-Fa-f]{2})([\dA-Fa-f]{2})([\dA-Fa-f]{2})$/

export function parseObis(text: string): Obis | Problem {
  if (text.length > OBIS_LENGTH_MAX) return { problem: `an OBIS code has at most ${OBIS_LENGTH_MAX} characters` }
  const hexadecimal = HEXADECIMAL.exec(text) ?? BYTES.exec(text)
  const match = hexadecimal ?? DECIMAL.exec(text)
  if (match === null) return { problem: `${text} is not an OBIS code like 1-0:1.8.0*255` }
  const base = hexadecimal === null ? 10 : 16
  const group = (at: number): number => {
    const digits = match[at] ?? 'FF'
    return Number.parseInt(digits, digits === 'FF' ? 16 : base)
  }
  const open = (at: number): number | null => (match[at] === 'b' || match[at] === 'e' ? null : group(at))
  const code = { a: group(1), b: open(2), c: group(3), d: group(4), e: open(5), f: group(6) }
  if (Object.values(code).some((value) => value !== null && value > 255)) {
    return { problem: `a group of the OBIS code ${text} is above 255` }
  }
  return code
}

/** The canonical decimal notation with all groups. */
export function formatObis({ a, b, c, d, e, f }: Obis): string {
  return `${a}-${b ?? 'b'}:${c}.${d}.${e ?? 'e'}*${f}`
}

/** Net energy registers (import minus export), in total and per phase. Their values can decrease. */
const NET_REGISTERS: readonly number[] = [16, 36, 56, 76]
/** Charger registers that reset to zero for each transaction (OCMF, "OBIS"). */
const TRANSACTION_REGISTERS: readonly number[] = [0xb2, 0xb3, 0xc2, 0xc3]

/**
 * Returns whether a register only counts up. That holds for electricity time integrals (IEC 62056-6-1, D = 8), except
 * net registers. Registers that reset for each transaction are included.
 */
export function isAccumulating({ a, c, d }: Obis): boolean {
  return a === 1 && d === 8 && !NET_REGISTERS.includes(c)
}

/** Returns whether a register resets for each transaction. */
export const isTransactionRegister = ({ c }: Obis): boolean => TRANSACTION_REGISTERS.includes(c)
