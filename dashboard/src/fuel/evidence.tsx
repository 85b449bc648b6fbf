import { useMemo } from 'preact/hooks'
import { formatNumber, formatOdds } from '../format.ts'
import { Plot } from '../parts/plot.tsx'
import { t } from '../texts.ts'
import { historyOf } from './history.ts'
import type { Series } from './readings.ts'
import type { RegionData } from './region.ts'

const ONE_PPM = 1_000_000
/** A factor of ten, expressed in thousandths of a natural logarithm. */
const DECADE_MILLI = 1_000 * Math.LN10
/** The lowest value plotted, as a power of ten. The test does not look for evidence that a dispenser conforms. */
const FLOOR = -1

/** Plots how the sequential test's evidence against each dispenser developed as readings arrived. */
export function Evidence({ data, series }: { readonly data: RegionData; readonly series: readonly Series[] }) {
  const { steps, isSame } = useMemo(() => historyOf(data, series), [data, series])
  const { findings, settings } = data
  const compared = [...findings.values()].filter(({ information }) => information > 0).length
  // e-BH requires this e-value of a single suspect, and less if there are several.
  const bound = Math.log10((Math.max(1, compared) * ONE_PPM) / settings.sequentialRatePpm)
  const decades = (milli: number | undefined): number => Math.max(FLOOR, (milli ?? 0) / DECADE_MILLI)
  const highest = Math.max(...steps.flatMap(({ eValuesMilli }) => [...eValuesMilli.values()].map(decades)))
  const top = Math.ceil(Math.max(bound, highest)) + 1
  const every = Math.ceil(top / 6)
  const ticks = Array.from({ length: Math.floor(top / every) + 1 }, (_, i) => i * every)
  const odds = (exponent: number): string => formatOdds(10 ** exponent)
  const last = steps.at(-1)?.readings ?? 1
  return (
    <>
      <Plot
        label={t('sequentialTest')}
        x={{ label: t('readingsInRegion'), from: 0, to: last, format: formatNumber }}
        y={{ label: t('evidenceOdds'), from: FLOOR, to: top, ticks, format: odds }}
      >
        {(x, y) => (
          <>
            <line class="bound" x1={x(0)} x2={x(last)} y1={y(bound)} y2={y(bound)} />
            <text x={x(0) + 6} y={y(bound) - 6}>
              {t('testBound', { odds: odds(bound) })}
            </text>
            {[...findings.values()].map(({ dispenser, verdict }) => {
              const values = steps.map((step) => [step.readings, decades(step.eValuesMilli.get(dispenser))] as const)
              const [at, value] = values.reduce((most, next) => (next[1] > most[1] ? next : most), [0, FLOOR])
              return (
                <g key={dispenser} class={`series ${verdict}`}>
                  <polyline points={values.map(([at, value]) => `${x(at)},${y(value)}`).join(' ')} />
                  <title>{dispenser}</title>
                  {verdict === 'suspect' ? (
                    <text x={x(at) - 6} y={y(value) - 8} text-anchor="end">
                      {dispenser}
                    </text>
                  ) : null}
                </g>
              )
            })}
          </>
        )}
      </Plot>
      <p class="note">{t(isSame ? 'analysisRepeated' : 'analysisDiffers')}</p>
    </>
  )
}
