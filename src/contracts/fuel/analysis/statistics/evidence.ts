import { lnRatioPpm, mulDiv } from './integers.ts'
import type { Estimate } from './level.ts'

/**
 * Evidence against the hypothesis that a dispenser is within its maximum permissible error (MPE). Evidence is measured
 * as a natural logarithm, in thousandths. Shortages are positive: a shortage of 30,000 ppm is an error of -30,000 ppm.
 */

/** The shortages that the tests look for, as log ratios in ppm. They range from 1.2 % to 20 % of the volume. */
export const SHORTAGES_PPM = [12_000, 20_000, 30_000, 50_000, 80_000, 125_000, 225_000] as const

/** ln(a / b) in thousandths. */
const lnMilli = (a: number, b: number): number => Math.trunc(lnRatioPpm(a, b) / 1_000)

/** Score and information of an estimate, for a test with independent increments (Jennison and Turnbull 1997). */
export interface Score {
  /** (shortage beyond the MPE) / variance, in 1e-9 per ppm. */
  readonly score: number
  /** 1 / variance, in 1e-15 per ppm^2. */
  readonly information: number
}

const SCORE_ONE = 1_000_000_000
const INFORMATION_ONE = 1_000_000_000_000_000

/** Lower bound on the variance, in ppm^2. It corresponds to a standard deviation of 100 ppm. */
const VARIANCE_PPM2_MIN = 10_000

export function scoreOf(
  { errorPpm, deviationPpm }: Pick<Estimate, 'errorPpm' | 'deviationPpm'>,
  shortMpePpm: number,
): Score {
  const variance = Math.max(VARIANCE_PPM2_MIN, deviationPpm * deviationPpm)
  return {
    score: mulDiv(-errorPpm - shortMpePpm, SCORE_ONE, variance),
    information: Math.trunc(INFORMATION_ONE / variance),
  }
}

/**
 * Returns the log likelihood ratio of a shortage that exceeds the MPE by `beyondPpm`, against one exactly at the MPE.
 * This is beyond * U - beyond^2 * I / 2, where U is the score and I the information.
 */
export function logRatioMilli({ score, information }: Score, beyondPpm: number): number {
  const linear = mulDiv(beyondPpm * 1_000, score, SCORE_ONE)
  const square = mulDiv(mulDiv(beyondPpm * beyondPpm, 1_000, 2), information, INFORMATION_ONE)
  return linear - square
}

/**
 * Returns a lower bound on the log of an e-process against the hypothesis "error within the MPE". The e-process is an
 * equally weighted mixture of the likelihood ratios for `SHORTAGES_PPM` (Robbins 1970), and the bound keeps only its
 * largest term. Under the hypothesis, the e-process has an expectation of at most 1 at any time, so it is safe to
 * evaluate after every refuel (Ville 1939).
 */
export function eValueMilli(score: Score, shortMpePpm: number): number {
  const terms = SHORTAGES_PPM.map((shortage) => logRatioMilli(score, shortage - shortMpePpm))
  return Math.max(...terms) - lnMilli(SHORTAGES_PPM.length, 1)
}

/**
 * Returns the log of the e-value against the hypothesis "short by `shortagePpm` or more", which supports the verdict
 * `conforming`. It is the likelihood ratio of no error against exactly that shortage. The e-value is valid for larger
 * shortages too, because they only lower its expected value.
 */
export function soundMilli({ errorPpm, deviationPpm }: Estimate, shortagePpm: number): number {
  const variance = Math.max(VARIANCE_PPM2_MIN, deviationPpm * deviationPpm)
  return mulDiv(shortagePpm * 1_000, errorPpm + Math.trunc(shortagePpm / 2), variance)
}

/** The shortage that the CUSUM is tuned for. The CUSUM targets fraud that starts late or is intermittent. */
const CUSUM_SHORTAGE_PPM = 50_000

/**
 * Advances a CUSUM (Page 1954) by one step: adds the log likelihood ratio of the data since the last analysis, with a
 * floor of 0. The expected time to a false alarm is at least e^threshold analyses (Shin, Ramdas and Rinaldo 2024).
 */
export function cusumMilli(cusum: number, before: Score, now: Score, shortMpePpm: number): number {
  const information = now.information - before.information
  if (information <= 0) return cusum
  const step = logRatioMilli({ score: now.score - before.score, information }, CUSUM_SHORTAGE_PPM - shortMpePpm)
  return Math.max(0, cusum + step)
}

/**
 * Returns the indices of the dispensers that e-BH (Wang and Ramdas 2022) flags at the given false discovery rate. These
 * are the k largest of the m e-values, for the largest k at which they all satisfy e >= m / (rate * k). The rate holds
 * under any dependence between dispensers.
 */
export function eBenjaminiHochberg(logs: readonly number[], ratePpm: number): Set<number> {
  const order = logs.map((log, i) => ({ log, i })).sort((a, b) => b.log - a.log || a.i - b.i)
  let count = 0
  order.forEach(({ log }, k) => {
    if (log >= lnMilli(logs.length * 1_000_000, ratePpm * (k + 1))) count = k + 1
  })
  return new Set(order.slice(0, count).map(({ i }) => i))
}
