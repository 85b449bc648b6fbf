import { Fleet } from '../fleet.js'

export interface Reading {
  readonly instrument: string
  readonly counter: number
  /** A record in OCMF. */
  readonly message: string
}

/** What a utility gets for its meters. */
export interface Delivered {
  /** The list of the manufacturer, as CSV. */
  readonly list: string
  /** The first reading of every meter, then the second one, and so on. */
  readonly readings: readonly Reading[]
  /** Time before the first reading. */
  readonly sinceMs: number
}

export function deliveredOf(meters: number, readingsEach: number): Delivered {
  const sinceMs = Date.now() - 1_000
  const fleet = new Fleet({ meters, curve: 'p256', format: 'ocmf' })
  const rows = Array.from({ length: meters }, (_, meter) => Object.values(fleet.listed(meter)).join(','))
  const readings = Array.from({ length: meters * readingsEach }, (_, index) => {
    const { instrument, message } = fleet.nextReading()
    return { instrument, message, counter: Math.floor(index / meters) + 1 }
  })
  return { list: `instrument,serial,public-key,curve\n${rows.join('\n')}\n`, readings, sinceMs }
}
