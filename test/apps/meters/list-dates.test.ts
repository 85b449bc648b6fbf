import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { BadRow, cellsReader } from '../../../src/apps/meters/readers/lists/cells.ts'
import { openList } from '../../../src/apps/meters/readers/lists/list-file.ts'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()
let files = 0

function listOf(lines: readonly string[], options: object = {}) {
  writeFileSync(at(`${++files}.csv`), lines.join('\n'))
  return openList(at(`${files}.csv`), { found: ['instrument', 'since', 'until'] }, [], options)
}

/** Returns each row's `since` and the end of its `until`, or why the row is refused. */
async function times(rows: readonly string[], options: { dates?: string; zone?: string } = {}): Promise<string[]> {
  const list = await listOf(['instrument;since;until', ...rows.map((it) => `m;${it}`)], options)
  const cellsOf = cellsReader(list, {}, { zone: 'UTC', ...options })
  return await Array.fromAsync(list.rows(), (row) => {
    try {
      const cells = cellsOf(row)
      return [cells.time('since'), cells.end('until')]
        .flatMap((ms) => (ms ? new Date(ms).toISOString().slice(0, 13) : []))
        .join(' ')
    } catch (error) {
      if (error instanceof BadRow) return error.reason
      throw error
    }
  })
}

it('decides the order of day and month for each column, from any of its rows', async () => {
  expect(await times(['02/12/2025;02/12/2026', '18/11/2025;11/17/2026'])).toEqual([
    '2025-12-02T00 2026-02-13T00',
    '2025-11-18T00 2026-11-18T00',
  ])
})

it('needs --dates where no row shows the order', async () => {
  const rows = ['02/12/2025;', '18.11.2025;', '2025-11-18;']
  expect((await times(rows))[0]).toContain('add --dates dmy or --dates mdy')
  expect((await times(rows, { dates: 'mdy' }))[0]).toBe('2025-02-12T00')
})

it('refuses an ambiguous date if its column contradicts itself or --dates', async () => {
  expect((await times(['02/12/2025;', '18/11/2025;', '11/18/2025;']))[0]).toContain(
    'line 3 puts the day first, but line 4',
  )
  expect((await times(['02/12/2025;', '18/11/2025;'], { dates: 'mdy' }))[0]).toContain('but --dates the month')
})

it('reads serial dates once their epoch is stated', async () => {
  expect((await times(['46091,25;46091']))[0]).toContain('--dates 1900')
  expect(await times(['46091,25;46091'], { dates: '1900' })).toEqual(['2026-03-10T06 2026-03-11T00'])
  expect(await times(['44629;'], { dates: '1904' })).toEqual(['2026-03-10T00'])
})

it('finds the bounds of a day whose midnight the clocks skip', async () => {
  expect(await times(['2017-10-15;2017-10-15'], { zone: 'America/Sao_Paulo' })).toEqual(['2017-10-15T03 2017-10-16T02'])
})

it('never takes row numbers for the ids', async () => {
  expect((await listOf(['_id,id', '7,m-1', '9,m-2'])).columns.get('instrument')).toBe(1)
  expect((await listOf(['ID,Zählernummer', '1,m-1', '2,m-2'])).columns.get('instrument')).toBe(1)
  await expect(listOf(['_id,name', '7,m-1'])).rejects.toThrow('no column has the title')
  await expect(listOf(['id,name', '2,m-1', '1,m-2'])).rejects.toThrow('counts the rows')
  expect((await listOf(['instrument', '1', '2'])).columns.get('instrument')).toBe(0)
})
