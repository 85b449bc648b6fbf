import { runsPki22 } from '../../../src/apps/records/index.js'
import { defaultKey, type InstrumentRecord, standingOf } from '../../../src/metrology/rules/pki/key-status.js'
import type { NodeStatus } from '../../../src/node/api/responses.js'
import { type InstrumentRow, instrumentColumns } from '../instrument/columns.js'
import { readStanding } from '../instrument/register.js'
import { useData } from '../live.js'
import { get, query } from '../replica.js'
import { t } from '../texts.js'
import { Loaded } from './loaded.js'
import { Table } from './table.js'

/** The maximum number of directory pages to scan for instruments registered before pki 2.2.0 added its serial index. */
const DIRECTORY_PAGES = 20
/** Approximates the contract's rule for serial numbers. It differs only in characters that nobody would type. */
const SERIAL = /^[^"\\\p{Cc}]{1,64}$/u

interface Found {
  readonly rows: readonly InstrumentRow[]
  /** Whether the search may have missed an unindexed instrument with this serial number. */
  readonly isPartial: boolean
}

async function search(serial: string): Promise<Found> {
  if (!SERIAL.test(serial)) return { rows: [], isPartial: false }
  const { contractVersions } = await get<NodeStatus>('status')
  const rows = runsPki22(contractVersions) ? (await query<InstrumentRow[]>('pki', 'bySerial', { serial })).value : []
  if (rows.length > 0) return { rows, isPartial: false }
  const hasDirectory = contractVersions.some((it) => it.inForce && it.name === 'pki' && it.version !== '2.0.0')
  for (let pages = 0, from = {}; hasDirectory && pages < DIRECTORY_PAGES; pages++) {
    const { value: page } = await query<readonly InstrumentRecord[]>('pki', 'directory', from)
    if (page.length === 0) return { rows, isPartial: false }
    for (const record of page.filter((it) => it.serial === serial)) {
      rows.push({ ...record, status: standingOf(record, defaultKey(record)), keys: record.keys.length })
    }
    from = { after: page.at(-1)?.instrument }
  }
  return { rows, isPartial: true }
}

/** The instruments with exactly this serial number. */
export function WithSerial({ serial }: { readonly serial: string }) {
  const found = useData(async (): Promise<Found> => {
    const { rows, isPartial } = await search(serial)
    const judged = rows.map(async (row) => ({ ...row, standing: await readStanding(row.instrument) }))
    return { rows: await Promise.all(judged), isPartial }
  }, serial)
  return (
    <Loaded of={found}>
      {({ rows, isPartial }) => (
        <>
          <Table
            label={t('instruments')}
            rows={rows}
            keyOf={({ instrument }) => instrument}
            columns={instrumentColumns(rows)}
            isFiltered
          />
          {isPartial ? <p class="note">{t('serialPartial')}</p> : null}
        </>
      )}
    </Loaded>
  )
}
