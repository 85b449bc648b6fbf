import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { deflateSync } from 'node:zlib'
import { zipSync } from 'fflate'
import { describe, expect, it, onTestFinished } from 'vitest'
import { readTableText, rowsOf, TABLE_BYTES_MAX, tableTextOf } from '../../../../src/apps/tables/records.ts'
import { TableFile } from '../../../../src/apps/tables/table-file.ts'
import { Budget, PARTS_MAX, UNPACKED_BYTES_MAX } from '../../../../src/apps/unwrap/part.ts'
import { pdfParts } from '../../../../src/apps/unwrap/pdf.ts'
import { readIntervals, readMeterList } from '../../../../src/entries/readers.ts'
import { verifyEvidence } from '../../../../src/entries/verify.ts'
import { temporaryFolder } from '../../../cli/support.ts'
import { BEGIN, END, key, stationRecord } from '../../../contracts/pki-station.ts'
import { testKey } from '../../../contracts/pki-support.ts'
import { spkiOf } from '../../../support/field-files.ts'

const at = temporaryFolder()

const zip = (files: Record<string, string | Uint8Array>, level: 0 | 1 = 1): Buffer =>
  Buffer.from(
    zipSync(Object.fromEntries(Object.entries(files).map(([name, it]) => [name, Buffer.from(it)])), { level }),
  )

function workbook(
  sheets: Record<string, string>,
  { format = 'General', settings = '', strings = '', merged = '' } = {},
): Buffer {
  const names = Object.keys(sheets)
  const links = [...names, 'styles', 'sharedStrings'].map(
    (it) => `<Relationship Id="${it}" Type="x/${it}" Target="${it}.xml"/>`,
  )
  const ranges = merged
    .split(' ')
    .filter(Boolean)
    .map((it) => `<mergeCell ref="${it}"/>`)
  return zip({
    'xl/workbook.xml': `<workbook>${settings}${names.map((it) => `<sheet name="${it}" r:id="${it}"/>`).join('')}</workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${links.join('')}</Relationships>`,
    'xl/styles.xml': `<s><numFmts><numFmt numFmtId="164" formatCode='${format}'/></numFmts><cellXfs><xf numFmtId="164"/><xf numFmtId="22"/></cellXfs></s>`,
    'xl/sharedStrings.xml': `<sst>${strings}</sst>`,
    ...Object.fromEntries(
      names.map((it) => [`xl/${it}.xml`, `<w><x:sheetData>${sheets[it]}</x:sheetData>${ranges.join('')}</w>`]),
    ),
  })
}
const numberRow = (value: number | string): string => `<row><c><v>${value}</v></c></row>`

describe('a workbook', () => {
  it.each([
    ['0.30000000000000004', 'General', '0.3'],
    ['0.0999999999999091', 'General', '0.1'],
    ['1.234', '0.0', '1.2340'],
    ['2.5', '0', '2.5'],
    ['1234', '#,##0', '1234'],
    ['1.23456789012E11', '0.00E+00', '123456789012'],
    ['123456789012345678', '0', '1.23456789012346E+17'],
    ['4711', '00000000', '00004711'],
    ['4711', '000000;@', '004711'],
    ['47', '"SN-"0000', 'SN-0047'],
    ['0.575', '0%', '57.5 %'],
    ['1500', '0.0," MWh"', '1.5 MWh'],
    ['46023', 'dd.mm.yyyy', '2026-01-01'],
    ['46023.010416666', 'm/d/yy h:mm', '2026-01-01 00:15:00'],
    ['46023.999999999', 'm/d/yy h:mm', '2026-01-02 00:00:00'],
    ['46023.5', 'yyyy-mm-dd"T"hh:mm"Z"', '2026-01-01 12:00:00Z'],
    ['0.75', 'h:mm AM/PM', '18:00:00'],
    ['1', '[h]:mm', '24:00:00'],
    ['20341231235959', 'dd.mm.yyyy', '########'],
  ])('with the cell value %s in the number format %s is read as %s', async (value, format, text) => {
    expect(await tableTextOf(workbook({ a: numberRow(value) }, { format }))).toBe(`${text}\n`)
  })

  it.each([
    ['<c s="1"><v>44561</v></c>', '<workbookPr date1904="1"/>', '2026-01-01 00:00:00'],
    ['<c t="e"><f>A9</f><v>#REF!</v></c>', '', '#REF!'],
    ['<c t="str"><v>&#134071;&#228;</v></c>', '', '𠮷ä'],
    ['<c><f>1-1</f><v>0</v></c>', '', '0'],
    ['<c><f>1+1</f><v/></c>', '', '#NOT_CALCULATED!'],
    ['<c><f>1+1</f><v>0</v></c>', '<calcPr fullCalcOnLoad="1"/>', '#NOT_CALCULATED!'],
  ])('with the cell %s and the settings %j is read as %s', async (cell, settings, text) => {
    expect(await tableTextOf(workbook({ a: `<row>${cell}</row>` }, { settings }))).toBe(`${text}\n`)
  })

  it('keeps its row numbers and cell positions, whether it is read from memory or from a file', async () => {
    const strings = '<si><r><t>a;&quot;</t></r><r><t>_x000D_\nb</t></r><rPh><t>no</t></rPh></si>'
    const a = '<row r="2"><c r="B2" t="s"><v>0</v></c></row><row r="5"><c t="inlineStr"><is><t>007</t></is></c></row>'
    const bytes = workbook({ a }, { strings })
    const expected = [
      { line: 2, cells: ['', 'a;"\nb'] },
      { line: 5, cells: ['007', ''] },
    ]
    expect(rowsOf(await tableTextOf(bytes))).toEqual(expected)
    const folder = mkdtempSync(join(tmpdir(), 'etalon-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(join(folder, 'list'), bytes)
    const rows = []
    for await (const row of (await TableFile.open(join(folder, 'list'))).rows()) rows.push(row)
    expect(rows).toEqual(expected)
  })

  it('with several non-empty sheets is read only if a sheet is selected', async () => {
    const book = workbook({ a: numberRow(1), b: numberRow(2), c: '' })
    await expect(tableTextOf(book)).rejects.toThrow('it has 2 sheets: "a", "b"')
    expect(await tableTextOf(zip({ book }), { part: 'b' })).toBe('2\n')
    expect(await tableTextOf(zip({ book, other: '3' }), { part: 'book/b' })).toBe('2\n')
    await expect(tableTextOf(workbook({ a: numberRow(1) }), { part: 'b' })).rejects.toThrow('no sheet "b", only "a"')
    await expect(tableTextOf(Buffer.from('1'), { part: 'b' })).rejects.toThrow('it is not a workbook')
  })
})

describe('merged cells', () => {
  const cell = (text: string) => `<c t="${/^[\d.]+$/.test(text) ? 'n' : 'str'}"><v>${text}</v></c>`
  const sheet = (merged: string, ...rows: readonly string[]) =>
    workbook({ a: rows.map((row) => `<row>${row.split(';').map(cell).join('')}</row>`).join('') }, { merged })
  const hours = (row: (i: number, time: string) => string) =>
    Array.from({ length: 24 }, (_, i) => row(i, `${String(i).padStart(2, '0')}:00`))
  async function totalOf(bytes: Buffer, options = {}): Promise<number> {
    const { energy } = await readIntervals(await tableTextOf(bytes), { zone: 'UTC', ...options })
    return energy.energyWattHour.reduce((a, b) => a + b)
  }

  it.each([
    ['text that spans rows', 'B1:B2', ['a;gas', 'b;'], 'a;gas\nb;gas\n'],
    ['a number that spans rows', 'B1:B2', ['a;5', 'b;'], 'a;5\nb;#MERGED!\n'],
    ['a record that is two rows high', 'A1:A2 B1:B2', ['a;5', ';', 'b;6'], 'a;5\n\nb;6\n'],
    ['a heading', 'A1:B1', ['March;', 'time;kWh'], 'March;\ntime;kWh\n'],
    ['a title above values', 'B1:C1', ['time;energy;', 'noon;5;W'], 'time;energy;\nnoon;5;W\n'],
    ['a title above titles', 'B1:C1', [';energy;', 'time;in;out'], ';energy;energy\ntime;in;out\n'],
  ])('yield the expected table text if they contain %s', async (_, merged, rows, text) => {
    expect(await tableTextOf(sheet(merged, ...rows))).toBe(text)
  })

  it('may give several intervals the same date or meter id, but are rejected if they contain an energy value', async () => {
    const rows = hours((i, time) => `${i === 0 ? '4711;2026-02-17' : ';'};${time};${i === 5 ? '' : 0.5}`)
    const header = 'Meter;Date;Start;Consumption kWh'
    await expect(totalOf(sheet('A2:A25 B2:B25 D6:D7', header, ...rows))).rejects.toThrow('line 7: a value is merged')
    expect(await totalOf(sheet('A2:A25 B2:B25', header, ...rows), { from: '2026-02-17T06:00' })).toBe(9_000)
  })

  it('in a group heading determine whether each column is consumption or feed-in', async () => {
    const rows = hours((_, time) => `2026-02-17 ${time};W;0.5;W;2`)
    const bytes = sheet('A1:A2 B1:C1 D1:E1', 'Start;Consumption;;Feed-in;', ';Status;kWh;Status;kWh', ...rows)
    expect([await totalOf(bytes), await totalOf(bytes, { direction: 'export' })]).toEqual([12_000, 48_000])
    await expect(totalOf(bytes, { column: '5', direction: 'import' })).rejects.toThrow('which is not consumption')
  })

  it('in a meter list set the type of every meter that they span, overriding the default type', async () => {
    const rows = ['gas meter;17', ';18', ';'].map((cells, i) => `m${i};${spkiOf(testKey('p256', i + 1))};${cells}`)
    writeFileSync(at('list.xlsx'), sheet('C2:C4 D3:D4', 'instrument;public-key;type;approval', ...rows))
    const found = []
    for await (const row of readMeterList(at('list.xlsx'), { type: 'energy meter' })) found.push(row)
    const gas = { meter: { type: 'gas meter' } }
    expect(found).toMatchObject([gas, gas, { problem: expect.stringContaining('merged') }])
  })
})

describe('a ZIP archive', () => {
  /** Returns an archive that does not say that the name of its first file is in UTF-8. */
  function unflagged(name: string): Buffer {
    const bytes = zip({ [name]: '1', other: '2' })
    bytes.writeUInt16LE(0, bytes.indexOf('PK\x01\x02') + 8)
    return bytes
  }

  it.each<[string, Buffer, string?]>([
    ['an absolute path', zip({ '/export/a.csv': '1' })],
    ['a drive letter and a ../ path', zip({ 'C:\\a.csv': '1', '../b.csv': '2' }), 'C:/a.csv'],
    ['its root as an entry', zip({ '/': '', a: '1', '._a': '2' })],
    ['padding at its end', Buffer.concat([zip({ a: '1' }), Buffer.alloc(500)])],
    ['a name in UTF-8', unflagged('Zähler.csv'), 'Zähler.csv'],
    ['a name as macOS writes it', unflagged('Zähler.csv'.normalize('NFD')), 'Zähler.csv'],
    ['a name as 0.3.0 showed it', unflagged('Zähler.csv'), 'Z├ñhler.csv'],
  ])('can be read even if it has %s', async (_, bytes, part) => {
    expect(await tableTextOf(bytes, { part })).toBe('1')
  })

  it('may exceed the size limit for tables, as long as the table inside it is within the limit', async () => {
    writeFileSync(at('large.zip'), zip({ a: '1', 'scan.jpg': new Uint8Array(TABLE_BYTES_MAX) }, 0))
    expect(await readTableText(at('large.zip'))).toBe('1')
  })
})

it('an HTML or XML file is recognized by its content, and is refused as a table', () => {
  for (const start of [
    '<html>',
    '\n<TABLE border=1>',
    '<!DOCTYPE html>',
    '<?xml version="1.0"?>',
    'MIME-Version: 1.0',
  ]) {
    expect(() => rowsOf(`${start}\n<tr><td>1</td></tr>`)).toThrow('a web page (HTML) or XML')
  }
  expect(rowsOf('<date>,<kWh>\n1,2')).toHaveLength(2)
})

/** Returns an archive with a changed field in its directory. */
function withField(offset: number, value: number): Buffer {
  const bytes = zip({ a: '1'.repeat(1_000) })
  bytes.writeUInt32LE(value, bytes.indexOf('PK\x01\x02') + offset)
  return bytes
}
const OLE = Buffer.from('d0cf11e0a1b11ae1', 'hex')

it.each<[string, Uint8Array]>([
  ['(xls)', OLE],
  ['it is encrypted', Buffer.concat([OLE, Buffer.from('EncryptedPackage', 'utf16le')])],
  ['it is encrypted', withField(8, 0x8_0001)],
  ['(ods)', zip({ 'META-INF/manifest.xml': '', 'content.xml': '' })],
  ['it is empty', zip({})],
  ['it has 2 files', zip({ a: '1', b: '2' })],
  ['damaged or cut off', zip({ a: '1' }).subarray(0, 50)],
  ['checksum of a is wrong', withField(16, 1)],
  ['too many bytes', withField(24, 10)],
  ['bytes when unpacked', withField(24, UNPACKED_BYTES_MAX + 1)],
  ['4096 entries', zip(Object.fromEntries(Array.from({ length: PARTS_MAX + 1 }, (_, i) => [i, ''])), 0)],
  ['3 wrappers', zip({ a: zip({ a: zip({ a: zip({ a: '1' }) }) }) })],
  ['bytes as text', workbook({ a: '<row r="1000000"><c r="XFD1000000"><v>1</v></c></row>' })],
  ['8000000 merged cells', workbook({ a: '<row r="999"><c><v>1</v></c></row>' }, { merged: 'A1:XFD999' })],
  ['out of order', workbook({ a: `${numberRow(1)}<row r="1"/>` })],
])('an unusable table is refused with "%s"', async (message, bytes) => {
  await expect(tableTextOf(bytes)).rejects.toMatchObject({
    code: 'cli/bad-table',
    message: expect.stringContaining(message),
  })
})

describe('evidence inside a ZIP or PDF file', () => {
  const record = stationRecord('T1', [BEGIN, END])
  const verify = (bytes: Uint8Array) => verifyEvidence(bytes, { publicKey: key.key })
  const SPEC = '<</F(r.txt)/EF<</F 2 0 R>>>>'
  const NAMED = `/Names<</EmbeddedFiles<</Names[(r.txt)${SPEC}]>>>>`

  function pdf(catalog: string, stream: Buffer = deflateSync(record), page = ''): Buffer {
    const objects = [
      `<</Type/Catalog/Pages 3 0 R${catalog}>>`,
      `<</Filter/FlateDecode/Length ${stream.length}>>\nstream\n${stream.toString('latin1')}\nendstream`,
      '<</Type/Pages/Count 1/Kids[4 0 R]>>',
      `<</Type/Page${page}>>`,
    ].map((it, i) => `${i + 1} 0 obj\n${it}\nendobj\n`)
    const body = `%PDF-1.7\n${objects.join('')}`
    const places = objects.map((it) => `${String(body.indexOf(it)).padStart(10, '0')} 00000 n \n`).join('')
    const end = `xref\n0 5\n0000000000 65535 f \n${places}trailer\n<</Size 5/Root 1 0 R>>\nstartxref\n${body.length}\n%%EOF`
    return Buffer.from(body + end, 'latin1')
  }

  it('gets a verdict that lists the parts that were not checked', async () => {
    const signed = pdf(`${NAMED}/AF[${SPEC}]/AcroForm<</Fields[<</V<</ByteRange[0 1 2 3]>>>>]>>`)
    expect(await verify(zip({ 'a.pdf': signed, 'README.txt': '', '__MACOSX/._a.pdf': '' }))).toMatchObject({
      valid: true,
      wrappers: [
        { format: 'zip', part: 'a.pdf', notChecked: ['"README.txt"'] },
        { format: 'pdf', part: 'r.txt', notChecked: ['the visible pages of the PDF', "the PDF's own signature"] },
      ],
    })
  })

  it('is found in an attachment to a PDF page, and fails verification if it was altered', async () => {
    const bytes = pdf('', deflateSync(record.replace('101.0', '109.0')), `/Annots[<</FS${SPEC}>>]`)
    expect(await verify(bytes)).toMatchObject({ valid: false, records: [{ cryptographic: { verdict: 'bad' } }] })
  })

  it('is refused if the PDF attachment is missing, truncated or too large', async () => {
    await expect(verify(pdf(''))).rejects.toThrow('without attachments')
    await expect(verify(pdf(NAMED, deflateSync(record).subarray(0, -8)))).rejects.toThrow('damaged or cut off')
    const { parts } = await pdfParts(pdf(NAMED), Object.assign(new Budget(), { left: 100 }))
    await expect(parts[0]?.read()).rejects.toThrow('bytes when unpacked')
  })

  it('is refused if the PDF is truncated near its start, in the middle, near its end or in a later revision', async () => {
    const whole = pdf(NAMED)
    const revised = Buffer.concat([whole, Buffer.from('\n2 0 obj\n<</Length 900>>\nstream\nab')])
    for (const bytes of [whole.subarray(0, 60), whole.subarray(0, 300), whole.subarray(0, -40), revised]) {
      await expect(verify(bytes)).rejects.toThrow('damaged or cut off')
    }
  })

  it('is refused with an error that distinguishes an encrypted PDF from a damaged one', async () => {
    const fileOf = (more: string) =>
      Buffer.from(
        `%PDF-1.7\n1 0 obj\n<</Type/ObjStm/N 1/First 4/Filter/FlateDecode/Length 4>>\nstream\nabcd\nendstream\nendobj\ntrailer<<${more}>>`,
      )
    await expect(verify(fileOf('/Encrypt 2 0 R'))).rejects.toThrow('it is encrypted')
    await expect(verify(fileOf(''))).rejects.toThrow('it is damaged')
  })

  it('is refused if the PDF declares too many objects', async () => {
    const xref = '<</Type/XRef/W[0 0 0]/Size 2000000/Length 0>>\nstream\n\nendstream'
    const bytes = Buffer.from(`%PDF-1.7\n1 0 obj\n${xref}\nendobj\nstartxref\n9\n%%EOF`)
    await expect(verify(bytes)).rejects.toThrow('more than 1000000 objects')
  })
})
