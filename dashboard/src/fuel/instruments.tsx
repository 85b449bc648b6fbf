import { type PumpInstrument, pumpInstruments } from '../../../src/apps/fuel/browser.ts'
import type { JudgedStation } from '../../../src/contracts/fuel/model.ts'
import { InstrumentLink, legalColumn } from '../instrument/columns.tsx'
import { readRegister } from '../instrument/register.ts'
import { RECOUNT_MS, useCurrent } from '../live.ts'
import { Card } from '../parts/card.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { t } from '../texts.ts'
import { PumpMark } from './pumps.tsx'

const COLUMNS: readonly Column<PumpInstrument>[] = [
  {
    title: t('pump'),
    cell: ({ pump, flagged }) => (flagged ? <PumpMark of={flagged} /> : pump ? `${t('pump')} ${pump}` : '–'),
    csv: ({ pump }) => ({ [t('pump')]: pump ?? undefined }),
  },
  { title: t('instrument'), cell: ({ instrument }) => <InstrumentLink id={instrument} /> },
  { title: t('type'), cell: ({ type }) => type },
  { title: t('serial'), cell: ({ serial }) => serial ?? '–' },
  legalColumn((row) => row),
]

/** Lists the instruments that an authority has registered at a station, if there are any. */
export function StationInstruments({ of }: { readonly of: JudgedStation }) {
  const found = useCurrent(
    async () => (await readRegister({ place: of.station }))?.instruments ?? [],
    of.station,
    RECOUNT_MS,
  )
  if (found.error === undefined && !found.data?.length) return null
  const label = t('stationInstruments')
  return (
    <Card title={label}>
      <Loaded of={found}>
        {(rows) => (
          <Table label={label} rows={pumpInstruments(of, rows)} keyOf={(it) => it.instrument} columns={COLUMNS} />
        )}
      </Loaded>
    </Card>
  )
}
