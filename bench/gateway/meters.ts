import { Fleet } from '../../src/apps/benchmark/fleet.ts'

export interface Reading {
  readonly instrument: string
  readonly counter: number
  /** A record in OCMF. */
  readonly message: string
}

export const QUARTER_MS = 900_000

/** Meters that have each sent a reading at each interval until now, by default every 15 minutes. */
export class Households {
  readonly #fleet: Fleet
  readonly #intervalMs: number
  /** Time before the first reading. */
  readonly sinceMs: number

  constructor(meters: number, readingsEach: number, intervalMs = QUARTER_MS) {
    this.#intervalMs = intervalMs
    this.#fleet = new Fleet({ meters, curve: 'p256', format: 'ocmf' })
    this.sinceMs = (Math.floor(Date.now() / intervalMs) - readingsEach) * intervalMs
  }

  timeOf(counter: number): number {
    return this.sinceMs + counter * this.#intervalMs
  }

  /** Returns the list of the manufacturer as CSV, up to a number of meters. */
  list(length = this.#fleet.size): string {
    const rows = Array.from({ length }, (_, meter) => Object.values(this.#fleet.listed(meter)).join(','))
    return `instrument,serial,public-key,curve\n${rows.join('\n')}\n`
  }

  listed(meter: number): ReturnType<Fleet['listed']> {
    return this.#fleet.listed(meter)
  }

  reading(meter: number, counter: number): Reading {
    return { ...this.#fleet.householdReading(meter, counter, this.timeOf(counter)), counter }
  }

  /** The first reading of every meter comes first, then the second one, and so on. */
  readingAt(index: number): Reading {
    return this.reading(this.#fleet.meterAt(index), Math.floor(index / this.#fleet.size) + 1)
  }
}
