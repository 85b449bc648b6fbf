import { useMemo } from 'preact/hooks'
import { setFilters, useAddress } from '../address.ts'
import { formatNumber, formatPpm, withFuelCoverage } from '../format.ts'
import { type Column, PlainTable } from '../parts/table.tsx'
import { t } from '../texts.ts'
import { type AfterInspection, type AfterRefuels, MORE_REFUELS_MAX, outlookOf, verdictOf } from './outlook.ts'
import { Verdict } from './ranking.tsx'
import type { Series } from './readings.ts'
import type { RegionData } from './region.ts'
import { errorText } from './summaries.ts'

const COLUMNS: readonly Column<AfterRefuels>[] = [
  {
    title: t('newRefuels'),
    cell: ({ refuels }) => formatNumber(refuels),
    csv: ({ refuels }) => ({ [t('newRefuels')]: refuels }),
  },
  { title: t('verdict'), cell: ({ finding }) => <Verdict verdict={verdictOf(finding)} finding={finding} /> },
  {
    title: t('error'),
    heading: withFuelCoverage(t('error')),
    cell: ({ finding }) => (finding === undefined ? '–' : errorText(finding)),
  },
  {
    title: t('conformityHeading'),
    cell: ({ finding }) => (finding === undefined ? '–' : formatPpm(finding.conformingPpm)),
  },
]

/**
 * Shows the effect that more refuels or an inspection of a dispenser would have. Defaults to the top-ranked dispenser.
 */
export function OutlookOf({ data, series }: { readonly data: RegionData; readonly series: readonly Series[] }) {
  const { filters } = useAddress()
  const ids = series.some(({ readings }) => readings.length > 0)
    ? series.map(({ dispenser }) => dispenser.dispenser)
    : []
  const first = data.ranking.find(({ dispenser }) => ids.includes(dispenser))?.dispenser ?? ids[0]
  const chosen = ids.find((id) => id === filters.dispenser) ?? first
  const outlook = useMemo(
    () => (chosen === undefined ? undefined : outlookOf(data, series, chosen)),
    [data, series, chosen],
  )
  if (chosen === undefined || outlook === undefined) return <p class="note">{t('nothing')}</p>
  const { refuels, inspection } = outlook
  const isChanged = new Set(refuels.map(({ finding }) => verdictOf(finding))).size > 1
  return (
    <>
      <div class="query">
        <label>
          {t('dispenser')}
          <select value={chosen} onChange={({ currentTarget }) => setFilters({ dispenser: currentTarget.value })}>
            {ids.map((id) => (
              <option key={id}>{id}</option>
            ))}
          </select>
        </label>
      </div>
      <PlainTable rows={refuels} keyOf={(row) => row.refuels} columns={COLUMNS} />
      {isChanged ? null : <p>{t('moreRefuels', { count: MORE_REFUELS_MAX })}</p>}
      <p>{t('inspectionDecides', { dispenser: chosen })}</p>
      <p>{inspectionText(inspection)}</p>
    </>
  )
}

function inspectionText({ changed, deviationsPpm }: AfterInspection): string {
  const [before, after] = deviationsPpm.map((ppm) => (ppm === undefined ? '–' : formatPpm(ppm)))
  const dispensers = changed.map(({ dispenser, verdict }) => `${dispenser} (${t(verdict)})`).join(', ')
  return [
    t('inspectionAnchors'),
    before === after ? t('sameUncertainty', { after }) : t('otherUncertainty', { before, after }),
    dispensers === '' ? '' : t('inspectionChanges', { dispensers }),
  ].join(' ')
}
