import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { linesOf } from '../../src/apps/export/file.ts'
import { split } from '../../src/apps/gateway/split.ts'
import { keysInLog } from '../../src/apps/meters/log-keys.ts'
import { rowsOf, tableTextOf } from '../../src/apps/tables/records.ts'
import { TableFile } from '../../src/apps/tables/table-file.ts'
import { FILE_JSON, parseFileJson } from '../../src/base/file-json.ts'
import { jsonExcess } from '../../src/base/json-limits.ts'
import { withoutList } from '../../src/base/json-parts.ts'
import { verifyEvidence } from '../../src/entries/verify.ts'
import { temporaryFolder } from '../cli/support.ts'
import { BEGIN, stationRecord } from '../contracts/pki-station.ts'
import { filled, pdf, pdfAttaching, pdfWithLists, workbook, zip } from './junk.ts'

const at = temporaryFolder()

describe('JSON', () => {
  const dense = `[${'0,'.repeat(1_100_000)}0]`

  it('gets no further values for padding', () => {
    expect(() => parseFileJson(dense + ' '.repeat(4_000_000))).toThrow('more than 1048576 values')
  })

  it.each([
    ['text', `"${'a'.repeat(32 * 101)}"`, `"${'a'.repeat(32 * 98)}"`],
    ['wide text', `"${'€'.repeat(16 * 101)}"`, `"${'€'.repeat(16 * 98)}"`],
    [
      'new names',
      JSON.stringify([...'abcdefghijklmnop'].map((it) => ({ [it]: 0 }))),
      JSON.stringify(Array(16).fill({ a: 0 })),
    ],
  ])('counts %s', (_, over, within) => {
    const excess = (json: string) => jsonExcess(json, { ...FILE_JSON, valuesMax: 100, exemptLengthMax: 0 })
    expect([excess(over), excess(within)]).toEqual(['more than 100 values of JSON', undefined])
  })

  it('gives up a list only if it is the only member with that name', () => {
    const { rest, items } = withoutList('{"a":1,"b": [{"c":"],"}, [2] ] ,"d":3}', 'b')
    expect([rest, [...items].map(({ json }) => JSON.parse(json))]).toEqual([
      '{"a":1,"b":[] ,"d":3}',
      [{ c: '],' }, [2]],
    ])
    for (const json of ['{"b":[1],"b":[]}', '{"b":[1],"\\u0062":[]}']) expect(withoutList(json, 'b').rest).toBe(json)
  })
})

describe('a table', () => {
  const streamed = async (text: string) => {
    writeFileSync(at('table.csv'), text)
    return await (await TableFile.open(at('table.csv'))).head()
  }

  it.each([
    ['in a line', ','.repeat(70_000)],
    ['in a row of several lines', `"\n"${','.repeat(40_000)}`.repeat(2)],
  ])('may not have too many separators %s', async (_, row) => {
    const text = `a,b\n1,2\n${row}\n`
    await expect(streamed(text)).rejects.toThrow(/^line 3: .*more than 65536 characters/)
    expect(() => rowsOf(text)).toThrow(/^line 3: .*more than 65536 characters/)
  })

  it('may not have too many cells in its first rows', async () => {
    const text = `${'a,'.repeat(30_000)}\n`.repeat(9)
    await expect(streamed(text)).rejects.toThrow('line 9: the first rows have more than 262144 cells')
    expect(() => rowsOf(text)).toThrow('line 9: the first rows have more than 262144 cells')
  })

  it('may not have too many cells or empty lines', async () => {
    expect(() => rowsOf(`a${','.repeat(60_000)}\n`.repeat(280))).toThrow('more than 16777216 cells')
    await expect(streamed(`a,b\n${'\n'.repeat(2_200_000)}`)).rejects.toThrow('more than 2097152 empty lines')
  })
})

describe('a wrapper', () => {
  it.each([
    ['ZIP archive', (file: Buffer) => zip({ a: file })],
    ['PDF document', pdfAttaching],
  ])('does not unpack a large part of no known kind from a %s', async (_, wrap) => {
    await expect(verifyEvidence(wrap(filled('1\n', 17)))).rejects.toThrow(
      'the file: a: it has more than 16777216 bytes',
    )
  })

  it.each([
    ['characters in a tag or cell', () => workbook(filled('&amp;', 2, '<v>', '</v>'))],
    ['characters in a cell', () => workbook(filled(`<t>${'a'.repeat(999)}</t>`, 2, '<c><is>', '</is></c>'))],
    ['values in one object', () => pdf(filled('()', 1, '<</Type/Catalog/AF[', ']>>'))],
    ['bytes in one object', () => pdf(filled('a', 9, '<</Type/Catalog/A(', ')>>'))],
    ['values$', () => pdfWithLists(50, `[${'/a'.repeat(20_000)}]`)],
  ])('may not have too many %s', async (what, make) => {
    await expect(tableTextOf(make())).rejects.toThrow(new RegExp(`more than \\d+ ${what}`))
  })
})

describe("a gateway's large file", () => {
  const record = stationRecord('T1', [BEGIN])
  const filler = { note: 'a b '.repeat(300_000) }
  const publicKey = 'ab'.repeat(32)

  it('is split in parts, which inherit the key of the object around them', () => {
    const text = JSON.stringify({ data: [{ value: record }, ...Array(4).fill(filler), record], publicKey })
    expect([...split(text)]).toEqual(Array(2).fill({ text: record, publicKey }))
  })

  it.each(['base64', 'hex'] as const)('is decoded from wrapped %s', (encoding) => {
    const text = filled('no record\n', 4, `${record}\n`, record).toString(encoding).replaceAll(/.{76}/g, '$&\r\n')
    expect([...split(text)].map((it) => 'text' in it && it.text)).toEqual([record, record])
  })

  it('sets aside only its first short parts one by one', () => {
    const pieces = [...split(`{"format":"ocmf","message":"a"}\n${'1\n'.repeat(2_200_000)}`)]
    expect(pieces.slice(100)).toEqual([{ problem: '262144 parts are too short for a record; the rest was not read' }])
  })
})

it('an OCPP log may not have an endless line', () => {
  expect(() => keysInLog(`signed ${'a'.repeat(17_000_000)}`)).toThrow('more than 16777216 characters in a line')
})

it("an export's lines are the same wherever a chunk ends", async () => {
  const lines = ['é'.repeat(32_767).concat('a'), '', '€'.repeat(70_000), 'last']
  writeFileSync(at('export'), lines.join('\r\n'))
  expect(await Array.fromAsync(linesOf(at('export')))).toEqual(lines)
})
