import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import {
  type AnyAction,
  cellsReader,
  checkColumns,
  type Defaults,
  type Fields,
  INSPECTION_FIELDS,
  inspecting,
  LICENCE_FIELDS,
  licensing,
  NO_END_MS,
  OptionUse,
  openList,
  periodOf,
  type RegisterFile,
  type Registry,
  readerFor,
} from '../../../src/apps/meters/index.ts'
import { kindOf } from '../../../src/apps/meters/readers/lists/visit-kinds.ts'
import { temporaryFolder } from '../../cli/support.ts'

/** How the rows of an authority's lists are read, without a network. */

const at = temporaryFolder()
const ms = Date.parse
const registry = {} as Registry
let files = 0

interface Options {
  readonly defaults?: Defaults
  readonly column?: string[]
  readonly deadlineIn?: string
  readonly toYearEnd?: true
  readonly hasKinds?: boolean
}

/** Returns each row's arguments, or why it is refused, and the options that no row used. */
async function read(lines: string[], fields: Fields, actionOf: (list: RegisterFile) => AnyAction, options: Options) {
  const { defaults = {}, column, deadlineIn } = options
  const path = at(`${++files}.csv`)
  writeFileSync(path, lines.join('\n'))
  const list = await checkColumns(await openList(path, fields, column), fields, defaults, deadlineIn)
  const use = new OptionUse(defaults, options)
  const reader = readerFor(actionOf(list), cellsReader(list, defaults, { zone: 'UTC' }, use))
  const requests = await Array.fromAsync(list.rows(), reader)
  return { rows: requests.map((it) => ('args' in it ? it.args : it.reason)), unused: use.unused }
}

function inspections(lines: string[], options: Options = {}) {
  const own = { hasKinds: true, ...options, organization: 'office', deadlineIn: periodOf(options.deadlineIn ?? '') }
  return read(lines, INSPECTION_FIELDS, (list) => inspecting(list, registry, own), options)
}
const inspection = async (header: string, row: string, options?: Options) =>
  (await inspections([header, row], options)).rows[0]
const licence = async (header: string, row: string, options: Options = {}) =>
  (await read([header, row], LICENCE_FIELDS, (list) => licensing(list, registry, 'office'), options)).rows[0]

describe('a period', () => {
  it.each([
    ['2024-01-01', '2y', true, '2026-01-01'],
    ['2024-01-02', '2y', true, '2027-01-01'],
    ['2024-07-01', '6mo', true, '2025-01-01'],
    ['2024-02-29', '1y', undefined, '2025-03-01'],
    ['2024-02-29', '4y', undefined, '2028-02-29'],
    ['2023-03-01', '1y', undefined, '2024-03-01'],
    ['2025-01-31', '1mo', undefined, '2025-03-01'],
  ] as const)('from %s for %s (to the end of the year: %s) ends before %s', async (date, period, toYearEnd, end) => {
    const options = { defaults: { 'valid-for': period }, ...(toYearEnd && { toYearEnd }) }
    expect(await inspection('instrument,date,result', `a,${date},pass`, options)).toMatchObject({ untilMs: ms(end) })
  })

  it.each([
    ['2024-02-29', '1y', '2025-03-01'],
    ['2024-01-31', '1mo', '2024-03-01'],
    ['2024-01-30', '30d', '2024-03-01'],
  ])('for a repair from %s within %s ends before %s', async (date, deadlineIn, end) => {
    expect(await inspection('instrument,date,result', `a,${date},fail`, { deadlineIn })).toMatchObject({
      dueMs: ms(end),
    })
  })

  it.each([
    ['2029', '2030-01-01'],
    ['12/2029', '2030-01-01'],
    ['2.2028', '2028-03-01'],
    ['2028-02', '2028-03-01'],
    ['Dez 2029', '2030-01-01'],
    ['2 years', '2026-05-04'],
  ])('that is valid until %s ends before %s', async (cell, end) => {
    const row = await inspection('instrument,date,result,validity', `a,2024-05-04,pass,${cell}`)
    expect(row).toMatchObject({ untilMs: ms(end) })
  })

  it.each(['13/2029', '12/29', '29'])('is not guessed from %s', async (cell) => {
    expect(await inspection('instrument,date,result,validity', `a,2024-05-04,pass,${cell}`)).toContain('is not a time')
  })
})

describe('a list that etalon saved', () => {
  const OLD = '2026-06-01T00:00:00.000Z'
  const PASS = { defaults: { date: '2026-05-04', result: 'passed', 'valid-for': '2y' } }

  it.each([
    ['instrument,serial,operator,status,expires,deadline', `o::a,7,,rejected,${OLD},${OLD}`],
    ['instrument,operator,status,verified-until', `o::a,maker,active,${OLD}`],
    ['Instrument,Status,Serial number,Legal status,Verified until,Deadline', `o::a,,7,verified,${OLD},${OLD}`],
    ['Messgerät,Art,Status,Seriennummer,Eichstatus,Geeicht bis,Frist', `o::a,scale,,7,rejected,${OLD},${OLD}`],
    ['Instrumento,Estado,Número de série,Situação legal,Verificado até,Prazo', `o::a,,7,repaired,${OLD},${OLD}`],
  ])('with the columns %s states no result, period or deadline', async (header, row) => {
    expect(await inspection(header, row, PASS)).toMatchObject({ instrument: 'o::a', untilMs: ms('2028-05-04') })
    const failed = await inspection(header, row, { defaults: { date: '2026-05-04', result: 'failed' } })
    expect(failed).toMatchObject({ passed: false })
    expect(failed).not.toHaveProperty('dueMs')
  })

  it.each([
    ['instrument,operator,status,expires', 'a,,verified,2026-06-01'],
    ['instrument,expires', `a,${OLD}`],
  ])('is refused if it may have been edited to %s: %s', async (header, row) => {
    await expect(inspection(header, row, PASS)).rejects.toThrow('may have the old values')
    const mapped = await inspection(header, row, { ...PASS, column: ['last-valid-day=expires'] })
    expect(mapped).toMatchObject({ untilMs: expect.toSatisfy((it) => it < ms('2027')) })
  })

  it("is not confused with another program's list", async () => {
    const row = await inspection('instrument,date,result,expires', `a,2026-05-04,pass,${OLD}`)
    expect(row).toMatchObject({ untilMs: ms(OLD) })
    await expect(inspection('instrument,status', 'a,rejected', PASS)).rejects.toThrow('contradict --passed')
  })
})

it('names the options that no row uses', async () => {
  const options = { defaults: { 'valid-for': '2y', kind: 'periodic' }, deadlineIn: '30d', toYearEnd: true } as const
  const lines = ['instrument,date,result,valid until,kind', 'a,2026-05-04,pass,2029,initial']
  expect((await inspections(lines, options)).unused).toEqual([
    '--valid-for',
    '--kind',
    '--deadline-in',
    '--to-year-end',
  ])
  const more = [...lines, 'b,2026-05-04,pass,,', 'c,2026-05-04,fail,,']
  expect((await inspections(more, options)).unused).toEqual([])
})

describe('the kind of an inspection', () => {
  it.each(
    Object.entries({
      initial: ['Initial verification', 'Ersteichung', 'Verificação Inicial'],
      periodic: ['Routine', 'Annual', 'Nacheichung', 'PERIÓDICA', 'Subsequente'],
      'after-repair': ['after-repair', 'Re-inspection', 'Nacheichung nach Instandsetzung', 'Após Reparo', 'Pós-reparo'],
      'spot-check': ['Routine spot check', 'Marktüberwachung', 'Verwendungsueberwachung', 'Fiscalização'],
      complaint: ['Consumer Complaint', 'Befundprüfung', 'Denúncia'],
    }),
  )('is %s for %s', (kind, words) => {
    expect(words.map(kindOf)).toEqual(words.map(() => kind))
  })

  const YEAR = { defaults: { 'valid-for': '1y' } }

  it.each(['Kind', 'Inspection Type', 'Prüfart', 'Anlass', 'Type'])(
    'in the column %s decides on a renewal',
    async (title) => {
      const lines = [
        `instrument,date,result,${title}`,
        'a,2026-05-04,pass,spot check',
        'b,2026-05-04,pass,after repair',
      ]
      const [check, renewal] = (await inspections(lines, YEAR)).rows
      expect(check).toMatchObject({ kind: 'spot-check' })
      expect(check).not.toHaveProperty('untilMs')
      expect(renewal).toMatchObject({ kind: 'after-repair', order: 1, untilMs: ms('2027-05-04') })
      const [refused, kept] = (await inspections(lines, { ...YEAR, hasKinds: false })).rows
      expect(refused).toContain('needs pki 2.5.0')
      expect(kept).toEqual({ ...(renewal as object), kind: undefined })
    },
  )

  it('is not guessed for a pass, and is not the kind of the instrument', async () => {
    const lines = ['instrument,date,result,kind', 'a,2026-05-04,pass,other', 'b,2026-05-04,pass,periodic']
    expect((await inspections(lines, YEAR)).rows[0]).toContain('is not known')
    expect(await inspection(lines[0], 'a,2026-05-04,pass,scale', YEAR)).toMatchObject({ untilMs: ms('2027-05-04') })
  })
})

describe('a licence', () => {
  const HEADER = 'License #,Types,Issued,Expires'
  const ROW = 'R-1,scale,2024-01-15,2060'

  it.each([
    ['License Status', 'Revoked'],
    ['Status', 'SUSPENDED (pending hearing)'],
    ['Status', 'Inactive'],
    ['Status', 'not active'],
    ['Status', 'Expired'],
    ['Status', 'Pending'],
    ['Status', 'widerrufen'],
    ['Status der Befugnis', 'ruhend'],
    ['Situação', 'Suspensa'],
    ['Situação', 'Inativo'],
    ['State', 'Cancelled'],
    ['IsActive', 'False'],
    ['Aktiv', 'nein'],
    ['Revoked', 'yes'],
    ['Widerrufen am', '01.03.2025'],
  ])('is refused if its %s is %s', async (title, cell) => {
    expect(await licence(`${HEADER},${title}`, `${ROW},${cell}`)).toContain(`"${cell}"`)
  })

  it.each([
    ['Status', 'Active'],
    ['Status', 'gültig'],
    ['Situação', 'Ativa'],
    ['Status', ''],
    ['State', 'Ohio'],
    ['Company', 'Suspension Experts'],
    ['Revoked', 'no'],
  ])('is granted if its %s is %s', async (title, cell) => {
    expect(await licence(`${HEADER},${title}`, `${ROW},${cell}`)).toMatchObject({ untilMs: ms('2061-01-01') })
  })

  it('may have expired, if its term has ended too', async () => {
    expect(await licence(`${HEADER},Status`, 'R-1,scale,2020-01-15,2021,Expired')).toMatchObject({
      untilMs: ms('2022'),
    })
  })

  it('has no end only if its list says so', async () => {
    for (const end of ['', 'unbefristet', 'Indeterminado'])
      expect(await licence(HEADER, `R-1,scale,2024-01-15,${end}`)).toMatchObject({ untilMs: NO_END_MS })
    expect(await licence('Mark,Types,Issued,Ends', ROW)).toContain('--valid-for')
  })

  it('may have a mark with spaces, but no name', async () => {
    expect(await licence(HEADER, ROW.replace('R-1', 'BY 123'))).toMatchObject({ repairer: 'office::BY-123' })
    expect(await licence(HEADER, ROW.replace('R-1', 'Miller Scales 2'))).toContain('never sent')
  })
})
