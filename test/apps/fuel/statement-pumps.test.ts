import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { pumpInNote } from '../../../src/apps/fuel/readers/drivers/note.ts'
import { readStatement } from '../../../src/apps/fuel/readers/statement.ts'
import { distinct } from '../../../src/apps/fuel/surveys/observations.ts'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()
let files = 0
function file(...lines) {
  const path = at(`f${++files}.csv`)
  writeFileSync(path, `${lines.join('\n')}\n`)
  return path
}

const HEADER = 'Vehicle;Date;Station ID;Product;Litres;Odometer'
const row = (day, pump, litres = 41.37, clock = '08:00') =>
  `T1;2026-03-${10 + day} ${clock};7;Diesel;${litres};${1000 + 500 * day};${pump}`
/** Writes a statement with one refuel a day. */
const statement = (cells, title = 'Pump') => file(`${HEADER};${title}`, ...cells.map((cell, day) => row(day, cell)))
const pumps = async (paths, options = {}) => (await readStatement(paths, options)).refuels.map(({ pump }) => pump)

describe('the pump column of a statement', () => {
  it.each(
    `Pump|Pump Number|PUMP_NO|Pump #|Fuel Pump ID|Dispenser|Fueling Position|Zapfsäule|Säulen-Nr.|Zapfsaeulennummer|Bomba|Nº da bomba|N° de pompe|Surtidor|Numero erogatore|Pompnummer`.split(
      '|',
    ),
  )('is found under "%s"', async (title) => {
    expect(await pumps([statement(['3'], title)])).toEqual(['3'])
  })

  it.each(
    'Pump price|Pump ($)|Pump (gal)|Pump Gallons|Pump total|Pay at pump|Preço bomba|Prix pompe|Hose|Nozzle|Bico'.split(
      '|',
    ),
  )('is not found under "%s"', async (title) => {
    expect(await pumps([statement(['3'], title)])).toEqual([undefined])
  })

  it('is never a nozzle column, except to reproduce an older report', async () => {
    expect(await pumps([statement(['11;3'], 'Bico;Bomba')])).toEqual(['3'])
    const { files } = await readStatement([statement(['11'], 'Bico')])
    expect(files[0].notes).toEqual(['"Bico" numbers nozzles, not pumps, so the refuels count only for their stations'])
    const path = statement(['11'], 'Bico')
    await expect(pumps([path], { column: ['pump=Bico'] })).rejects.toThrow('numbers nozzles, not pumps')
    expect(await pumps([path], { reading: 4 })).toEqual(['11'])
  })

  it('can be chosen or ignored with --column', async () => {
    const path = statement(['3;4'], 'Pump;Lane')
    expect(await pumps([path], { column: ['pump=Lane'] })).toEqual(['4'])
    expect(await pumps([path], { column: ['pump='] })).toEqual([undefined])
  })

  it('has the same number however it is padded', async () => {
    expect(await pumps([statement(['3', '03', '0003', '3.0', '3,00', ' 3 ', '999'])])).toEqual([...'333333', '999'])
  })

  it('keeps the refuel and warns if a cell is no pump number', async () => {
    const cells = ['', 'ask Jo', '0', '1000', '3.5', '-3', '3.000', '3/4']
    const { refuels, files } = await readStatement([statement(cells)])
    expect(refuels.map((it) => 'pump' in it)).toEqual(cells.map(() => false))
    expect(files[0].notes).toEqual([
      '7 rows count only for the station, because the pump is not a number from 1 to 999 ("ask Jo" in line 3)',
    ])
  })

  it.each([1, 2, 3])('is unknown to reading %i, which otherwise gives the same refuels', async (reading) => {
    const path = statement(['3', 'x', ''])
    const [old, now] = [await readStatement([path], { reading }), await readStatement([path])]
    expect(old.files[0].notes).toEqual([])
    expect(old.refuels.map(({ file, ...rest }) => rest)).toEqual(now.refuels.map(({ file, pump, ...rest }) => rest))
  })
})

describe('the pump of a refuel with several rows', () => {
  it.each([
    ['a duplicate without it', [row(0, ''), row(0, 3)], '3'],
    ['a duplicate with another', [row(0, 4), row(0, 3)], undefined],
    ['a cancellation', [row(0, '', 50), row(0, '', -50, '08:05'), row(0, 3, 41.37, '08:06')], '3'],
    ['a second part at another pump', [row(0, 3, 30), row(0, 4, 11.37, '08:10')], undefined],
  ])('after %s', async (_, rows, expected) => {
    for (const lines of [rows, rows.toReversed()]) {
      const path = file(`${HEADER};Pump`, ...lines)
      for (const paths of [[path], [path, file(`${HEADER};Pump`, row(1, 9))]]) {
        const [first] = distinct((await readStatement(paths)).refuels, () => {})
        expect([first.litres.toFixed(2), first.pump]).toEqual(['41.37', expected])
      }
    }
  })

  it('comes from any statement that has it, unless they disagree', async () => {
    const [a, b, c] = [statement(['1', '', '3', '4']), statement(['', '2', '3', '5']), statement(['', '', '', '5'])]
    expect(await pumps([a, b, c])).toEqual(['1', '2', '3', undefined])
    expect(await pumps([c, b, a])).toEqual(['1', '2', '3', undefined])
  })

  it('survives a join with telematics, whose own pump column is ignored', async () => {
    const events = file(
      'Vehicle;Date;Level before;Level after;Pump',
      ...[10, 11].map((day) => `T1;2026-03-${day} 08:02;20;80;1`),
    )
    const { refuels } = await readStatement([events, statement(['3', ''])])
    expect(refuels.map(({ rise, pump }) => [rise, pump])).toEqual([
      [60, '3'],
      [60, undefined],
    ])
  })
})

it("reads a statement with a spreadsheet's serial dates", async () => {
  const { refuels } = await readStatement([file(HEADER, 'T1;46091,25;7;Diesel;41,5;1000')])
  expect(refuels).toMatchObject([{ timeMs: Date.UTC(2026, 2, 10, 6) }])
})

describe("a driver's note", () => {
  it.each([
    'pump 3',
    'Pump #03, 45 l',
    'PUMP3',
    'pump no. 3.',
    'to the doctor\npump: 3',
    'pump 3 E10',
    'pump 3 and a coffee',
    'pump 3, then paid for pump 3',
    'Säule 3',
    'Säule 3'.normalize('NFD'),
    'Zapfsaeule Nr. 3',
    'bomba nº 3',
    'pompe n°3',
    'surtidor 3',
    'erogatore 3',
  ])('names pump 3 in %j', (note) => {
    expect(pumpInNote(note)).toBe('3')
  })

  it.each([
    '3',
    'pump price 3',
    'pump 3.49',
    'pump 40 l',
    'pump 50€',
    'pump 3a',
    'pump 3 or 4',
    'pump 3/4',
    'pump 3?',
    'pump 3, then pump 4',
    'pump 0',
    'pump 1234',
    'new water pump 120',
    'Wasserpumpe 120',
    'heatpump 3',
    'bico 3',
    'bomba 3 bico 11',
    'pump 3, 4',
    'pump 3 (maybe 4)',
    'Säule 3 bzw. 4',
    '2 or pump 3',
  ])('names no pump in %j', (note) => {
    expect(pumpInNote(note)).toBeUndefined()
  })
})
