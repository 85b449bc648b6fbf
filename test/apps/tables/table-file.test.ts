import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { type Row, rowsOf } from '../../../src/apps/tables/records.ts'
import { TableFile } from '../../../src/apps/tables/table-file.ts'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()
const ROWS = ['1; a ;b', '2;"x;""y""";z', '', ' ; ; ', '3;5" pipe;c', '4; "d";', '5;;ü']
/** Longer than two pieces of the file. */
const MANY = Array.from(
  { length: 14_000 },
  (_, i) => `${ROWS[i % ROWS.length]}${i % 7 === 0 ? 'b'.repeat(250) : ''}`,
).join('\r\n')

async function streamed(text: string): Promise<Row[]> {
  writeFileSync(at('table.csv'), text)
  const rows: Row[] = []
  for await (const row of (await TableFile.open(at('table.csv'))).rows()) rows.push(row)
  return rows
}

it.each([
  ['no line breaks within cells', `id;a;b\n${MANY}`],
  ['a late cell with line breaks', `id;a;b\n${MANY}\n6;"one\n\ntwo";e\n${ROWS.join('\n')}\n`],
  ['an early cell with line breaks', `id;a;b\n6;"one\ntwo";e\n${MANY}`],
])('streaming a large file yields the same rows and line numbers as parsing its full text: %s', async (_, text) => {
  expect(JSON.stringify(await streamed(text))).toBe(JSON.stringify(rowsOf(text)))
})

it('streaming reports the line number of an unclosed quote late in the file, and of an overlong line', async () => {
  await expect(streamed(`id;a;b\n${MANY}\n6;"open;e\n7;a;b\n`)).rejects.toThrow('line 14002: a quote is not closed')
  await expect(streamed(`id;a;b\n${MANY}\n6;${'x'.repeat(70_000)};e\n7;a;b\n`)).rejects.toThrow(
    'line 14002: the row has more than',
  )
})
