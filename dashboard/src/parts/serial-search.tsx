import type { LegalStanding } from '../../../src/metrology/rules/pki/legal-status.ts'
import { InstrumentLink, legalColumn } from '../instrument/columns.tsx'
import { readStanding } from '../instrument/register.ts'
import { useData } from '../live.ts'
import { type FoundInstrument, findInstruments, isNamed } from '../search/instruments.ts'
import { t } from '../texts.ts'
import { Loaded } from './loaded.tsx'
import { type Column, Table } from './table.tsx'

interface Row extends FoundInstrument {
  readonly standing: LegalStanding | undefined
}

const COLUMNS: readonly Column<Row>[] = [
  { title: t('instrument'), cell: ({ instrument }) => <InstrumentLink id={instrument} /> },
  { title: t('type'), cell: ({ type }) => type },
  { title: t('serial'), cell: ({ serial }) => serial || '–' },
  legalColumn<Row>(({ standing }) => standing),
]

/** The instruments with this serial number or id, in any case. */
export function WithSerial({ serial }: { readonly serial: string }) {
  const found = useData(async () => {
    const { instruments, gaps } = await findInstruments(serial)
    const rows: Row[] = []
    for (const it of instruments.filter((it) => isNamed(serial, it)))
      rows.push({ ...it, standing: await readStanding(it.instrument) })
    return { rows, gaps }
  }, serial)
  return (
    <Loaded of={found}>
      {({ rows, gaps }) => (
        <>
          <Table label={t('instruments')} rows={rows} keyOf={(it) => it.instrument} columns={COLUMNS} isFiltered />
          {gaps.length > 0 && <p class="note">{gaps.join(' ')}</p>}
        </>
      )}
    </Loaded>
  )
}
