import { encodeCanonical } from '../../engine/canonical.js'
import type { Json } from '../../engine/contract.js'

/** What an instrument signs for one measurement. */
export interface SignedRawData {
  /** Id of the network, in hexadecimal. */
  readonly network: string
  readonly instrument: string
  readonly system: string
  /** It grows with each measurement of the instrument, whatever its system and its key. */
  readonly counter: number
  /** The raw data. Their numbers are integers. */
  readonly inputs: object
}

/**
 * Returns the text whose UTF-8 bytes an instrument signs for `measuring`. Its last line is the canonical JSON of the raw data.
 * @example
 * const signature = sign(rawDataStatement({ network, instrument: 'tx-7', system: 'taxi-7', counter: 42, inputs }))
 */
export function rawDataStatement({ network, instrument, system, counter, inputs }: SignedRawData): string {
  return `etalon measuring raw data 1\n${network}\n${instrument}\n${system}\n${counter}\n${encodeCanonical(inputs as Json)}`
}

/** Who answers for the raw data of a result. Results of `measuring` 1.0.0 lack these members, and come from the operator. */
export type Origin = {
  readonly origin: 'instrument' | 'operator'
  /** `null` if nothing was signed. `gap` counts the counters that the instrument's results skip before this one. */
  readonly signed: {
    readonly instrument: string
    readonly key: number
    readonly counter: number
    readonly gap: number
  } | null
}
