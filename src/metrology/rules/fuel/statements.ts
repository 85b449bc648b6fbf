/**
 * The statements that vehicles and dispensers hash and sign. Each field is on its own line and cannot contain a line
 * break, so the encoding is unambiguous.
 */

/** A vehicle's measurement of one refuel. */
export interface FuelReading {
  readonly vehicle: string
  readonly dispenser: string
  /** Increases with every refuel of the vehicle. */
  readonly sequence: number
  readonly volumeMicrolitre: number
  /**
   * Number of fuel level samples behind the reading. The levels before and after the refuel are each a median of
   * samples, and this is the smaller of the two counts.
   */
  readonly samples: number
  readonly stationary: boolean
  /** Tank level after the refuel, in ppm. Many sensors read "full" above about 900,000. */
  readonly levelAfterPpm?: number
}

/** Returns the statement whose SHA-256 is the vehicle's commitment. @param nonce 64 hexadecimal characters */
export function readingStatement(reading: FuelReading, nonce: string): string {
  const { vehicle, dispenser, sequence, volumeMicrolitre, samples, stationary, levelAfterPpm } = reading
  const level = levelAfterPpm === undefined ? [] : [levelAfterPpm]
  return [
    'etalon fuel reading 1',
    vehicle,
    dispenser,
    sequence,
    volumeMicrolitre,
    samples,
    stationary,
    ...level,
    nonce,
  ].join('\n')
}

/**
 * Returns the text that the vehicle signs with its pseudonymous Ed25519 key, so that no other party can commit in its
 * name.
 */
export function commitStatement(vehicle: string, dispenser: string, sequence: number, commitment: string): string {
  return `etalon fuel commit 1\n${vehicle}\n${dispenser}\n${sequence}\n${commitment}`
}

/**
 * Returns the statement that a dispenser's pulser signs to declare the volume of one refuel.
 * @example
 * const signature = sign(declarationStatement(dispenser, commitment, 31_400_000))
 */
export function declarationStatement(dispenser: string, commitment: string, volumeMicrolitre: number): string {
  return `etalon fuel declaration 1\n${dispenser}\n${commitment}\n${volumeMicrolitre}`
}
