import type { CryptoSuite } from '../../../base/crypto/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { LightClient } from '../../../client/light-client.ts'
import { type BillVerdict, compareBill, parseBilled, total } from './bill.ts'
import { isExport, mayLackImport } from './billed-register.ts'
import { parseSeries } from './file.ts'
import type { Period } from './findings.ts'
import { exactText } from './values.ts'
import { readSeries, type SeriesOptions, type SeriesVerdict } from './verdict.ts'

/** The verdict on several series that belong to one bill, such as those of a meter and its successor. */
export interface SeriesSum extends Period {
  readonly valid: boolean
  /** Whether every series is complete, and each meter's series cover the whole time it was installed. */
  readonly complete: boolean
  /** The verdict on each series, for its part of the period. */
  readonly series: readonly SeriesVerdict[]
  /** Predecessors or successors of these meters whose series are missing. */
  readonly missing: readonly string[]
  /**
   * Sum of the signed energies. `null` if any is undecided or they mix import and export, and also if no register was
   * specified and a series with gaps shows only an export register.
   */
  readonly kWh: string | null
  /** `null` unless the `billed` option was given. */
  readonly bill: BillVerdict | null
}

/**
 * Verifies several series offline and sums their energy. The period defaults to the earliest start through the latest
 * end.
 * @param proofs for each series, an additional state file for its instrument
 * @throws EtalonError `verify/bad-option` if two series of the same instrument overlap, and the errors of `readSeries`
 * @example
 * const { bill } = await sumSeries(light, nobleSuite, [oldMeter, newMeter], { billed: '28.8 kWh' })
 */
export async function sumSeries(
  light: LightClient,
  suite: CryptoSuite,
  texts: readonly string[],
  { billed, ...options }: Omit<SeriesOptions, 'proof' | 'serial' | 'session'> = {},
  proofs: readonly (string | undefined)[] = [],
): Promise<SeriesSum> {
  const amount = billed === undefined ? undefined : parseBilled(billed)
  const files = texts.map((text) => ({ ...parseSeries(text), text }))
  const fromMs = options.fromMs ?? Math.min(...files.map((it) => it.fromMs))
  const toMs = options.toMs ?? Math.max(...files.map((it) => it.toMs))
  const series: SeriesVerdict[] = []
  for (const [index, file] of files.entries()) {
    const part = { fromMs: Math.max(fromMs, file.fromMs), toMs: Math.min(toMs, file.toMs) }
    if (part.fromMs >= part.toMs) throw badFiles(`the series of ${file.instrument} lies outside the period`)
    if (series.some((it) => it.instrument === file.instrument && it.fromMs < part.toMs && part.fromMs < it.toMs)) {
      throw badFiles(`two series of ${file.instrument} overlap, so their energy would count twice`)
    }
    series.push(await readSeries(light, suite, file.text, { ...options, ...part, proof: proofs[index] }))
  }
  const named = series.flatMap(({ findings }) => findings.flatMap(({ instrument }) => instrument ?? []))
  const missing = [...new Set(named)].filter((id) => !series.some(({ instrument }) => instrument === id))
  const joins = (a: SeriesVerdict, b: SeriesVerdict): boolean =>
    a.inPlace.toMs === b.inPlace.fromMs && [a.instrument, a.successor].includes(b.instrument)
  const isCovered =
    missing.length === 0 &&
    series.every((it) => it.inPlace.fromMs === fromMs || series.some((before) => joins(before, it))) &&
    series.every((it) => it.inPlace.toMs === toMs || series.some((after) => joins(it, after)))
  const isMixed = mixesDirections(series)
  const energies = series.map(({ energy, findings }) =>
    isMixed || (options.register === undefined && mayLackImport(energy, findings)) ? null : energy,
  )
  const signed = total(energies, 'kWh')
  return {
    valid: series.every(({ valid }) => valid),
    complete: isCovered && series.every(({ complete }) => complete),
    fromMs,
    toMs,
    series,
    missing,
    kWh: signed === undefined ? null : exactText(signed),
    bill: amount === undefined ? null : compareBill(amount, energies, isCovered),
  }
}

const badFiles = (message: string): EtalonError =>
  new EtalonError('verify/bad-option', message, { remedy: 'Name one series for each meter and part of the period.' })

export const mixesDirections = (series: readonly SeriesVerdict[]): boolean =>
  new Set(series.flatMap(({ energy }) => (energy === null ? [] : isExport(energy)))).size > 1
