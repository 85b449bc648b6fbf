import { formatPpm, withFuelCoverage } from '../format.ts'
import { percentField, stateColumn, Time } from '../parts/cells.tsx'
import { Moment } from '../parts/links.tsx'
import { Mark } from '../parts/mark.tsx'
import { Organization } from '../parts/organization.tsx'
import { type Column, FIRST_ROWS, Table } from '../parts/table.tsx'
import { t } from '../texts.ts'
import type { Dispenser } from './region.ts'

const COLUMNS: readonly Column<Dispenser>[] = [
  { title: t('station'), cell: ({ station }) => station },
  { title: t('dispenser'), cell: ({ dispenser }) => dispenser },
  { title: t('owner'), cell: ({ owner }) => <Organization id={owner} /> },
  { title: t('status'), cell: ({ status }) => <Mark isGood={status === 'in-service'}>{t(status)}</Mark> },
  { title: t('lastInspection'), cell: ({ inspection }) => (inspection === null ? '–' : <Moment at={inspection.at} />) },
  { title: t('by'), cell: ({ inspection }) => (inspection ? <Organization id={inspection.organization} /> : '–') },
  {
    title: t('errorFound'),
    heading: withFuelCoverage(t('errorFound')),
    cell: errorText,
    csv: ({ inspection }) => ({
      ...percentField(t('errorFound'), inspection?.errorPpm),
      ...percentField(t('measurementUncertainty'), inspection?.uncertaintyPpm),
      [t('verdict')]: inspection && t(inspection.passed ? 'passed' : 'failed'),
    }),
  },
  {
    title: t('validUntil'),
    cell: ({ inspection }) => (inspection === null ? '–' : <Time ms={inspection.untilMs} />),
  },
  stateColumn(({ dispenser }) => `fuel/dispensers/${dispenser}`),
]

function errorText({ inspection }: Dispenser): string {
  if (inspection === null) return '–'
  const { errorPpm, uncertaintyPpm, passed } = inspection
  return `${formatPpm(errorPpm, uncertaintyPpm)}, ${t(passed ? 'passed' : 'failed')}`
}

/** All dispensers of a region with their last inspection. */
export const Dispensers = ({ dispensers }: { readonly dispensers: readonly Dispenser[] }) => (
  <Table
    label={t('inspections')}
    rows={dispensers}
    first={FIRST_ROWS}
    keyOf={({ dispenser }) => dispenser}
    columns={COLUMNS}
  />
)
