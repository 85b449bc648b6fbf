import type { DispenserFinding } from '../../../src/contracts/fuel/model.ts'
import { formatPpm, withFuelCoverage } from '../format.ts'
import { Plot } from '../parts/plot.tsx'
import { t } from '../texts.ts'
import type { RegionData } from './region.ts'

/** Normal quantile: 95 % of the estimates of a correct dispenser lie within this number of standard uncertainties. */
const QUANTILE = 1.96
/** The factor by which the axes extend beyond the outermost points. */
const SPACE = 1.1

const format = (ppm: number): string => formatPpm(ppm)

type Estimated = DispenserFinding & { readonly errorPpm: number; readonly deviationPpm: number }

const isEstimated = (finding: DispenserFinding): finding is Estimated => finding.errorPpm !== null

/** A funnel plot of each dispenser's error against its uncertainty. Accurate dispensers lie inside the funnel. */
export function Funnel({ region, findings, settings }: RegionData) {
  const points = [...findings.values()].filter(isEstimated)
  const limits = settings.countries.find(({ country }) => country === region.country)
  if (points.length === 0 || limits === undefined) return <p class="note">{t('nothing')}</p>
  const widest = SPACE * Math.max(...points.map(({ deviationPpm }) => deviationPpm))
  const short = -limits.shortMpePpm - QUANTILE * widest
  const over = limits.overMpePpm + QUANTILE * widest
  const most = SPACE * Math.max(over, -short, ...points.map(({ errorPpm }) => Math.abs(errorPpm)))
  return (
    <Plot
      label={t('funnel')}
      x={{ label: t('uncertainty'), from: widest, to: 0, format }}
      y={{ label: t('error'), from: -most, to: most, format }}
    >
      {(x, y) => (
        <>
          <polygon
            class="funnel"
            points={[
              [widest, short],
              [widest, over],
              [0, limits.overMpePpm],
              [0, -limits.shortMpePpm],
            ]
              .map(([at, error]) => `${x(at as number)},${y(error as number)}`)
              .join(' ')}
          />
          {points.map(({ dispenser, verdict, errorPpm, deviationPpm }) => (
            <g key={dispenser} class={`point ${verdict}`}>
              <Point x={x(deviationPpm)} y={y(errorPpm)} isSuspect={verdict === 'suspect'} />
              <title>{`${dispenser}: ${withFuelCoverage(formatPpm(errorPpm, deviationPpm))}`}</title>
              {verdict === 'suspect' ? (
                <text x={x(deviationPpm) + 10} y={y(errorPpm) + 4}>
                  {dispenser}
                </text>
              ) : null}
            </g>
          ))}
        </>
      )}
    </Plot>
  )
}

/** Suspects are drawn as squares, so that the chart does not rely on colour alone. */
function Point({ x, y, isSuspect }: { readonly x: number; readonly y: number; readonly isSuspect: boolean }) {
  return isSuspect ? <rect x={x - 5} y={y - 5} width="10" height="10" /> : <circle cx={x} cy={y} r="5" />
}
