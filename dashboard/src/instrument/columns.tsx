import type { LegalStanding } from '../../../src/metrology/rules/pki/legal-status.ts'
import type { Column } from '../parts/table.tsx'
import { t } from '../texts.ts'
import { StatusMark } from './status.tsx'

/** How lists show instruments. */

export const instrumentAddress = (id: string): string => `#/instrument/${encodeURIComponent(id)}`

export const InstrumentLink = ({ id }: { readonly id: string }) => <a href={instrumentAddress(id)}>{id}</a>

export const legalColumn = <T,>(standingOf: (row: T) => LegalStanding | undefined): Column<T> => ({
  title: t('legalStatus'),
  cell(row) {
    const standing = standingOf(row)
    return standing === undefined ? '–' : <StatusMark of={standing} />
  },
  csv: (row) => ({ [t('legalStatus')]: standingOf(row)?.status }),
})
