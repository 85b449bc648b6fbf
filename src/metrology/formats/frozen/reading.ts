/** The representation of instrument readings that all record formats share. */

/** Trustworthiness of a clock, worst first (OCMF, table 19: U, I, R, S). */
export const CLOCK_STATES = ['unknown', 'informative', 'relative', 'synchronized'] as const
export type ClockState = (typeof CLOCK_STATES)[number]

/** One value in a signed record. */
export interface Reading {
  /** `undefined` if the time cannot be read. Clocks that were never set report times around 1970. */
  readonly timeMs: number | undefined
  /**
   * The signed local time, in ms as if it were UTC. Present if the signature does not cover the UTC offset, in which
   * case anyone could have changed `timeMs`.
   */
  readonly localMs?: number
  readonly clock: ClockState
  /** Why the reading was taken: B for begin, E for end, and so on. Absent outside transactions. */
  readonly reason: string | undefined
  /**
   * The value as signed, without surrounding white space. Trailing zeros indicate its resolution. It is `undefined` for
   * an event without a value, or if the value cannot be read.
   */
  readonly value: string | undefined
  /** The full OBIS code. */
  readonly obis: string | undefined
  /** Whether the register is cumulative. */
  readonly accumulating: boolean
  /** The unit in D-SI notation, such as `\kilo\watt\hour`. It is `undefined` if the unit is missing or unknown. */
  readonly unit: string | undefined
  /**
   * The meter's status, where `G` means good (OCMF, table 10). It is `unread` if the meaning of the format's status
   * bits is not publicly documented.
   */
  readonly meter: string
  /** Quantities invalidated by an error: `E` for energy, `t` for time. */
  readonly errors: string
}

/** Returns whether a reading reports a meter error, or a quantity that an error has invalidated. */
export const reportsError = ({ meter, errors }: Pick<Reading, 'meter' | 'errors'>): boolean =>
  (meter !== 'G' && meter !== 'unread') || errors !== ''
