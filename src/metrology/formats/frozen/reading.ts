/** Readings of an instrument in the form that all formats of records share. */

/** Trustworthiness of a clock, worst first (OCMF, table 19: U, I, R, S). */
export const CLOCK_STATES = ['unknown', 'informative', 'relative', 'synchronized'] as const
export type ClockState = (typeof CLOCK_STATES)[number]

/** One value in a signed record. */
export interface Reading {
  /** `undefined`: the time cannot be read. Clocks that were never set state times around 1970. */
  readonly timeMs: number | undefined
  /**
   * The local time as signed, in ms as if it were UTC. Present if the signature does not cover its difference to UTC, so
   * anyone can have changed `timeMs`.
   */
  readonly localMs?: number
  readonly clock: ClockState
  /** Reason of the reading: B begin, E end, and others; absent outside transactions. */
  readonly reason: string | undefined
  /** The value as signed, without surrounding white space. Trailing zeros state its resolution. Absent for mere events. */
  readonly value: string | undefined
  /** OBIS code with all groups. */
  readonly obis: string | undefined
  /** Whether the register only counts up. */
  readonly accumulating: boolean
  /** D-SI notation, such as `\kilo\watt\hour`; absent if the unit is unknown to the format. */
  readonly unit: string | undefined
  /** State of the meter; G is good (OCMF, table 10). `unread`: its meaning in the format is not public. */
  readonly meter: string
  /** Quantities that an error has invalidated: `E` energy, `t` time. */
  readonly errors: string
}

/** Returns whether a reading states an error of the meter, or a quantity that an error has invalidated. */
export const reportsError = ({ meter, errors }: Pick<Reading, 'meter' | 'errors'>): boolean =>
  (meter !== 'G' && meter !== 'unread') || errors !== ''
