import { readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { strToU8, zipSync } from 'fflate'
import { describe, expect, it } from 'vitest'
import { monthsAgoMs, SHORT, statement, withRows } from '../../support/statements.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** `etalon fuel survey` needs no network. */

interface Result {
  station: string
  address: string
  product: string
  method: string
  verdict: string
  deviationPpm: number
  uncertaintyPpm: number
  detectablePpm: number
  refuels: number
  contrast?: { when: string; month: string | null }
  creditPpm?: number
}
interface Survey {
  stations: Result[]
  refuels: number
  unjudged: { stations: number; litres: number }
  detectable: { bestPpm: number | null; medianPpm: number | null }
  files: { joined?: object; dropped: { reason: string; count: number; lines: number[] }[] }[]
}

const at = temporaryFolder()
let files = 0
function file(content: string | Uint8Array): string {
  const path = at(`${++files}.csv`)
  writeFileSync(path, content)
  return path
}

async function survey(content: string | Uint8Array, ...more: string[]): Promise<Survey> {
  const outcome = await inProcess('fuel', 'survey', file(content), ...more, '--json')
  expect(outcome.stderr).toBe('')
  return lastJson(outcome) as unknown as Survey
}

const leads = ({ stations }: Survey) =>
  stations.filter(({ verdict }) => verdict === 'lead').map(({ station }) => station)
const figures = ({ stations }: Survey) => stations.map((it) => [it.deviationPpm, it.uncertaintyPpm, it.refuels])
const reasons = ({ files: all }: Survey) =>
  Object.fromEntries(all.flatMap(({ dropped }) => dropped.map(({ reason, lines }) => [reason, lines])))

const ODOMETER = { method: 'odometer', noise: 0.08, habit: 0.01, vehicles: 60 } as const
const HONEST = { shortage: () => 0 }

describe('a survey', () => {
  it.each([
    ['level', {}],
    ['counter', { method: 'counter', noise: 0.07 }],
    ['odometer', { ...ODOMETER, shortage: ({ id }) => (id === SHORT ? 0.15 : 0) }],
    ['level', { saturates: true }],
  ] satisfies [string, Parameters<typeof statement>[0]][])(
    'finds the under-delivering station and its shortage with the %s method',
    async (method, fleet) => {
      const found = await survey(statement(fleet))
      const [first] = found.stations as [Result]
      expect([leads(found), first.method, first.product]).toEqual([[SHORT], method, 'diesel'])
      expect((first.creditPpm ?? 0) > 10_000).toBe('saturates' in fleet)
      const truePpm = 1e6 * Math.log(method === 'odometer' ? 0.85 : 0.9)
      expect(Math.abs(first.deviationPpm - (first.creditPpm ?? 0) - truePpm)).toBeLessThan(2.5 * first.uncertaintyPpm)
      expect(leads(await survey(statement({ ...fleet, ...HONEST })))).toEqual([])
    },
  )

  it('usually detects a shortage at the reported detection limit, and usually misses one half that size', async () => {
    const atShort = async (share: number, seed: number) => {
      const { stations } = await survey(
        statement({ vehicles: 15, shortage: ({ id }) => (id === SHORT ? share : 0) }, seed),
      )
      return stations.find(({ station }) => station === SHORT) as Result
    }
    const found = { whole: 0, half: 0 }
    for (let seed = 10; seed < 40; seed++) {
      const share = (await atShort(0, seed)).detectablePpm / 1e6
      if ((await atShort(share, seed)).verdict === 'lead') found.whole += 1
      if ((await atShort(share / 2, seed)).verdict === 'lead') found.half += 1
    }
    expect(found.whole).toBeGreaterThanOrEqual(22)
    expect(found.half).toBeLessThanOrEqual(5)
  })

  it('reports a lower sensitivity and accuses no station if route differences affect consumption', async () => {
    const routes = (spread: number) =>
      statement({ ...ODOMETER, shortage: ({ id }) => spread * (((Number(id) * 7) % 16) / 7.5 - 1) })
    const [even, hilly] = [await survey(routes(0)), await survey(routes(0.14))]
    expect(leads(hilly)).toEqual([])
    expect(hilly.detectable.bestPpm).toBeGreaterThan(2 * (even.detectable.bestPpm ?? Number.NaN))
  })

  it('does not mistake higher winter consumption for a shortage at a station that is used only in winter', async () => {
    const isWinter = (time: string) => Date.parse(`${time}Z`) < monthsAgoMs(4)
    const text = statement({
      ...ODOMETER,
      vehicles: 120,
      shortage: (_, timeMs) => (timeMs < monthsAgoMs(4) ? 0.15 : 0),
    })
    const moved = withRows(text, (cells) =>
      cells[3] === SHORT && !isWinter(cells[2] ?? '') ? cells.with(3, '7') : undefined,
    )
    const winterOnly = (await survey(moved)).stations.find(({ station }) => station === SHORT)
    expect(winterOnly?.verdict).toBe('inconclusive')
    expect(winterOnly?.deviationPpm).toBeGreaterThan(-50_000)
  })

  it('compares ethanol refuels only with each other, so that their higher volume does not look like a shortage', async () => {
    const text = withRows(statement({ ...ODOMETER, ...HONEST }), (cells) =>
      ['1001', '1002', '1003'].includes(cells[3] ?? '')
        ? cells.with(7, 'ETANOL').with(8, (1.4 * Number(cells[8])).toFixed(2))
        : undefined,
    )
    const found = await survey(text)
    expect([leads(found), new Set(found.stations.map(({ product }) => product)).size]).toEqual([[], 2])
  })

  it('does not blame a station for three drivers who cheat there', async () => {
    const text = statement({ shortage: ({ id }, _, vehicle) => (id === SHORT && vehicle < 3 ? 0.3 : 0) })
    expect(leads(await survey(text))).toEqual([])
  })

  it('distinguishes the stations of a chain, even if they share an id', async () => {
    const { stations } = await survey(withRows(statement(), (cells) => cells.with(3, 'H390')))
    expect([stations.length, stations[0]?.station, stations[0]?.address]).toEqual([16, 'H390', '4 Airport Road'])
  })

  it.each([
    ['weekends', (timeMs: number) => new Date(timeMs).getUTCDay() % 6 === 0, null],
    ['since', (timeMs: number) => timeMs >= monthsAgoMs(2), new Date(monthsAgoMs(2)).toISOString().slice(0, 7)],
    ['before', (timeMs: number) => timeMs < monthsAgoMs(4), new Date(monthsAgoMs(4)).toISOString().slice(0, 7)],
  ])(
    'detects a shortage limited to certain times by comparing a station with itself: %s',
    async (when, isCheated, month) => {
      const text = statement({
        vehicles: 80,
        shortage: ({ id }, timeMs) => (id === SHORT && isCheated(timeMs) ? 0.12 : 0),
      })
      const found = await survey(text)
      expect([leads(found), found.stations[0]?.contrast]).toMatchObject([[SHORT], { when, month }])
    },
  )

  it('reports no lead for a weekend effect that all stations share, or for over-delivery at weekends', async () => {
    const shortage = ({ id }, timeMs: number) => (new Date(timeMs).getUTCDay() % 6 > 0 ? 0 : id === SHORT ? -0.05 : 0.1)
    expect(leads(await survey(statement({ vehicles: 80, shortage })))).toEqual([])
  })

  it('counts the stations and litres that it cannot judge', async () => {
    const text = withRows(statement(), (cells, i) => (i < 3 ? cells.with(3, `9${i}`).with(8, '31.00') : undefined))
    expect((await survey(text)).unjudged).toMatchObject({ stations: 3, litres: 93 })
  })

  it('explains the reason if none of the stations can be assessed', async () => {
    const { stdout, exit } = await inProcess('fuel', 'survey', file(statement({ vehicles: 2 })))
    expect([exit, stdout]).toEqual([0, expect.stringContaining('none has three vehicles')])
  })
})

describe('the same refuels', () => {
  const text = statement(ODOMETER)
  const rows = text.trimEnd().split('\n').slice(1)
  const cellsOf = rows.map((row) => {
    const [vehicle, driver, moment = '', id, name, address, city, , litres = '', km] = row.split(',')
    const [year, month, day, time] = moment.split(/[- ]/)
    return { vehicle, driver, id, name, address, city, litres, km, year, month, day, time }
  })
  const table = (header: string, row: (cells: (typeof cellsOf)[0]) => string) =>
    [header, ...cellsOf.map(row)].join('\r\n')

  it.each([
    [
      'WEX',
      table(
        'Transaction Date,Transaction Time,Vehicle ID,Merchant Site ID,Merchant Street Address,Product Class,Product,Units,Current Odometer,Adjusted Odometer',
        (it) =>
          `${it.month}/${it.day}/${it.year},${it.time},${it.vehicle},00${it.id},${it.address},Diesel,DSL,${it.litres},${it.km},5`,
      ),
    ],
    [
      'Ticket Log, in Windows-1252 below a title',
      Buffer.from(
        table(
          'Extrato de transações\r\n\r\nDATA TRANSAÇÃO;PLACA;NOME MOTORISTA;TIPO COMBUSTÍVEL;LITROS;HODOMETRO OU HORIMETRO;VALOR EMISSAO;CODIGO ESTABELECIMENTO;NOME ESTABELECIMENTO',
          (it) =>
            `${it.day}/${it.month}/${it.year} ${it.time};${it.vehicle};${it.driver};DIESEL S-10 COMUM;${it.litres.replace('.', ',')};${Number(it.km).toLocaleString('pt-BR')};R$ 1.201,33;${it.id};${it.name}`,
        ),
        'latin1',
      ),
    ],
    [
      'snake_case column titles',
      table(
        'license_plate_no,purchase_date,site_number,fuel_grade,volume_liters,odometer_km',
        (it) => `${it.vehicle},${it.year}-${it.month}-${it.day} ${it.time},${it.id},Diesel,${it.litres},${it.km}`,
      ),
    ],
    [
      'a fuel card export with station names but no ids',
      table(
        'PLACA;DATA;TERMINAL;ESTABELECIMENTO;CIDADE;PRODUTO;DISTANCIA;CONSUMO;UNIDADE;HODOMETRO;QUANTIDADE;CUPOM FISCAL',
        (it) =>
          `${it.vehicle};${it.day}/${it.month}/${it.year};77;${it.name};${it.city};ÓLEO DIESEL;1;1;km/l;${it.km};${it.litres};1`,
      ),
    ],
  ])('give the same survey figures in another export format: %s', async (_, content) => {
    expect(figures(await survey(content))).toEqual(figures(await survey(text)))
  })

  it('give the same figures from two overlapping exports, even if the later one comes first and its rows are reversed', async () => {
    const [header = ''] = text.split('\n')
    const [first, second] = [rows.slice(0, 900), rows.slice(600).reverse()].map((some) => [header, ...some].join('\n'))
    const found = await survey(second ?? '', file(first ?? ''))
    expect(figures(found)).toEqual(figures(await survey(text)))
    const repeats = found.files.flatMap(({ dropped }) =>
      dropped.filter(({ reason }) => reason === 'repeats another row'),
    )
    expect(repeats).toMatchObject([{ count: 300 }])
  })

  it('give the same figures if options specify the columns, the product and the date order', async () => {
    const other = table(
      'Unit,When,Where,Qty,Km',
      (it) => `${it.vehicle},${it.month}/${it.day}/${it.year} ${it.time},${it.id},${it.litres},${it.km}`,
    )
    const columns = ['vehicle=Unit', 'date=When', 'station=3', 'volume=Qty', 'odometer=Km'].flatMap((it) => [
      '--column',
      it,
    ])
    expect(figures(await survey(other, ...columns, '--product', 'diesel', '--dates', 'mdy'))).toEqual(
      figures(await survey(text)),
    )
  })
})

describe('a survey of several files', () => {
  const text = statement()
  const rows = text
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((row) => row.split(','))
  const tableOf = (header: string, some: string[][]) => [header, ...some.map((cells) => cells.join())].join('\n')
  const [header = ''] = text.split('\n')
  const card = (moment = (it: string) => it) =>
    tableOf(
      header.split(',').slice(0, 9).join(),
      rows.map((it) => it.slice(0, 9).with(2, moment(it[2]))),
    )
  const later = (moment: string, minutes: number) =>
    new Date(Date.parse(`${moment}Z`) + minutes * 60_000).toISOString().slice(0, 19)
  const telematics = (minutes: (i: number) => number, some = rows) =>
    tableOf(
      'Asset,Timestamp,Tank level start (%),Tank level end (%)',
      some.map((it, i) => [it[0], later(it[2], minutes(i)), it[9], it[10]]),
    )

  it.each([
    ['minutes', (it: string[]) => it.with(2, it[2].slice(0, 16))],
    ['days', (it: string[]) => it.with(2, it[2].slice(0, 10))],
    ['tenths of litres', (it: string[]) => it.with(8, Number(it[8]).toFixed(1))],
    ['another zone', (it: string[]) => it.with(2, later(it[2], -180))],
  ])('counts a refuel only once, even if one file records it differently (%s)', async (_, coarse) => {
    const copy = tableOf(header, [...rows.slice(200, 500), rows[200]].map(coarse))
    const whole = figures(await survey(text))
    expect([figures(await survey(text, file(copy))), figures(await survey(copy, file(text)))]).toEqual([whole, whole])
  })

  it.each([
    ['some minutes', (i: number) => 2 + (i % 9), card()],
    ['a time zone offset that changes with summer time', (i: number) => (i % 24 < 12 ? -300 : -360), card()],
    ['the time of day, which the statement omits', () => 0, card((it) => it.slice(0, 10))],
  ])('joins a statement and a level log even if their timestamps differ by %s', async (_, minutes, bills) => {
    const found = await survey(telematics(minutes), file(bills))
    expect(figures(found)).toEqual(figures(await survey(text)))
    expect(found.files[0]?.joined).toMatchObject({ refuels: 720, partners: 720 })
  })

  it('assigns no level to a refuel that matches two level rises', async () => {
    const twice = telematics((i) => (i === 0 ? 20 : 0), [rows[0], ...rows])
    const found = await survey(card(), file(twice))
    expect(reasons(found)).toMatchObject({
      'no refuel in a statement fits it, or several do': [2, 3],
      'no other file has a measurement of it': [2],
    })
  })

  it('accepts a column that only one file has, and fails if all files lack a required column or one named by --column', async () => {
    const levels = file(telematics(() => 0).replace('Asset', 'Who'))
    expect(leads(await survey(card(), levels, '--column', 'vehicle=Who'))).toEqual([SHORT])
    const problem = async (...args: string[]) => (await inProcess('fuel', 'survey', ...args)).stderr
    expect(await problem(file(text), file(card()), '--column', 'odometer=Km')).toContain('no file has the column')
    expect(await problem(file(card()), file(card()))).toContain('no column for odometer')
    expect(await problem(levels, levels, '--column', 'vehicle=Who')).toContain('no column for volume')
  })

  it('can read all of the files from a single ZIP archive', async () => {
    const path = file(zipSync({ 'card.csv': strToU8(card()), 'levels.csv': strToU8(telematics(() => 3)) }))
    const found = lastJson(
      await inProcess('fuel', 'survey', path, '--part', 'card.csv', '--part', 'levels.csv', '--json'),
    )
    expect(figures(found as unknown as Survey)).toEqual(figures(await survey(text)))
  })
})

describe("a survey's row filter", () => {
  it('lists each unusable row with a reason, and keeps all other rows', async () => {
    // Row i is line i + 2, and the first 24 rows are those of one vehicle.
    const changes: Record<number, (cells: string[]) => string[]> = {
      2: (it) => it.with(9, '999999'),
      5: (it) => it.with(8, '40.00'),
      8: (it) => it.with(7, 'GNV'),
      11: (it) => it.with(3, '').with(4, ''),
      12: (it) => it.with(8, '#REF!'),
      13: (it) => it.with(9, `${it[9]}0`),
      20: (it) => it.with(7, 'Arla 32'),
      21: (it) => it.with(7, 'V-Power'),
      22: (it) => it.with(2, 'soon'),
      23: (it) => it.with(0, ''),
    }
    const text = withRows(statement({ ...ODOMETER, vehicles: 10 }), (cells, i) => changes[i]?.(cells))
    const found = await survey(text)
    expect(reasons(found)).toMatchObject({
      'first refuel of the vehicle': expect.arrayContaining([2]),
      'no odometer': [4],
      'no odometer at the refuel before': [5],
      'round volume or amount, so probably no full tank': expect.arrayContaining([7]),
      'follows a round volume or amount': expect.arrayContaining([8]),
      'gas is not sold by the litre': [10],
      'first refuel after a change of product': [11],
      'no station': [13],
      'no volume': [14],
      'the odometer does not fit the volume at all': expect.arrayContaining([15]),
      'the odometer does not rise': [16],
      'no fuel': [22],
      'unknown product "V-Power" (--product names it)': [23],
      'no date, or one that is not formatted as a date': [24],
      'no vehicle': [25],
    })
    const dropped = found.files[0]?.dropped.reduce((sum, { count }) => sum + count, 0) ?? 0
    expect(found.refuels + dropped).toBe(240)
  })

  it('merges the rows of a refuel that was paid in two parts, or cancelled and rebooked', async () => {
    const text = statement(ODOMETER)
    const parts = withRows(text, (cells, i) => {
      const litres = Number(cells[8])
      const volumes = { 3: [litres - 10.25, 10.25], 7: [77.7, -77.7, litres] }[i]
      const minute = (n: number) => new Date(Date.parse(`${cells[2]}Z`) + n * 60_000).toISOString().slice(0, 19)
      return volumes && [volumes.map((it, n) => cells.with(2, minute(n)).with(8, it.toFixed(2)).join()).join('\n')]
    })
    expect(figures(await survey(parts))).toEqual(figures(await survey(text)))
  })
})

describe('a file that cannot be surveyed', () => {
  const HEADER = 'Vehicle,Date,Station,Product,Litres,Odometer\n'

  it.each([
    ['', [], 'the file is empty'],
    [HEADER, [], 'no row is a refuel'],
    [
      `${HEADER}a,soon,x,Diesel,31,500`,
      [],
      'the most common reason is: no date, or one that is not formatted as a date (line 2)',
    ],
    ['Vehicle,Date,Station,Product,Litres\na,2026-01-01,x,Diesel,31', [], 'no column for odometer or counter'],
    [`${HEADER}a,03/04/2026,x,Diesel,31,500`, [], '"03/04/2026" is ambiguous: the day or the month could come first'],
    [`${HEADER}a,2026-01-01,x,Diesel,31,500`, ['--column', 'plate=1'], 'invalid --column "plate=1"'],
    [`${HEADER}a,2026-01-01,x,Diesel,31,500`, ['--product', 'water'], 'invalid --product "water"'],
    [`${HEADER}a,2026-01-01,x,Diesel,31,500`, ['--from', '2026-13'], 'invalid --from "2026-13"'],
    [`${HEADER.trim()},CNPJ\na,2026-01-01,x,Diesel,31,500,1.23457E+13`, [], 'line 2: a spreadsheet has rounded'],
  ])(
    'is rejected with a message that states what is wrong with the file or the options (case %#)',
    async (content, options, cause) => {
      const { exit, stderr } = await inProcess('fuel', 'survey', file(content), ...options)
      expect([exit, stderr]).toEqual([2, expect.stringContaining(cause)])
    },
  )

  it.each([
    [3, 'is larger than 2 GiB'],
    [1.9, 'the file is not text'],
  ])('is rejected with a specific error even if it is %s GiB of mostly binary data', async (size, cause) => {
    const path = file(HEADER)
    truncateSync(path, Math.round(size * 2 ** 30))
    expect((await inProcess('fuel', 'survey', path)).stderr).toContain(cause)
  })
})

describe('the survey page', () => {
  it('plots each station, escapes names, and contains no licence plate or driver', async () => {
    const text = withRows(statement(), (cells) => (cells[3] === SHORT ? cells.with(4, '<script>\u001b[2J') : undefined))
    const { stdout } = await inProcess('fuel', 'survey', file(text), '--page', at('page.html'))
    const page = readFileSync(at('page.html'), 'utf8')
    expect(page.match(/<circle /g)).toHaveLength(16)
    expect(page).toContain('Lead: diesel at 1004, &#60;script&#62;')
    expect(page).not.toMatch(/<script|QZX|Driver /)
    expect(stdout).toContain('<script>\\u001b[2J')
  })
})
