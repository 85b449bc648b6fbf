/**
 * Calculation versions. A report records its version, so any change to the results needs a new one, and old ones must
 * keep working. The rules for reading statements are versioned separately.
 */
export const CALCULATIONS = { fleet: 1, club: 2, adjusted: 3, balanced: 4, measured: 5 } as const
export const CURRENT_CALCULATION = CALCULATIONS.measured
