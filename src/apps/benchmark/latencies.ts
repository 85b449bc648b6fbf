import hdr, { type Histogram } from 'hdr-histogram-js'

export interface Percentiles {
  readonly p50: number
  readonly p90: number
  readonly p99: number
  readonly max: number
}

/**
 * A histogram of durations in ms, backed by an HdrHistogram with microsecond resolution and three significant digits.
 */
export class Latencies {
  readonly #micros: Histogram = hdr.build({ numberOfSignificantValueDigits: 3 })

  /** Merges histograms that were serialized with `encode`. */
  static of(encoded: readonly string[]): Latencies {
    const all = new Latencies()
    for (const it of encoded) all.#micros.add(hdr.decodeFromCompressedBase64(it))
    return all
  }

  record(ms: number): void {
    this.#micros.recordValue(Math.max(0, Math.round(ms * 1_000)))
  }

  /** Serializes the histogram, in microseconds, in the compressed format that every HdrHistogram port can read. */
  encode(): string {
    return hdr.encodeIntoCompressedBase64(this.#micros)
  }

  get mean(): number {
    return this.#micros.mean / 1_000
  }

  get percentiles(): Percentiles {
    const at = (percent: number): number => this.#micros.getValueAtPercentile(percent) / 1_000
    return { p50: at(50), p90: at(90), p99: at(99), max: at(100) }
  }
}
