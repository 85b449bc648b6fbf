import { type Fit, median } from './fit.ts'
import { divide, mulDiv, squareRoot } from './integers.ts'
import { Contrasts, UNIT, VARIANCE_ONE, WEIGHT_ONE } from './linear.ts'
import { at, type Readings } from './readings.ts'

/** An anchor: a recently inspected dispenser, whose error is therefore known. */
export interface Anchor {
  readonly dispenser: number
  /** The error that the inspection found, as ln(true volume / declared volume) in ppm. */
  readonly errorPpm: number
  /** Standard uncertainty of `errorPpm`, in ppm. */
  readonly uncertaintyPpm: number
}

/** A dispenser's estimated ln(true volume / declared volume). A negative value means that it delivers too little. */
export interface Estimate {
  readonly errorPpm: number
  /** Standard deviation of the estimate. */
  readonly deviationPpm: number
  /**
   * Standard deviation of the level, which is the offset that the anchors determine for the whole component. All
   * dispensers in the component share this part of the uncertainty.
   */
  readonly levelDeviationPpm: number
  /** The connected component that the dispenser belongs to. */
  readonly component: number
  /** Whether the dispenser is an anchor. Anchors define the level, so they cannot show that it is wrong. */
  readonly isAnchor: boolean
}

/** How many times the anchors are reweighted. */
const ROUNDS = 4
/**
 * Anchors that deviate by more than this many standard deviations get less weight. This limits the influence of a
 * dispenser that measured correctly only during its inspection.
 */
const CUT = 2

/**
 * Fixes each component's level from its anchors, and returns each dispenser's estimate with its standard deviation. In
 * a component without an anchor, the estimates are `undefined`, because only differences between dispensers are known.
 */
export function estimates(
  readings: Readings,
  component: readonly number[],
  { effectsPpm, weights, factors, noise }: Fit,
  anchors: readonly Anchor[],
): (Estimate | undefined)[] {
  const information = new Array<number>(readings.dispensers).fill(0)
  weights.forEach((weight, reading) => {
    const i = at(readings.dispenser, reading)
    information[i] = at(information, i) + weight
  })
  const contrasts = new Contrasts(factors)
  const variance = noise.readingPpm * noise.readingPpm
  const levels = new Map<number, Level & { readonly reference: readonly number[] }>()
  for (const part of new Set(component)) {
    const own = anchors.filter(({ dispenser: i }) => component[i] === part && at(information, i) > 0)
    if (own.length === 0) continue
    const level = levelOf(own, effectsPpm, information, variance)
    levels.set(part, { ...level, reference: contrasts.reference(level.weights) })
  }
  return effectsPpm.map((effect, i) => {
    const level = levels.get(at(component, i))
    if (level === undefined || at(information, i) === 0) return undefined
    const own = mulDiv(contrasts.variance(i, level.reference), variance, VARIANCE_ONE)
    return {
      errorPpm: effect - level.levelPpm,
      deviationPpm: Math.max(1, squareRoot(own + level.inspected)),
      levelDeviationPpm: squareRoot(level.variance),
      component: at(component, i),
      isAnchor: at(level.weights, i) > 0,
    }
  })
}

interface Level {
  readonly levelPpm: number
  /**
   * Each dispenser's weight in the estimate of the level, in fixed point. Only anchors have a weight, and the weights
   * sum to WEIGHT_ONE.
   */
  readonly weights: readonly number[]
  /**
   * Variance of the level in ppm^2. `inspected` covers only the uncertainty of the inspections, and `variance` also
   * covers the noise in the anchors' readings.
   */
  readonly inspected: number
  readonly variance: number
}

/**
 * Estimates the level as a robust mean (Huber's M-estimator) of each anchor's fitted effect minus its inspected error.
 * The anchors are weighted by the inverse of their variance.
 */
function levelOf(
  anchors: readonly Anchor[],
  effectsPpm: readonly number[],
  information: readonly number[],
  variance: number,
): Level {
  const points = anchors.map(({ dispenser, errorPpm, uncertaintyPpm }) => ({
    dispenser,
    uncertaintyPpm,
    value: at(effectsPpm, dispenser) - errorPpm,
    variance: Math.max(1, mulDiv(variance, UNIT, at(information, dispenser)) + uncertaintyPpm * uncertaintyPpm),
  }))
  const largest = Math.max(...points.map((point) => point.variance))
  let level = median(points.map(({ value }) => value))
  let shares: number[] = []
  for (let round = 0; round < ROUNDS; round++) {
    const raw = points.map((point) => {
      const off = Math.abs(point.value - level)
      const cut = CUT * squareRoot(point.variance)
      const full = mulDiv(1_000, largest, point.variance)
      return off > cut ? Math.trunc((full * cut) / off) + 1 : full
    })
    const sum = raw.reduce((total, weight) => total + weight, 0)
    shares = raw.map((weight) => mulDiv(weight, WEIGHT_ONE, sum))
    shares[0] = at(shares, 0) + WEIGHT_ONE - shares.reduce((total, share) => total + share, 0)
    level = divide(
      points.reduce((total, point, k) => total + at(shares, k) * point.value, 0),
      WEIGHT_ONE,
    )
  }
  const weights = new Array<number>(effectsPpm.length).fill(0)
  let inspected = 0
  let all = 0
  points.forEach(({ dispenser, uncertaintyPpm, variance: own }, k) => {
    const share = at(shares, k)
    weights[dispenser] = share
    inspected += mulDiv(share * share, uncertaintyPpm * uncertaintyPpm, WEIGHT_ONE * WEIGHT_ONE)
    all += mulDiv(share * share, own, WEIGHT_ONE * WEIGHT_ONE)
  })
  return { levelPpm: level, weights, inspected, variance: all }
}
