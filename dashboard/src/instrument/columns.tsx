import type { LegalStanding } from '../../../src/metrology/rules/pki/legal-status.js'
import { Organization } from '../parts/organization.js'
import type { Column } from '../parts/table.js'
import { t } from '../texts.js'
import { keyStatusOf, keyStatusText, StatusMark } from './status.js'

/** How lists show instruments. */

export const instrumentAddress = (id: string): string => `#/instrument/${encodeURIComponent(id)}`

export const InstrumentLink = ({ id }: { readonly id: string }) => <a href={instrumentAddress(id)}>{id}</a>

/** A row of the `instruments` query. Its `status` is that of the default key. */
export interface InstrumentRow {
  readonly instrument: string
  readonly type: string
  readonly operator: string
  readonly status: string
  readonly keys: number
  /** Absent before pki 2.4.0. */
  readonly standing?: LegalStanding | undefined
}

export const legalColumn = <T,>(standingOf: (row: T) => LegalStanding | undefined): Column<T> => ({
  title: t('legalStatus'),
  cell(row) {
    const standing = standingOf(row)
    return standing === undefined ? '–' : <StatusMark of={standing} />
  },
  csv: (row) => ({ [t('legalStatus')]: standingOf(row)?.status }),
})

export const instrumentColumns = (rows: readonly InstrumentRow[]): readonly Column<InstrumentRow>[] => [
  { title: t('instrument'), cell: ({ instrument }) => <InstrumentLink id={instrument} /> },
  { title: t('type'), cell: ({ type }) => type },
  { title: t('operator'), cell: ({ operator }) => (operator === '' ? '–' : <Organization id={operator} />) },
  {
    title: t('status'),
    heading: t('statusOverTime'),
    cell: ({ keys, status, standing }) => (keys === 0 ? '–' : keyStatusText(status, standing)),
    csv: ({ keys, status, standing }) => ({ [t('status')]: keys === 0 ? '' : keyStatusOf(status, standing) }),
  },
  { title: t('keys'), cell: ({ keys }) => keys },
  ...(rows.some(({ standing }) => standing) ? [legalColumn<InstrumentRow>(({ standing }) => standing)] : []),
]
