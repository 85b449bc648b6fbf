import type { CryptoSuite } from '../../base/crypto/index.js'
import { EtalonError } from '../../base/errors.js'
import type { LightClient } from '../light-client.js'
import { type BillVerdict, compareBill, parseBilled, total, unlessImportIsLost } from './bill.js'
import { parseSeries } from './file.js'
import type { Period } from './findings.js'
import { exactText } from './values.js'
import { readSeries, type SeriesOptions, type SeriesVerdict } from './verdict.js'

/** The verdict on several series that belong to one bill, such as those of a meter and its successor. */
export interface SeriesSum extends Period {
  readonly valid: boolean
  /** Each series is complete, and together they leave out no part of the period. */
  readonly complete: boolean
  /** The verdict on each series, for its part of the period. */
  readonly series: readonly SeriesVerdict[]
  /** Instruments that took over from one of the meters, or handed over to it, and whose series is missing. */
  readonly missing: readonly string[]
  /** Sum of the signed energies. `null` if one is undecided. */
  readonly kWh: string | null
  /** `null` without the option `billed`. */
  readonly bill: BillVerdict | null
}

/**
 * Verifies several series without a network, and adds up their energies. By default, the period reaches from the earliest
 * begin to the latest end.
 * @throws EtalonError as `readSeries`, and `verify/bad-option` if two series of one instrument overlap
 * @example
 * const { bill } = await sumSeries(light, nativeSuite, [oldMeter, newMeter], { billed: '28.8 kWh' })
 */
export async function sumSeries(
  light: LightClient,
  suite: CryptoSuite,
  texts: readonly string[],
  { billed, ...options }: Omit<SeriesOptions, 'proof' | 'serial' | 'session'> = {},
): Promise<SeriesSum> {
  const amount = billed === undefined ? undefined : parseBilled(billed)
  const files = texts.map((text) => ({ ...parseSeries(text), text }))
  const fromMs = options.fromMs ?? Math.min(...files.map((it) => it.fromMs))
  const toMs = options.toMs ?? Math.max(...files.map((it) => it.toMs))
  const series: SeriesVerdict[] = []
  for (const file of files) {
    const part = { fromMs: Math.max(fromMs, file.fromMs), toMs: Math.min(toMs, file.toMs) }
    if (part.fromMs >= part.toMs) throw badFiles(`the series of ${file.instrument} lies outside the period`)
    if (series.some((it) => it.instrument === file.instrument && it.fromMs < part.toMs && part.fromMs < it.toMs)) {
      throw badFiles(`two series of ${file.instrument} overlap, so their energy would count twice`)
    }
    series.push(await readSeries(light, suite, file.text, { ...options, ...part }))
  }
  const named = series.flatMap(({ findings }) => findings.flatMap(({ instrument }) => instrument ?? []))
  const missing = [...new Set(named)].filter((id) => !series.some(({ instrument }) => instrument === id))
  const isCovered = missing.length === 0 && coveredUntil(fromMs, series) >= toMs
  const energies = series.map(({ energy, findings }) =>
    options.register === undefined ? unlessImportIsLost(energy, findings) : energy,
  )
  const signed = total(energies, ({ kWh }) => kWh)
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

/** Returns the first time at which none of the meters was in place. */
function coveredUntil(fromMs: number, series: readonly SeriesVerdict[]): number {
  const parts = series.map(({ inPlace }) => inPlace).sort((a, b) => a.fromMs - b.fromMs)
  return parts.reduce((untilMs, part) => (part.fromMs <= untilMs ? Math.max(untilMs, part.toMs) : untilMs), fromMs)
}
