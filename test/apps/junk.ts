import { deflateSync } from 'node:zlib'
import { zipSync } from 'fflate'

/** Files that are cheap to make and were costly to read, by the command that reads them. */

const MIB = 1_048_576

/** Repeats a text up to a size, between a beginning and an end. */
export const filled = (unit: string, mib: number, begin = '', end = ''): Buffer =>
  Buffer.concat([
    Buffer.from(begin),
    Buffer.alloc(mib * MIB - ((mib * MIB) % Buffer.byteLength(unit)), unit),
    Buffer.from(end),
  ])

const numbered = (count: number, itemOf: (index: number) => string, separator = ''): string =>
  Array.from({ length: count }, (_, index) => itemOf(index)).join(separator)

export const zip = (files: Record<string, Uint8Array>): Buffer => Buffer.from(zipSync(files, { level: 1 }))

export const workbook = (sheet: Uint8Array, strings: Uint8Array = Buffer.from('<sst/>')): Buffer =>
  zip({
    'xl/workbook.xml': Buffer.from('<workbook><sheets><sheet name="a" r:id="1"/></sheets></workbook>'),
    'xl/_rels/workbook.xml.rels': Buffer.from(
      '<R><R Id="1" Type="x/worksheet" Target="a.xml"/><R Id="2" Type="x/sharedStrings" Target="s.xml"/></R>',
    ),
    'xl/a.xml': sheet,
    'xl/s.xml': strings,
  })

/** Returns a document without a cross-reference table. The first object is its catalog. */
export const pdf = (...objects: readonly (string | Buffer)[]): Buffer =>
  Buffer.concat([
    Buffer.from('%PDF-1.7\n'),
    ...objects.flatMap((it, i) => [Buffer.from(`${i + 1} 0 obj\n`), Buffer.from(it), Buffer.from('\nendobj\n')]),
    Buffer.from('trailer\n<</Root 1 0 R>>\nstartxref\n0\n%%EOF\n'),
  ])

export function pdfAttaching(file: Buffer): Buffer {
  const packed = deflateSync(file, { level: 1 })
  const head = Buffer.from(`<</Length ${packed.length}/Filter/FlateDecode>>\nstream\n`)
  return pdf(
    '<</Type/Catalog/Pages 2 0 R/AF[<</F(a)/EF<</F 3 0 R>>>>]>>',
    '<</Type/Pages/Kids[]/Count 0>>',
    Buffer.concat([head, packed, Buffer.from('\nendstream')]),
  )
}

export const pdfWithLists = (count: number, list: string): Buffer =>
  pdf(
    `<</Type/Catalog/Pages 2 0 R/AF[${numbered(count, (i) => `${i + 3} 0 R `)}]>>`,
    '<</Type/Pages/Kids[]/Count 0>>',
    ...Array<string>(count).fill(list),
  )

type Files = Readonly<Record<string, () => Buffer>>

const TITLES = 'date,vehicle,station,litres\n'
const TABLES: Files = {
  'a line of separators': () => filled(',', 31, TITLES),
  'a row of separators over many lines': () => filled(`"\n"${','.repeat(60_000)}`, 31, TITLES),
  'lines of separators': () => filled(`a${','.repeat(60_000)}\n`, 31, TITLES),
  'lines of short cells': () => filled(`${'ab,'.repeat(20_000)}\n`, 31, TITLES),
  'short lines of short cells': () => filled(`${'ab,'.repeat(30)}\n`, 31, TITLES),
  'lines of numbers': () => Buffer.from(numbered(4_000_000, (i) => `${1e6 + i}${i % 10 === 9 ? '\n' : ','}`)),
  'empty lines': () => filled('\n', 31, TITLES),
  'one line': () => filled('a', 31),
}
const WRAPPERS: Files = {
  'a ZIP archive of zeros': () => zip({ a: filled('\0', 250) }),
  'a PDF document with a column of numbers': () => pdfAttaching(filled('1\n', 250)),
  'a PDF document with a long list': () => pdf(filled('()', 60, '<</Type/Catalog/AF[', ']>>')),
  'a PDF document with many lists': () => pdfWithLists(300, `[${'()'.repeat(100_000)}]`),
  'a PDF document with a long string': () => pdf(filled('a', 100, '<</Type/Catalog/A(', ')>>')),
  'a workbook of empty strings': () => workbook(Buffer.from('<v/>'), filled('<si/>', 200, '<sst>', '</sst>')),
  'a workbook of references': () => workbook(filled('&amp;', 200, '<v>', '</v>')),
  'a workbook of runs': () => workbook(filled('<t>a</t>', 100, '<c><is>', '</is></c>')),
  'a workbook of merged cells': () => workbook(filled('<mergeCell ref="A1"/>', 200, '<s><v>1</v>', '</s>')),
}
const RECEIPT = '{"format":"etalon-receipt-1","a":['
const BLOCK = '{"format":"etalon-block-1","a":['
const padded = (begin: string): Buffer => Buffer.concat([filled('{},', 24, begin, '0]'), filled(' ', 100, '', '}')])
const JSON_FILES: Files = {
  'dense JSON': () => filled('{},', 15, '{"a":[', '0]}'),
  'JSON with distinct names': () => Buffer.from(`{"a":[${numbered(1_000_000, (i) => `{"k${i}":0}`, ',')}]}`),
}
const PROFILE = '<object xmlns="urn:k461-dke-de:profile_generic-1">'
const EVIDENCE: Files = {
  ...WRAPPERS,
  ...JSON_FILES,
  'a ZIP archive with a column of numbers': () => zip({ a: filled('1\n', 250) }),
  'a ZIP archive of JSON': () => zip({ a: filled('{},', 250, '{"a":[') }),
  'a ZIP archive with an export of empty lines': () => zip({ a: filled('\n', 100, `${BLOCK}]}`) }),
  'a column of numbers': () => filled('1\n', 3.75),
  'a padded receipt': () => padded(RECEIPT),
  'a receipt with a long string': () => filled('a', 250, `${RECEIPT}"`, '"]}'),
  'a receipt with distinct names': () => Buffer.from(`${RECEIPT}${numbered(2_000_000, (i) => `{"k${i}":0}`, ',')}]}`),
  'a receipt just within the limit': () => filled('{},', 5.75, RECEIPT, '0]}'),
  'a padded logbook export': () => padded('{"format":"etalon-log-export-1","chain":{},"filter":{},"receipts":['),
  'an export with a dense line': () => filled('{},', 60, BLOCK, '0]}\n'),
  'an export with an endless line': () => filled('a', 250, `${BLOCK}"`),
  'a smart meter export of scattered text': () => filled('a<b/>', 60, PROFILE),
}
const DCC = 'digitalCalibrationCertificate'
const LOGS: Files = {
  'short lines': () => filled('1\r\n', 31, 'signed\n'),
  'lines that open a message': () => filled('{\n', 31, 'signed\n'),
  'a line of quotes': () => filled('""', 15, 'signed '),
  'a line of backslashes': () => filled('\\', 15, 'signed '),
}

/** Files by command. `FILE` stands for the file, `GENESIS` for a genesis file, and `OUT` for a new file. */
export const JUNK: Readonly<Record<string, Files>> = {
  'fuel survey FILE': TABLES,
  'fuel read FILE --tank-litres 50': TABLES,
  'measure read FILE': TABLES,
  'verify FILE --genesis GENESIS': EVIDENCE,
  'verify FILE': { 'a certificate of instructions': () => filled('a<?a?>', 7.5, `<${DCC}>`, `</${DCC}>`) },
  'meter import FILE --prepare OUT': LOGS,
  'start FILE': JSON_FILES,
}

/** Input files of a gateway. */
export const GATEWAY_JUNK: Files = {
  'a column of numbers': () => filled('1\n', 120),
  'numbers between empty lines': () => filled('1\n\n', 60),
  'one word': () => filled('a', 120),
  'binary data': () => filled('\x01\0\x02', 249),
  'dense JSON': () => filled('{},', 120, '[', '0]'),
  'padded JSON': () => padded('{"message":['),
  'XML with comments': () => filled('a<!---->\r\n', 120, '<values>\r\n', '</values>'),
  'empty values': () => filled('<value></value>', 120, '<values>', '</values>'),
  'starts of SML files': () => filled('1b 1b 1b 1b 01 01 01 01\n', 120),
  'starts of OCMF records': () => filled('OCMF|', 120),
  'short lines after a record': () => filled('1\n', 120, '{"format":"ocmf","message":"a"}\n'),
}
