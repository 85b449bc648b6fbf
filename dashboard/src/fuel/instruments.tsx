import { type PumpInstrument, pumpInstruments } from '../../../src/apps/fuel/browser.js'
import type { JudgedStation } from '../../../src/contracts/fuel/v1-1/queries.js'
import { InstrumentLink, legalColumn } from '../instrument/columns.js'
import { REGISTER_MS, readRegister } from '../instrument/register.js'
import { useCurrent } from '../live.js'
import { Card } from '../parts/card.js'
import { type Column, Table } from '../parts/table.js'
import { t } from '../texts.js'
import { PumpMark } from './pumps.js'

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
  const { data, error } = useCurrent(
    async () => (await readRegister({ place: of.station }))?.instruments ?? [],
    of.station,
    REGISTER_MS,
  )
  if (error === undefined && !data?.length) return null
  const label = t('stationInstruments')
  return (
    <Card title={label}>
      {data ? (
        <Table label={label} rows={pumpInstruments(of, data)} keyOf={(it) => it.instrument} columns={COLUMNS} />
      ) : (
        <p class="problem">{error}</p>
      )}
    </Card>
  )
}
